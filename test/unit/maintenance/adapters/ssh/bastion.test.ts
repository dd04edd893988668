import assert from "node:assert/strict";
import { BrokenConnectionError, HostKeyError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { Duration } from "../../../../../model/duration";
import { finish, startSshServer, testKey, type TestSshServer } from "../../../../fakes/sshServer";
import { clientKey, closingRemotes, SHORT } from "./closingRemotes";

describe("the SSH port behind a bastion", () => {
    let server: TestSshServer;
    const open = closingRemotes();

    beforeEach(async () => {
        server = await startSshServer({ clientKey, onCommand: async (_, channel) => finish(channel, {}) });
    });
    afterEach(() => server.close());

    it("reaches hosts through a bastion whose key is pinned too", async () => {
        const bastion = await startSshServer({ clientKey });
        try {
            const proxy = { host: "127.0.0.1", port: bastion.port, user: "jump", hostKey: bastion.hostKey };
            const through = open({ proxy });
            assert.equal((await through.exec(server.asHost("cp1"), "id")).code, 0);
            assert.equal(bastion.forwarded(), 1);
            const wrongKeyRemote = open({ proxy: { ...proxy, hostKey: testKey().publicLine } });
            await assert.rejects(wrongKeyRemote.exec(server.asHost("cp1"), "id"), HostKeyError);
        } finally {
            await bastion.close();
        }
    });

    it("does not report hosts as unreachable when the bastion is", async () => {
        const proxy = { host: "127.0.0.1", port: 1, user: "jump", hostKey: testKey().publicLine };
        await assert.rejects(open({ proxy, dialTimeout: SHORT }).exec(server.asHost("cp1"), "id"), (error: Error) => {
            assert.ok(error instanceof BrokenConnectionError);
            assert.match(error.message, /bastion 127\.0\.0\.1: .*ECONNREFUSED.*; no host is reachable/);
            return true;
        });
    });

    it("gives up early on a host that is off, but not on one behind a stuck bastion", async () => {
        const troubles = { "silent target": UnreachableError, stuck: BrokenConnectionError } as const;
        for (const trouble of ["silent target", "stuck"] as const) {
            const bastion = await startSshServer({ clientKey, trouble });
            try {
                const proxy = { host: "127.0.0.1", port: bastion.port, user: "jump", hostKey: bastion.hostKey };
                const remote = open({ proxy, dialTimeout: Duration.seconds(2) });
                await assert.rejects(remote.exec(server.asHost("cp1"), "id"), (error: Error) => {
                    assert.equal(error.constructor, troubles[trouble]);
                    assert.match(
                        error.message,
                        /through bastion .*: no response within \S+$|bastion .* has stopped responding/,
                    );
                    return true;
                });
            } finally {
                await bastion.close();
            }
        }
    });

    it("does not report a host as unreachable if the bastion's connection breaks during the attempt", async () => {
        const bastion = await startSshServer({ clientKey, trouble: "silent target" });
        try {
            const proxy = { host: "127.0.0.1", port: bastion.port, user: "jump", hostKey: bastion.hostKey };
            const pending = open({ proxy }).exec(server.asHost("cp1"), "id");
            await bastion.forwardRequested;
            bastion.dropConnections();
            await assert.rejects(pending, BrokenConnectionError);
        } finally {
            await bastion.close();
        }
    });

    it("reports a host that the bastion cannot reach", async () => {
        const bastion = await startSshServer({ clientKey });
        try {
            const proxy = { host: "127.0.0.1", port: bastion.port, user: "jump", hostKey: bastion.hostKey };
            await assert.rejects(
                open({ proxy, dialTimeout: Duration.seconds(2) }).exec(server.asHost("cp1", { port: 1 }), "id"),
                UnreachableError,
            );
        } finally {
            await bastion.close();
        }
    });
});
