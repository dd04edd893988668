import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureCached, removeAbandonedEntries } from "../../../lab/cache";
import { temporaryLab } from "./support";

describe("lab cache", () => {
    const lab = temporaryLab();

    it("creates an entry once", async () => {
        let builds = 0;
        const build = async (directory: string): Promise<void> => {
            builds += 1;
            await writeFile(path.join(directory, "file"), "content");
        };
        const first = await ensureCached("artifacts/etcd-1", build);
        const second = await ensureCached("artifacts/etcd-1", build);
        assert.equal(builds, 1);
        assert.equal(first, second);
        assert.ok(existsSync(path.join(first, "file")));
    });

    it("lets everyone read an entry, because it may become a host's root directory", async () => {
        const entry = await ensureCached("image-1", async () => undefined);
        assert.equal(statSync(entry).mode & 0o777, 0o755);
    });

    it("leaves nothing behind when creating an entry fails", async () => {
        await assert.rejects(
            ensureCached("image-1", async (directory) => {
                await writeFile(path.join(directory, "half"), "");
                throw new Error("no space");
            }),
            /no space/,
        );
        assert.deepEqual(readdirSync(lab.path("cache")), []);
    });

    it("succeeds if another run created the entry concurrently", async () => {
        const entry = await ensureCached("image-1", async () => {
            await ensureCached("image-1", (directory) => writeFile(path.join(directory, "theirs"), ""));
        });
        assert.deepEqual(readdirSync(entry), ["theirs"]);
        assert.deepEqual(readdirSync(lab.path("cache")), ["image-1"]);
    });

    it("removes what a killed run left, and nothing of a live run", async () => {
        const entry = (name: string): string => lab.path("cache", "artifacts", name);
        const deadPid = 4_194_305; // above the highest process number Linux gives
        for (const name of [`a-1.partial-${deadPid}-x`, `b-1.partial-${process.pid}-x`, "c-1"]) {
            mkdirSync(entry(name), { recursive: true });
        }
        await removeAbandonedEntries();
        assert.deepEqual(readdirSync(lab.path("cache", "artifacts")).sort(), [`b-1.partial-${process.pid}-x`, "c-1"]);
    });

    it("kills a dead run's child that still works in the directory being removed", async () => {
        const directory = lab.path("cache", "image-1.partial-4194305-x");
        mkdirSync(directory, { recursive: true });
        const script = `echo; while :; do mkdir -p "$0/$$"; done`;
        const orphan = spawn("sh", ["-c", script, directory], { stdio: ["ignore", "pipe", "ignore"] });
        await once(orphan.stdout, "data");
        await removeAbandonedEntries();
        assert.deepEqual(readdirSync(lab.path("cache")), []);
        if (orphan.signalCode === null) await once(orphan, "exit");
        assert.equal(orphan.signalCode, "SIGKILL");
    });
});
