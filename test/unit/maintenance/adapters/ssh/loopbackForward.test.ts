import assert from "node:assert/strict";
import { connect, createServer, type AddressInfo, type Server } from "node:net";
import { buffer } from "node:stream/consumers";
import { openLoopbackForward } from "../../../../../maintenance/adapters/ssh/loopbackForward";
import { openSsh } from "../../../../../maintenance/adapters/ssh/ssh";
import { startSshServer, testKey, type TestSshServer } from "../../../../fakes/sshServer";

const clientKey = testKey();

/** Sends text to a local port, and returns the response up to the close of the connection. */
async function exchange(port: number, words: string): Promise<string> {
    const socket = connect(port, "127.0.0.1");
    socket.write(words);
    return (await buffer(socket)).toString();
}

describe("a port forward to a host's loopback", () => {
    let host: TestSshServer;
    let service: Server;
    beforeEach(async () => {
        host = await startSshServer({ clientKey });
        service = createServer((socket) => socket.once("data", (words) => socket.end(`heard ${words.toString()}`)));
        await new Promise<void>((resolve) => service.listen(0, "127.0.0.1", resolve));
    });
    afterEach(async () => {
        service.close();
        await host.close();
    });

    const forwardTo = async (port: number) => {
        const remote = openSsh({ identity: { privateKey: clientKey.privateKey } });
        const forward = await openLoopbackForward(remote, host.asHost("cp1"), port);
        return {
            port: forward.port,
            close() {
                forward.close();
                remote.close();
            },
        };
    };

    it("carries all connections in both directions over one SSH connection", async () => {
        const forward = await forwardTo((service.address() as AddressInfo).port);
        const answers = await Promise.all(["one", "two", "three"].map((words) => exchange(forward.port, words)));
        assert.deepEqual(answers, ["heard one", "heard two", "heard three"]);
        assert.deepEqual([host.connections(), host.forwarded()], [1, 3]);
        forward.close();
    });

    it("goes to the host's SSH address, also through a bastion", async () => {
        const bastion = await startSshServer({ clientKey });
        const { address, ssh } = host.asHost("cp1");
        const jump = bastion.asHost("bastion");
        for (const proxy of [undefined, { host: jump.address, ...jump.ssh }]) {
            const remote = openSsh({ identity: { privateKey: clientKey.privateKey }, proxy });
            const target = { name: "cp1", address: "127.0.0.2", ssh: { ...ssh, address } };
            const forward = await openLoopbackForward(remote, target, (service.address() as AddressInfo).port);
            assert.equal(await exchange(forward.port, "one"), "heard one");
            forward.close();
            remote.close();
        }
        await bastion.close();
    });

    it("closes a connection immediately if nothing listens on the host", async () => {
        const { port } = service.address() as AddressInfo;
        await new Promise((resolve) => service.close(resolve));
        const forward = await forwardTo(port);
        assert.equal(await exchange(forward.port, "hello").catch(() => ""), "");
        forward.close();
    });
});
