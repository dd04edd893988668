import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { utimesSync } from "node:fs";
import { createServer } from "node:net";
import { promisify } from "node:util";
import { PREVIOUS_BOOT, respondsScript, SHOW_PREVIOUS_KERNEL_LOG } from "../../../steps/power/powerScripts";
import { rebootScript } from "../../../steps/reboot/rebootScripts";
import { bashHost } from "./bashHost";

const LAST_ENTRY = 1_700_000_000;
const DUMP = "/var/lib/systemd/pstore/1700000001/dmesg.txt";
const numberedLines = (count) => Array.from({ length: count }, (_, index) => `line ${index}`);

describe("the previous boot", () => {
    const host = bashHost();
    const journal = (last) =>
        host().fake(
            "journalctl",
            `case "$*" in *short-unix*) echo "${LAST_ENTRY}.5 w1 x";; *--dmesg*) seq -f 'kernel: %g' 40;; *) echo "${last}";; esac`,
        );
    const dump = (time) => {
        host().write(DUMP, ["<0>Kernel panic - not syncing: Fatal exception", ...numberedLines(30)].join("\n"));
        utimesSync(host().at(DUMP), time, time);
    };
    const log = () => host().run(SHOW_PREVIOUS_KERNEL_LOG).stdout.trim().split("\n");
    const isAbrupt = () =>
        host().run(`crash_directories=(/var/lib/systemd/pstore)\n${PREVIOUS_BOOT}\nended_abruptly`).code === 0;

    it("shows the end of the journal's kernel log, and not the dump of an older crash", () => {
        journal("Started cron.service");
        dump(LAST_ENTRY - 60);
        assert.deepEqual([log().length, log().at(-1), isAbrupt()], [15, "kernel: 40", true]);
    });

    it("shows a panic from pstore, even if its stack trace is long", () => {
        journal("Started cron.service");
        dump(LAST_ENTRY + 60);
        const panic = "<0>Kernel panic - not syncing: Fatal exception";
        assert.deepEqual(log(), [`from ${DUMP}:`, panic, ...numberedLines(30).slice(15)]);
    });

    it("is not reported as a crash after a shutdown, or with a volatile journal", () => {
        journal("Journal stopped");
        assert.equal(isAbrupt(), false);
        host().fake("journalctl", "exit 1");
        assert.deepEqual([isAbrupt(), log()], [false, [""]]);
    });

    it("ends with a power-off if that is requested", () => {
        for (const program of ["systemd-run", "dpkg", "dpkg-query", "flock"]) host().fake(program);
        host().fake("systemctl", "exit 3");
        host().run(rebootScript({}, false, "poweroff"));
        assert.match(host().calls().at(-1), /^systemd-run .* systemctl poweroff$/);
    });
});

describe("a probe of another host @slow", () => {
    it("counts a reply, and neither a refused connection nor one that only the kernel accepts", async function () {
        this.timeout(20_000);
        const handlers = [(socket) => socket.write("SSH-2.0-test\r\n"), () => undefined, () => undefined];
        const servers = handlers.map((handle) =>
            createServer((socket) => handle(socket.on("error", () => undefined).resume())).listen(0, "127.0.0.1"),
        );
        await Promise.all(servers.map((server) => once(server, "listening")));
        const ports = servers.map((server) => server.address().port);
        servers[2].close();
        try {
            const { stdout } = await promisify(execFile)("bash", ["-c", respondsScript("127.0.0.1", ports)]);
            assert.equal(stdout, `${ports[0]}\n`);
        } finally {
            servers.forEach((server) => server.close());
        }
    });
});
