import assert from "node:assert/strict";
import { finish, run } from "../../lab/process";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";

const NAMESPACES = ["machine", "host", "peer", "outside"].map((name) => `quorate-${name}-${process.pid}`);
const [MACHINE, HOST, PEER, OUTSIDE] = NAMESPACES;

const inside = (namespace: string, script: string) => [`--net=/run/netns/${namespace}`, "bash", "-ec", script];
const shell = (namespace: string, script: string) => run("nsenter", inside(namespace, script));
const call = (name: string, state = "/lab") =>
    shell(MACHINE, `QUORATE_LAB_STATE=${state} node -r tsx/cjs -e 'require("./lab/network/bridge").${name}()'`);

/** Nothing listens, so a refusal shows that the packet has arrived. */
async function reaches(namespace: string, address: string): Promise<boolean> {
    const { stderr } = await finish(
        "nsenter",
        inside(namespace, `LC_ALL=C timeout 3 bash -c '</dev/tcp/${address}/9'`),
    );
    return stderr.includes("Connection refused");
}

async function connect(namespace: string, port: string, address: string, gateway: string): Promise<void> {
    await shell(MACHINE, `ip link add ${port} up type veth peer name eth0 netns ${namespace}`);
    await shell(
        namespace,
        `ip address add ${address}/24 dev eth0; ip link set eth0 up; ip route add default via ${gateway}`,
    );
}

describe("the lab's network", () => {
    const created: string[] = [];

    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["ip", "nft", "iptables"], new Progress());
        for (const name of NAMESPACES) {
            await run("ip", ["netns", "add", name]);
            created.push(name);
        }
        await call("ensureNetwork");
        await connect(HOST, "first", "10.89.0.31", "10.89.0.1");
        await connect(PEER, "second", "10.89.0.32", "10.89.0.1");
        await connect(OUTSIDE, "uplink", "192.0.2.2", "192.0.2.1");
        await shell(MACHINE, "ip link set first master lab0; ip link set second master lab0");
        await shell(MACHINE, "ip address add 192.0.2.1/24 dev uplink");
    });
    after(() => Promise.all(created.map((name) => run("ip", ["netns", "del", name]))));

    it("connects hosts to each other and to the machine", async () => {
        assert.ok(await reaches(HOST, "10.89.0.32"));
        assert.ok(await reaches(HOST, "10.89.0.1"));
        assert.ok(await reaches(MACHINE, "10.89.0.31"));
    });

    it("forwards nothing to another interface", async () => {
        assert.ok(await reaches(MACHINE, "192.0.2.2"));
        assert.equal(await reaches(HOST, "192.0.2.2"), false);
    });

    it("forwards nothing in IPv6 either, on a machine that forwards IPv6", async () => {
        await shell(MACHINE, "sysctl net.ipv6.conf.all.forwarding=1; ip address add 2001:db8::1/64 dev uplink nodad");
        const configure = (address: string, gateway: string) =>
            `ip address add ${address}/64 dev eth0 nodad; ip -6 route add default via ${gateway}`;
        await shell(HOST, configure("fd10:89::31", "fd10:89::1"));
        await shell(OUTSIDE, configure("2001:db8::2", "2001:db8::1"));
        assert.ok((await reaches(HOST, "fd10:89::1")) && (await reaches(MACHINE, "2001:db8::2")));
        assert.equal(await reaches(HOST, "2001:db8::2"), false);
        await shell(MACHINE, "nft flush table inet quorate-lab");
        assert.ok(await reaches(HOST, "2001:db8::2"), "the lab's rule is what stops it");
    });

    it("keeps its one rule when it is created again, or another lab is removed", async () => {
        await call("ensureNetwork");
        await call("removeNetwork", "/other");
        assert.equal((await shell(MACHINE, "nft list ruleset")).match(/ drop$/gm)?.length, 1);
    });

    it("leaves no rule behind, even if its bridge is already gone", async () => {
        for (const damage of ["true", "ip link del lab0"]) {
            await call("ensureNetwork");
            await shell(MACHINE, damage);
            await call("removeNetwork");
            assert.equal(await shell(MACHINE, "nft list ruleset; ip link show type bridge"), "");
        }
    });

    it("connects hosts where Docker has set the FORWARD policy to DROP, and keeps that policy", async () => {
        await shell(MACHINE, "iptables --policy FORWARD DROP");
        await call("ensureNetwork");
        await call("ensureNetwork");
        await shell(MACHINE, "ip link set first master lab0; ip link set second master lab0");
        assert.ok(await reaches(HOST, "10.89.0.32"));
        await call("removeNetwork");
        assert.equal(await shell(MACHINE, "iptables --list-rules FORWARD"), "-P FORWARD DROP\n");
    });
});
