import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { openNodeControl } from "../../../../maintenance/adapters/kubernetes/nodeControl";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { withKeys } from "../../../../maintenance/setup/init/hostKeys";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";
import { inventoryWithWorkers } from "../../../fakes/largeCluster";
import { observationPorts } from "../../../fakes/observationPorts";
import { healthyFacts } from "../../../fakes/sampleFacts";
import { finish, startSilentServer, startSshServer } from "../../../fakes/sshServer";
import { clientKey, closingRemotes } from "../adapters/ssh/closingRemotes";

const inventory = inventoryWithWorkers(300);

/** Records the highest number of concurrent calls of `pass`. */
function concurrency() {
    let open = 0;
    const seen = {
        most: 0,
        async pass<T>(result: T): Promise<T> {
            seen.most = Math.max(seen.most, ++open);
            await setImmediate();
            open--;
            return result;
        },
    };
    return seen;
}

describe("the status of 300 workers", () => {
    const facts = healthyFacts(inventory);
    const ports = observationPorts(inventory, facts);
    const gather = (services, timeout: Duration) =>
        gatherFacts(
            inventory,
            { ...ports, hosts: { ...ports.hosts, services: (name) => services(inventoryHost(inventory, name)) } },
            { timeout, clock: fakeClock() },
        );

    it("queries a tenth of them at a time", async () => {
        const seen = concurrency();
        const services = (host) => {
            const result = ports.hosts.services(host.name);
            return host.role === "worker" ? seen.pass(result) : result;
        };
        assert.deepEqual(await gather(services, Duration.seconds(60)), facts);
        assert.equal(seen.most, 30);
    });

    it("gives a worker its full timeout, also behind workers that never respond", async () => {
        const services = (host) =>
            host.name === "w300" ? ports.hosts.services(host.name) : new Promise(() => undefined);
        const { units } = await gather(services, Duration.milliseconds(20));
        assert.deepEqual([units.w299?.answered, units.w300?.answered], [false, true]);
    });
});

describe("SSH to many hosts", () => {
    const open = closingRemotes();

    it("logs in to a bastion once, and prints no warning", async () => {
        const warnings: string[] = [];
        const note = ({ name }: Error) => warnings.push(name);
        process.on("warning", note);
        const server = await startSshServer({ clientKey, onCommand: async (_, channel) => finish(channel, {}) });
        const bastion = await startSshServer({ clientKey });
        try {
            const proxy = { host: "127.0.0.1", port: bastion.port, user: "jump", hostKey: bastion.hostKey };
            const remote = open({ proxy });
            const hosts = Array.from({ length: 24 }, (_, index) => server.asHost(`w${index}`, { user: `u${index}` }));
            await Promise.all(hosts.map((host) => remote.exec(host, "id")));
            assert.deepEqual([bastion.connections(), server.connections()], [1, 24]);
            assert.ok(!warnings.includes("MaxListenersExceededWarning"));
        } finally {
            process.off("warning", note);
            await Promise.all([server.close(), bastion.close()]);
        }
    });

    it("starts 32 handshakes at a time", async () => {
        const server = await startSilentServer();
        let dials = 0;
        const identity = {
            get privateKey() {
                dials += 1;
                return clientKey.privateKey;
            },
        };
        const remote = open({ identity, dialTimeout: Duration.milliseconds(50) });
        const commands = Array.from({ length: 40 }, (_, index) => {
            const ssh = { user: `u${index}`, port: server.port, hostKey: clientKey.publicLine };
            return remote.exec({ name: `w${index}`, address: "127.0.0.1", ssh }, "id");
        });
        // After all promise callbacks, and before any timeout.
        await Promise.resolve().then(() => new Promise((resolve) => process.nextTick(resolve)));
        const first = dials;
        await Promise.allSettled(commands);
        server.close();
        assert.deepEqual([first, dials], [32, 40]);
    });
});

describe("other requests to many hosts", () => {
    it("scan 32 host keys at a time", async () => {
        const seen = concurrency();
        const scan = (address: string) => seen.pass(`ssh-ed25519 ${Buffer.from(address).toString("base64")}`);
        assert.equal((await withKeys(inventory.hosts, 22, { scan, knownHosts: "" })).length, 305);
        assert.equal(seen.most, 32);
    });

    it("taint 20 nodes at a time", async () => {
        const seen = concurrency();
        const names = inventory.hosts.map(({ name }) => name);
        await openNodeControl({ call: () => seen.pass(Buffer.from('{"kind":"Node"}')) }).setAvoided(names, true);
        assert.equal(seen.most, 20);
    });
});
