import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, open, readFile, readdir, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import type { Bundle } from "../artifacts/bundle";
import { ensureCached } from "../cache";
import { LabError } from "../errors";
import { finish, run } from "../process";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { until } from "../wait";

const namespace = "k8s.io";
/** containerd creates an ID at its first start, which hosts must not share. */
const containerdIdentity = "io.containerd.grpc.v1.introspection";

/**
 * A containerd data directory with every image of the bundle, unpacked. It is built once, with the bundle's containerd.
 * @param more other image archives to import, from the cache
 */
export async function ensureContainerdStore(
    bundle: Bundle,
    progress: Progress,
    more: readonly string[] = [],
): Promise<string> {
    return ensureCached(`containerd-${recipeHash(bundle.sha256sums, containerdIdentity, ...more)}`, (directory) =>
        progress.during("images imported for all hosts", async (detail) => {
            await importImages(bundle, more, directory, detail);
            await rm(path.join(directory, containerdIdentity), { recursive: true, force: true });
        }),
    );
}

async function importImages(
    bundle: Bundle,
    more: readonly string[],
    directory: string,
    detail: (text: string) => void,
): Promise<void> {
    const scratch = await mkdtemp(path.join(os.tmpdir(), "quorate-containerd-"));
    const socket = path.join(scratch, "containerd.sock");
    const images = path.join(bundle.directory, "images");
    const ctr = (args: readonly string[]): string[] => ["--address", socket, "--namespace", namespace, ...args];
    const binary = path.join(bundle.directory, "bin", "ctr");
    const stop = await startContainerd(bundle, directory, scratch, socket);
    try {
        const own = (await readdir(images)).sort().map((name) => path.join(images, name));
        for (const archive of [...own, ...more]) {
            detail(path.basename(archive));
            await run(binary, ctr(["images", "import", "--snapshotter", "overlayfs", archive]));
        }
    } finally {
        await stop();
        await rm(scratch, { recursive: true, force: true });
    }
}

/** Starts containerd with its own directories, and returns a function that stops it. */
async function startContainerd(
    bundle: Bundle,
    directory: string,
    scratch: string,
    socket: string,
): Promise<() => Promise<void>> {
    const config = path.join(scratch, "config.toml");
    const logFile = path.join(scratch, "log");
    await writeFile(
        config,
        `version = 3\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.nri.v1.nri"]\n`,
    );
    const args = ["--config", config, "--root", directory, "--state", path.join(scratch, "state"), "--address", socket];
    const log = await open(logFile, "w");
    const child = spawn(path.join(bundle.directory, "bin", "containerd"), args, { stdio: ["ignore", log.fd, log.fd] });
    const ended = once(child, "exit");
    const stop = async (): Promise<void> => {
        child.kill("SIGTERM");
        await ended;
        await log.close();
    };
    await until({
        what: "containerd to respond",
        deadlineMs: 180_000,
        observe: async () => {
            if (child.exitCode !== null) throw new LabError(`containerd exited:\n${await readFile(logFile, "utf8")}`);
            return finish(path.join(bundle.directory, "bin", "ctr"), ["--address", socket, "version"]);
        },
        satisfied: ({ status }) => status === 0,
        describe: ({ stderr }) => stderr.trim(),
    }).catch(async (error: unknown) => {
        await stop();
        throw error;
    });
    return stop;
}

/**
 * Creates a new host's containerd directory. Image contents never change in place, so they are hard-linked. Databases
 * are copied, because every host writes to them. Without a store, the directory is empty.
 */
export async function copyContainerdStore(store: string | undefined, target: string): Promise<void> {
    await rm(target, { recursive: true, force: true });
    if (!store || !existsSync(store)) {
        await mkdir(target, { recursive: true });
        return;
    }
    const linked = await finish("cp", ["--archive", "--link", store, target]);
    if (linked.status !== 0) {
        // Hard links fail across file systems, so copy.
        await rm(target, { recursive: true, force: true });
        await run("cp", ["--archive", store, target]);
    }
    for (const database of await databases(store)) {
        await run("cp", ["--archive", "--remove-destination", path.join(store, database), path.join(target, database)]);
    }
}

async function databases(store: string): Promise<string[]> {
    const found: string[] = [];
    for (const plugin of await readdir(store)) {
        for (const file of await readdir(path.join(store, plugin))) {
            if (file.endsWith(".db")) found.push(path.join(plugin, file));
        }
    }
    return found;
}
