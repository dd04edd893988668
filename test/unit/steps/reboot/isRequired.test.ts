import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { REBOOT_REQUIRED } from "../../../../steps/reboot/rebootScripts";

const NOW = Math.floor(Date.now() / 1000);

describe("whether a host needs a reboot", () => {
    let root: string;
    before(function () {
        if (process.platform !== "linux") this.skip();
    });
    beforeEach(() => {
        root = mkdtempSync(path.join(os.tmpdir(), "quorate-host-"));
        setBootTime(NOW - 3600);
        fakeProgram("systemd-detect-virt", "exit 1");
        fakeProgram("dnf", "echo 'No such command: needs-restarting.' >&2; exit 1");
    });
    afterEach(() => rmSync(root, { recursive: true, force: true }));

    const put = (file: string, content = "") => {
        mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
        writeFileSync(path.join(root, file), content);
    };
    const setBootTime = (seconds: number) => put("/proc/stat", `cpu 1 2 3\nbtime ${seconds}\nprocesses 7\n`);
    const fakeProgram = (name: string, body: string) => {
        put(`/programs/${name}`, `#!/bin/sh\n${body}\n`);
        chmodSync(path.join(root, "programs", name), 0o755);
    };
    /** The output of the host's script, with the host's paths moved into a temporary directory. */
    const rebootRequired = () => {
        const moved = REBOOT_REQUIRED.replaceAll(/(?<![\w/])\/(boot|lib|proc|run|var)(?=\/)/g, `${root}/$1`);
        const env = { PATH: `${path.join(root, "programs")}:/usr/bin:/bin` };
        const { status, stdout, stderr } = spawnSync("bash", ["--norc", "-c", moved], { encoding: "utf8", env });
        assert.equal(status, 0, stderr);
        return stdout.trim();
    };

    it("is yes if packages have requested a reboot", () => {
        put("/run/reboot-required");
        assert.equal(rebootRequired(), "yes");
    });

    it("follows from the installed kernels on plain Debian, where packages set no flag", () => {
        put("/boot/vmlinuz-6.12.48+deb13-amd64");
        assert.equal(rebootRequired(), "yes", "installed since the boot");
        setBootTime(NOW + 3600);
        assert.equal(rebootRequired(), "no", "the boot could take it");
    });

    it("follows from needs-restarting if it is installed", () => {
        put("/boot/vmlinuz-5.14.0-427.el9.x86_64");
        fakeProgram("needs-restarting", '[ "$1" = -r ] && exit 0');
        assert.equal(rebootRequired(), "no");
        fakeProgram("needs-restarting", "exit 1");
        assert.equal(rebootRequired(), "yes");
        fakeProgram("needs-restarting", "exit 3");
        assert.equal(rebootRequired(), "yes", "it failed, and a kernel is new");
    });

    it("follows from dnf's plugin otherwise, but not from a failure of dnf itself", () => {
        assert.equal(rebootRequired(), "unknown");
        fakeProgram("dnf", "echo 'Reboot is required to fully utilize these updates.'; exit 1");
        assert.equal(rebootRequired(), "yes");
        fakeProgram("dnf", "exit 0");
        assert.equal(rebootRequired(), "no");
    });

    it("depends only on packages in a container, which shares the host's kernel", () => {
        fakeProgram("systemd-detect-virt", '[ "$*" = "--quiet --container" ]');
        assert.equal(rebootRequired(), "no");
        put("/run/reboot-required");
        assert.equal(rebootRequired(), "yes");
    });

    it("is unknown on a machine whose kernel is not its own", () => {
        assert.equal(rebootRequired(), "unknown");
    });
});
