import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { LabError, exitCode } from "../errors";
import { stateDirectory, statePath } from "../settings";
import { mountsBelow } from "./mounts";

const MARK = "quorate-lab";
const TEXT = "This folder belongs to a lab of quorate. `npm run lab -- down` removes it with everything in it.\n";

/** The files that identify the state of an older lab, which has no marker. */
const EARLIER_LABS = [["hosts", "keys/id_ed25519", "keys/known_hosts"], ["pulumi/passphrase"]];

/** Marks a new or empty state directory as the lab's. @throws LabError if it has other files */
export async function claimState(): Promise<void> {
    await assertLabState();
    await mkdir(stateDirectory(), { recursive: true });
    await writeFile(statePath(MARK), TEXT);
}

/** @throws LabError if the state directory has files but is not a lab's, because removing it would delete them */
export async function assertLabState(): Promise<void> {
    const state = stateDirectory();
    const isThere = (file: string) => existsSync(statePath(file));
    if (isThere(MARK) || EARLIER_LABS.some((files) => files.every(isThere))) return;
    const entries = await readdir(state).catch((error: NodeJS.ErrnoException) => {
        if (error.code === "ENOENT") return [];
        throw new LabError(
            `${state}: ${error.message}; set QUORATE_LAB_STATE to a directory for the lab`,
            exitCode.usage,
        );
    });
    if (entries.length === 0) return;
    throw new LabError(
        `${state} contains ${entries.slice(0, 3).join(", ")} and was not created by a lab; nothing was ` +
            "changed. Set QUORATE_LAB_STATE to a new or empty directory",
        exitCode.usage,
    );
}

/**
 * @throws LabError if something is mounted below the state directory, because removing it would delete the mounted
 * files
 */
export async function assertNothingMounted(): Promise<void> {
    const left = mountsBelow(await readFile("/proc/self/mountinfo", "utf8"), stateDirectory());
    if (left.length === 0) return;
    throw new LabError(
        `still mounted: ${left.join(", ")}; stop the processes that use it, then run \`npm run lab -- down\` again`,
    );
}
