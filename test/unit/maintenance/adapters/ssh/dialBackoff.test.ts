import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { openSystemSsh } from "../../../../../maintenance/adapters/openssh/systemSsh";
import { dialBackoff } from "../../../../../maintenance/adapters/ssh/dialBackoff";
import { UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { openSsh } from "../../../../../maintenance/adapters/ssh/ssh";
import { systemClock } from "../../../../../maintenance/base/clock";
import { Duration } from "../../../../../model/duration";
import { startSshServer, testKey } from "../../../../fakes/sshServer";
import { temporaryLab } from "../../../lab/support";

const REFUSED = "connect ECONNREFUSED 192.0.2.1:22";
const SILENT = "no response within 5s";

/** A host whose kernel is down from `off` to `on`, and whose sshd starts at `ssh`. Times are in seconds. */
function rebooting({ off = 0, on, ssh, isLimited = false, rejections = [] as number[], others = [] as number[] }) {
    const hits = [...others];
    return (now: number): string | undefined => {
        if (now < off) return REFUSED;
        if (now < on) return SILENT;
        // As in ufw's two rules: `recent --set`, and `recent --update --seconds 30 --hitcount 6`.
        hits.push(now);
        const isRejected = isLimited && hits.filter((hit) => hit >= now - 30).length >= 6;
        if (isRejected) for (const list of [hits, rejections]) list.push(now);
        return isRejected || now < ssh ? REFUSED : undefined;
    };
}

/** Dials four times a second for up to 10 minutes, and returns the second of each client's connection. */
async function connectedAt(host, { clients = 1, backoff = dialBackoff } = {}) {
    let now = 0;
    const attempts = Array.from({ length: clients }, () => backoff({ monotonic: () => now * 1000 }));
    const connected = attempts.map(() => Infinity);
    const dial = async () => {
        const failure = host(now);
        if (failure === SILENT) now += 1;
        if (failure) throw new UnreachableError("w1", failure);
    };
    for (; now < 600 && connected.includes(Infinity); now += 0.25)
        for (const [index, attempt] of attempts.entries())
            if (connected[index] === Infinity)
                connected[index] = await attempt(dial).then(
                    () => now,
                    () => Infinity,
                );
    return Math.max(...connected);
}

const WITHOUT = { backoff: () => (dial) => dial() };

describe("the backoff of SSH dials", () => {
    it("stays under `ufw limit ssh`, however late sshd starts", async () => {
        assert.equal(await connectedAt(rebooting({ on: 30, ssh: 35, isLimited: true }), WITHOUT), Infinity);
        for (let late = 0; late < 200; late += 0.5) {
            const host = { on: 30, ssh: 30 + late, isLimited: true, rejections: [] };
            const waited = (await connectedAt(rebooting(host))) - host.ssh;
            assert.deepEqual(host.rejections, [], `with an sshd that is ${late}s late`);
            assert.ok(waited <= (late < 100 ? 13 : 32), `${waited}s after an sshd that is ${late}s late`);
        }
    });

    it("gets past the limit when other connections have reached it", async () => {
        assert.ok((await connectedAt(rebooting({ on: 0, ssh: 0, isLimited: true, others: [0, 0, 0, 0, 0] }))) < 60);
        for (const late of [2, 5, 19, 40, 100, 200])
            assert.ok(
                (await connectedAt(rebooting({ on: 30, ssh: 30 + late, isLimited: true }), { clients: 2 })) < 300,
            );
    });

    it("delays an ordinary reboot by no more than its sshd is late", async () => {
        for (const [on, late] of [
            [20, 0.5],
            [20, 2],
            [120, 5],
            [300, 15],
        ])
            assert.ok((await connectedAt(rebooting({ off: 5, on, ssh: on + late }))) <= on + 2 * late + 1.25);
    });

    it("dials quickly again once a slow shutdown is over", async () => {
        assert.ok((await connectedAt(rebooting({ off: 95, on: 115, ssh: 116 }))) <= 117);
    });

    /** The times in the first 30 s at which a client that dials four times a second actually sends a packet. */
    async function dialsOf(failure: string) {
        let now = 0;
        const [attempt, dials] = [dialBackoff({ monotonic: () => now * 1000 }), [] as number[]];
        const dial = () => (dials.push(now), Promise.reject(new Error(failure)));
        for (; now < 30; now += 0.25) await assert.rejects(attempt(dial), { message: failure });
        return dials;
    }

    for (const failure of [
        REFUSED,
        "the connection was closed during the handshake",
        "kex_exchange_identification: read: Connection reset by peer",
        "login as root at 192.0.2.1:22 refused: All configured authentication methods failed",
        "host key mismatch at 192.0.2.1:22",
    ])
        it(`counts "${failure}"`, async () => assert.deepEqual(await dialsOf(failure), [0, 1, 3, 7, 19]));

    it("does not count attempts that never reach the host", async () => {
        assert.equal((await dialsOf("connect EHOSTUNREACH 192.0.2.1:22")).length, 120);
    });

    it("dials immediately after a connection, and after a long time without dials", async () => {
        let now = 0;
        const attempt = dialBackoff({ monotonic: () => now });
        for (let count = 0; count < 10; count++) await attempt(() => Promise.resolve());
        for (const pause of [25_000, 600_000])
            await assert.rejects(attempt(() => Promise.reject(new Error(REFUSED)))).then(() => (now += pause));
        await attempt(() => Promise.resolve());
    });
});

describe("an SSH client whose host has refused connections for a long time @slow", () => {
    const directory = temporaryLab();
    const { monotonic } = systemClock;
    const dialTimeout = Duration.milliseconds(100);
    let skipped = 0;
    before(() => (systemClock.monotonic = () => monotonic() + skipped));
    after(() => (systemClock.monotonic = monotonic));

    /** @param open makes the host accept connections, and returns its cleanup */
    async function assertBacksOff(remote, host, open) {
        const refuses = () => assert.rejects(remote.exec(host, "true"), /ECONNREFUSED|Connection refused/);
        await refuses();
        skipped += 25_000;
        await refuses();
        const close = await open();
        try {
            await refuses();
            skipped += 11_000;
            await assert.rejects(remote.exec(host, "true"), /login .*refused/);
        } finally {
            remote.close();
            await close?.();
        }
    }

    it("pauses across commands: built-in", async () => {
        const server = await startSshServer({ clientKey: testKey() });
        const [hostKey, { port }] = [testKey(), server];
        await server.close();
        const host = server.asHost("w1", { hostKey: hostKey.publicLine });
        const remote = openSsh({ identity: testKey(), dialTimeout: Duration.seconds(2) });
        await assertBacksOff(
            remote,
            host,
            async () => (await startSshServer({ clientKey: testKey(), hostKey, port })).close,
        );
    });

    it("pauses across commands: OpenSSH", async () => {
        const prints = (line) =>
            writeFileSync(directory.path("ssh"), `#!/bin/sh\necho '${line}' >&2; exit 255`, { mode: 0o755 });
        prints("ssh: connect to host 127.0.0.1 port 22: Connection refused");
        const remote = openSystemSsh({
            environment: { PATH: `${directory.path()}:${process.env["PATH"]}` },
            dialTimeout,
        });
        await assertBacksOff(remote, { name: "w1", address: "127.0.0.1", ssh: {} }, () =>
            prints("Permission denied (publickey)."),
        );
    });
});
