import assert from "node:assert/strict";
import { scanHostKey } from "../../../../../maintenance/adapters/ssh/scanHostKey";
import { withKeys } from "../../../../../maintenance/setup/init/hostKeys";
import { Duration } from "../../../../../model/duration";
import { hostKeySchema } from "../../../../../model/hostKey";
import { otherTypeKey, startSilentServer, startSshServer, testKey } from "../../../../fakes/sshServer";

const TIMEOUT = Duration.seconds(60);

describe("the scan for a host's key", () => {
    for (const [type, hostKey] of [
        ["ssh-ed25519", testKey()],
        ["ecdsa-sha2-nistp256", otherTypeKey()],
    ] as const) {
        it(`gets a key of type ${type} in the configuration's format, without logging in`, async () => {
            const server = await startSshServer({ clientKey: testKey(), hostKey });
            try {
                const key = await scanHostKey("127.0.0.1", server.port, TIMEOUT, []);
                assert.equal(key, hostKey.publicLine.split(" ").slice(0, 2).join(" "));
                assert.ok(key.startsWith(`${type} `));
                assert.equal(hostKeySchema.parse(key), key);
                assert.equal(server.connections(), 0);
            } finally {
                await server.close();
            }
        });
    }

    it("gets the key of the type that known_hosts has, and compares that one", async () => {
        const [modern, older] = [testKey(), otherTypeKey()];
        const server = await startSshServer({ clientKey: testKey(), hostKey: modern, secondHostKey: older });
        const keyed = (line) =>
            withKeys([{ name: "w1", address: "127.0.0.1" }], server.port, {
                scan: (address, port, types) => scanHostKey(address, port, TIMEOUT, types),
                knownHosts: `[127.0.0.1]:${server.port} ${line}`,
            });
        try {
            const [{ hostKey, known }] = await keyed(older.publicLine);
            assert.deepEqual([older.publicLine.startsWith(hostKey), known], [true, true]);
            for (const line of [otherTypeKey().publicLine, "ssh-rsa AAAA"])
                await assert.rejects(keyed(line), /differs from the one in known_hosts/);
        } finally {
            await server.close();
        }
    });

    it("reports a closed port", async () => {
        const server = await startSshServer({ clientKey: testKey() });
        await server.close();
        await assert.rejects(scanHostKey("127.0.0.1", server.port, TIMEOUT, []), /ECONNREFUSED/);
    });

    it("gives up on a host that accepts connections but sends nothing", async () => {
        const server = await startSilentServer();
        try {
            const scan = scanHostKey("127.0.0.1", server.port, Duration.milliseconds(50), []);
            await assert.rejects(scan, /^Error: no response within 50ms$/);
        } finally {
            server.close();
        }
    });
});
