import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { parse } from "yaml";
import { blockedSourceWarnings } from "../../../maintenance/doctor/hostWarnings";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { firewallRules } from "../../../steps/firewall/firewallRules";
import { renderFirewall } from "../../../steps/firewall/firewallScript";
import { loadScript } from "../../../steps/hostScript";
import { configWith, withExternalEtcd } from "../../unit/model/sampleConfig";
import { bashHost } from "../../unit/steps/bashHost";
import { fakeSystemd } from "../../unit/steps/fakeServices";
import { NetworkNamespace } from "./networkNamespace";
import { skipWithoutRoot } from "./startedForEachTest";

const BLOCKED_SOURCES = loadScript(__dirname, "../../../steps/firewall/blockedSources.sh");
const SERVED = [22, 80, 6443, 30080];
const OF_NODE = [2379, 2380, 2381, 10248, 10249, 10250, 10256, 10257, 10259];
const VXLAN = 8472;
/** The host's addresses as the outside, another host and a pod see them. */
const [PUBLIC, PUBLIC6, OWN, BRIDGE] = ["203.0.113.1", "2001:db8::1", "192.0.2.21", "10.244.0.1"];
const [CLIENT, CLIENT6, POD, SERVICE] = ["203.0.113.9", "2001:db8::9", "10.244.0.5", "10.96.0.50"];
/** What kube-proxy does for Services and NodePorts, with a pod or the host itself as their endpoint. */
const PROXY = `table ip proxy { chain services { type nat hook prerouting priority -100;
    ip daddr ${SERVICE} dnat to ${POD}; ip daddr 10.96.0.1 dnat to ${OWN};
    tcp dport 30081 dnat to ${POD}:80; tcp dport 30082 dnat to ${OWN}:10250; }; }`;

const at = (address, ports) => ports.map((port) => `${address} ${port}`);
const config = (security = {}, change = (_input) => {}) =>
    configWith((input) => {
        Object.assign(input, { security, network: { ...input.network, mode: "vxlan" } });
        change(input);
        Object.assign(input, JSON.parse(JSON.stringify(input).replaceAll("10.89.0.", "192.0.2.")));
    });
const named = (name, { hosts }) => hosts.find((one) => one.name === name);

async function assertAll(expected, from, targets) {
    const found = await from.connect(targets, expected === "silent" ? 200 : undefined);
    assert.deepEqual(found, Object.fromEntries(targets.map((target) => [target, expected])));
}

describe("the firewall, with nft and real connections", function () {
    this.timeout(120_000);
    let host, outside, peer, pod;
    const load = (name, cluster) => host.run("nft -f -", firewallRules(named(name, cluster), cluster, "enforce"));

    before(async function () {
        skipWithoutRoot(this);
        const ports = [[...SERVED, ...OF_NODE, 8404, 9256, VXLAN], [80], [], [80]];
        [host, outside, peer, pod] = await Promise.all(ports.map((own) => NetworkNamespace.start(own)));
        host.link("wan", [`${PUBLIC}/24`, `${PUBLIC6}/64`], outside, [`${CLIENT}/24`, `${CLIENT6}/64`]);
        host.link("lan", [`${OWN}/24`], peer, ["192.0.2.31/24"]);
        host.link("cni0", [`${BRIDGE}/24`], pod, [`${POD}/24`]);
        host.run("sysctl -qw net.ipv4.ip_forward=1; ip addr add 10.100.0.1/32 dev lo");
    });
    beforeEach(() => host.run("nft -f -", `flush ruleset\n${PROXY}`));
    after(() => [host, outside, peer, pod].forEach((namespace) => namespace?.stop()));

    const PORTS = [...at(PUBLIC, OF_NODE), ...at(PUBLIC6, OF_NODE), `${OWN} 10250`, `${BRIDGE} 10250`];
    const ROUTES = [`${POD} 80`, `${SERVICE} 80`, "10.96.0.1 10250", `${OWN} ${VXLAN} udp`];

    it("closes a node's ports, VXLAN, pods and Services to the outside", async () => {
        await assertAll("open", outside, [...PORTS, ...ROUTES]);
        load("cp1", config());
        await assertAll("ECONNREFUSED", outside, PORTS);
        await assertAll("silent", outside, ROUTES);
    });

    it("leaves SSH, the API, ingress and NodePorts open, also at an address inside the Service network", async () => {
        load("cp1", config());
        const served = [PUBLIC, PUBLIC6, "10.100.0.1"].flatMap((address) => at(address, SERVED));
        await assertAll("open", outside, [...served, ...at(PUBLIC, [30081, 30082])]);
    });

    it("leaves SSH open if kube-proxy has its port at another address", async () => {
        const moved = (input) => (input.kubeProxy = { extraConfig: { metricsBindAddress: "127.0.0.1:22" } });
        load("cp1", config({}, moved));
        await assertAll("open", outside, [`${PUBLIC} 22`]);
    });

    it("accepts hosts, pods and itself, and the replies to a pod", async () => {
        load("cp1", config());
        await assertAll("open", peer, [...at(OWN, OF_NODE), ...ROUTES]);
        await assertAll("open", pod, [...at(OWN, OF_NODE), `${CLIENT} 80`]);
        await assertAll("open", host, [...PORTS, "127.0.0.1 10248", "::1 10248"]);
        assert.equal(host.run(`${BLOCKED_SOURCES}blocked_sources quorate-ports`), "");
    });

    it("trusts an additional network of hosts, and allowFrom entries that overlap", async () => {
        const rack = (input) => (input.network.additionalHosts = ["203.0.113.0/24"]);
        load("cp1", config({ allowFrom: [CLIENT, "2001:db8::/32", CLIENT6] }, rack));
        await assertAll("open", outside, [...PORTS, ...ROUTES]);
    });

    it("closes a port of kube-proxy that was moved", async () => {
        const moved = (input) => (input.kubeProxy = { extraConfig: { healthzBindAddress: "0.0.0.0:9256" } });
        load("w1", config({}, moved));
        await assertAll("ECONNREFUSED", outside, [`${PUBLIC} 9256`]);
    });

    it("accepts the pods of another CNI plugin at any address, and leaves the routes to them open", async () => {
        const ownCni = (input) => Object.assign(input.network, { mode: "none", pods: "10.200.0.0/16" });
        load("w1", config({}, ownCni));
        await assertAll("open", pod, [`${OWN} 10250`]);
        await assertAll("open", outside, [`${POD} 80`]);
        await assertAll("ECONNREFUSED", outside, [`${PUBLIC} 10250`]);
    });

    for (const [name, closed] of Object.entries({ lb1: [8404], e1: [2379, 2380, 2381] }))
        it(`closes the ports of ${name} without conntrack`, async () => {
            load(name, config({}, withExternalEtcd));
            await assertAll("ECONNREFUSED", outside, [...at(PUBLIC, closed), ...at(PUBLIC6, closed)]);
            await assertAll("open", outside, [...at(PUBLIC, SERVED), ...at(PUBLIC6, SERVED)]);
            await assertAll("open", peer, at(OWN, closed));
            assert.doesNotMatch(host.run("nft list table inet quorate-ports"), /\bct /);
        });

    it("still blocks when its record of sources is full", async () => {
        load("cp1", config());
        const scanners = Array.from({ length: 4096 }, (_, index) => `198.18.${index >> 8}.${index % 256}`);
        host.run("nft -f -", `add element inet quorate-ports blocked-ip { ${scanners.join(", ")} }`);
        await assertAll("ECONNREFUSED", outside, [`${PUBLIC} 10250`]);
    });

    it("has its blocked sources named by doctor, with a line that admits them", async () => {
        load("cp1", config());
        const targets = [`${PUBLIC} 10250`, ...at(PUBLIC6, [10250, 2379])];
        await assertAll("ECONNREFUSED", outside, targets);
        const blocked = host.run(`${BLOCKED_SOURCES}blocked_sources quorate-ports`).trim().split("\n");
        const inventory = clusterInventory(config(), "sha256:0a", "0a");
        const hosts = { cp1: { lines: { blocked } }, cp2: { lines: {} }, cp3: "unreachable" };
        const [{ evidence, next }] = blockedSourceWarnings({ inventory, hosts });
        assert.deepEqual(evidence, [`${CLIENT6}: 2 packets on cp1`, `${CLIENT}: 1 packet on cp1`]);
        load("cp1", config(parse(/`(allowFrom: .*?)`/.exec(next)[1])));
        await assertAll("open", outside, targets);
    });

    describe("in pulumi up", () => {
        const files = bashHost();
        const RULES = "/usr/local/lib/quorate/ports.nft";
        const tables = () => host.run("nft list tables inet");
        const trials = () =>
            files()
                .calls()
                .filter((call) => call.startsWith("sleep ")).length;
        /** What happens while the step watches the traffic. */
        const meanwhile = (from, targets) => {
            const opens = targets.map((target) => `: </dev/tcp/${target.replace(" ", "/")}`).join("; ");
            files().fake("sleep", `${from.enter} bash -c '${opens}' 2>>${files().at("/failed")}; true`);
        };
        const up = (security?) => {
            const result = files().step(renderFirewall(named("cp1", config()), config(security)));
            if (files().exists("/services/quorate-ports.service.active")) host.run("nft -f -", files().read(RULES));
            return result;
        };

        beforeEach(() => {
            fakeSystemd(files(), { "quorate-ports.service": [RULES] });
            for (const name of ["nft", "ss"]) {
                const real = execFileSync("bash", ["-c", `type -P ${name}`], { encoding: "utf8" }).trim();
                files().fake(name, `exec ${host.enter} ${real} "$@"`);
            }
        });

        it("refuses to cut off a client, fails none of its requests, and prints lines that admit it", async () => {
            const used = [`${PUBLIC6} 10256`, `${SERVICE} 80`];
            meanwhile(outside, used);
            const { code, stderr } = up({ allowFrom: ["198.51.100.0/24"] });
            assert.equal(code, 1);
            assert.deepEqual([files().read("/failed"), tables(), files().exists(RULES)], ["", "", false]);
            const { security } = parse(stderr.slice(stderr.indexOf("\nsecurity:")));
            assert.deepEqual(security.allowFrom.toSorted(), ["198.51.100.0/24", CLIENT6, CLIENT]);
            assert.equal(up(security).code, 0);
            assert.equal(tables(), "table inet quorate-ports\n");
            await assertAll("open", outside, used);
        });

        it("is not stopped by hosts, by clients of the API, or by a source that another firewall rejects", () => {
            host.run("nft 'table ip site { chain in { type filter hook input priority 0; tcp dport 2379 reject; }; }'");
            meanwhile(outside, [...at(PUBLIC, SERVED), `${PUBLIC} 2379`]);
            assert.equal(up().code, 0);
            up({ firewall: false });
            meanwhile(peer, at(OWN, [10250]));
            assert.deepEqual([up().code, trials()], [0, 2]);
        });

        it("watches again when a network is removed, but not when one is added or nothing changes", async () => {
            meanwhile(outside, [`${PUBLIC} 10250`]);
            up({ allowFrom: [CLIENT] });
            assert.equal(up({ allowFrom: [CLIENT] }).stdout, '{"changed":[]}\n');
            assert.deepEqual([up({ allowFrom: [CLIENT, CLIENT6] }).code, trials()], [0, 1]);
            assert.match(up({ allowFrom: [CLIENT6] }).stderr, /would cut off 203\.0\.113\.9, /);
            await assertAll("open", outside, [`${PUBLIC} 10250`]);
        });

        it("removes the rules with which an interrupted run has watched the traffic", () => {
            host.run("nft -f -", firewallRules(named("cp1", config()), config(), "trial"));
            assert.equal(up({ firewall: "force" }).code, 0);
            assert.equal(tables(), "table inet quorate-ports\n");
        });

        it("cuts a client off with force, and opens everything with false", async () => {
            meanwhile(outside, [`${PUBLIC} 10250`]);
            assert.equal(up({ firewall: "force" }).code, 0);
            await assertAll("ECONNREFUSED", outside, PORTS);
            assert.equal(up({ firewall: false }).code, 0);
            assert.deepEqual([tables(), files().exists(RULES)], ["", false]);
            await assertAll("open", outside, PORTS);
        });
    });
});
