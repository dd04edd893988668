import assert from "node:assert/strict";
import { describeEndpoint } from "../../../../../maintenance/adapters/loadBalancers/design";
import { gapsText } from "../../../../../maintenance/report/gapsText";
import { packageScript } from "../../../../../steps/packages/packageScript";
import { discoverReadableBalancers } from "../../../../fakes/discoveredFile";
import { DetachedHost } from "../../../../fakes/detachedHost";
import {
    inventoryBehind,
    keepalivedInventory,
    openBalancerControl,
    openVirtualAddress,
} from "../../../../fakes/endpoint";
import { fakeClock } from "../../../../fakes/fakeClock";
import { bashHost } from "../../../steps/bashHost";
import { gatherFacts } from "../../../../../maintenance/checks/facts/gatherFacts";
import { noColours } from "../../../../../maintenance/report/paint";
import { statusReport } from "../../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../../maintenance/report/statusTable";
import { Duration } from "../../../../../model/duration";
import { observationPorts } from "../../../../fakes/observationPorts";
import { healthyFacts } from "../../../../fakes/sampleFacts";

const UNLISTED = inventoryBehind({});
const VIP = UNLISTED.endpoint.address;
const KEEPALIVED = `supervisor\tunit keepalived\nnft\tyes\nline\tvrrp_instance a { nopreempt\nline\tvirtual_ipaddress { ${VIP} } }`;
const NGINX = { "show-listener": "program\tnginx\nsupervisor\tunit nginx" };
const IPVS = { "show-keepalived": `${KEEPALIVED}\nline\tvirtual_server ${VIP} 6443 { lb_kind DR }` };

/** keepalived on the control planes. @param changes what scripts print, by `SCRIPT` or `HOST SCRIPT` */
function cluster(changes: Record<string, string> = {}) {
    const outputs = {
        "show-keepalived": KEEPALIVED,
        "show-listener": "program\tkube-apiserver",
        readyz: "ok\n200",
        "close-sockets": "0",
        ...changes,
    };
    const sent = new Map<string, string>();
    const output = (host: string, command: string): string => {
        const script = /^# quorate: (\S+)/.exec(command)?.[1];
        const owner = sent.has("stop-keepalived") ? "cp2" : "cp1";
        if (script === undefined)
            return JSON.stringify([{ ifname: host === owner ? "eth0" : "lo", addr_info: [{ local: VIP }] }]);
        sent.set(script, command).set(`${host} ${script}`, command);
        if (script === "show-keepalived" && !host.startsWith("cp")) return "";
        return outputs[`${host} ${script}`] ?? outputs[script] ?? "";
    };
    const remote = new DetachedHost({
        exec: async ({ name }, command) => ({ code: 0, stdout: output(name, command), stderr: "" }),
        close() {},
    });
    const discover = () => discoverReadableBalancers(remote, UNLISTED.hosts, [], UNLISTED.endpoint);
    const gaps = (inventory) => openBalancerControl(remote, inventory).gaps();
    const gapIds = async (inventory) => (await gaps(inventory)).map(({ id }) => id);
    const vip = async () => openVirtualAddress(remote, inventoryBehind(await discover()), fakeClock());
    return { sent, remote, discover, gaps, gapIds, vip };
}

async function statusOf(inventory, owner?: string): Promise<string> {
    const ports = {
        ...observationPorts(inventory, healthyFacts(inventory)),
        virtualAddress: { addresses: async (host) => (host === owner ? [VIP] : []) },
    };
    const facts = await gatherFacts(inventory, ports, { timeout: Duration.seconds(30), clock: fakeClock() });
    return statusTable(statusReport({ inventory, facts }), noColours);
}

describe("keepalived without HAProxy", () => {
    const host = bashHost();

    for (const [design, outputs, ids] of [
        ["keepalived", {}, []],
        ["keepalived with nginx", { ...NGINX, "cp1 show-listener": "" }, ["undrained-proxy"]],
        ["keepalived with ipvs", IPVS, ["ipvs-connections", "undrained-proxy"]],
    ] as const)
        it(`is discovered as ${design}, with its gaps`, async () => {
            const { discover, gapIds } = cluster(outputs);
            const inventory = inventoryBehind(await discover());
            assert.equal(describeEndpoint(inventory), `${design} on 3 hosts`);
            assert.deepEqual(await gapIds(inventory), ids);
        });

    it("has its owner in the status, where a missing one is a problem", async () => {
        const healthy = await statusOf(keepalivedInventory(), "cp2");
        assert.match(healthy, /VIP 10.89.0.10 +cp2/);
        assert.doesNotMatch(healthy, /HAProxy|owns it/);
        assert.match(await statusOf(keepalivedInventory()), /no load balancer owns it/);
    });

    it("has no gap where a hook drains its proxy", async () => {
        const { discover, gapIds } = cluster(NGINX);
        assert.deepEqual(await gapIds(inventoryBehind({ ...(await discover()), balancerHook: "/opt/drain" })), []);
    });

    it("explains how to update an older cluster file so that the VIP can be moved", async () => {
        const text = gapsText(await cluster().gaps(UNLISTED));
        assert.match(text, /^Gap unlisted-keepalived on cp1, cp2, cp3\n.*\n.*quorate discover.*$/);
    });

    it("warns that preemption takes the API down", async () => {
        const { gaps } = cluster({ "cp1 show-keepalived": KEEPALIVED.replace("nopreempt", "state MASTER") });
        assert.match(gapsText(await gaps(keepalivedInventory())), /nopreempt on cp1\n.*the API is then down/);
    });

    for (const fault of [{ "cp3 readyz": "500" }, { ...NGINX, "cp3 show-listener": "" }])
        it(`starts no election while a host with a broken ${"cp3 readyz" in fault ? "API server" : "proxy"} could win`, async () => {
            const { vip, sent } = cluster(fault);
            await assert.rejects(
                (await vip()).handOver("cp1"),
                /refused: .*cp3 could be elected.*stop its keepalived/s,
            );
            assert.ok(!sent.has("stop-keepalived"));
            const { remote } = cluster({ ...fault, "cp3 show-keepalived": "" });
            await openVirtualAddress(remote, keepalivedInventory(), fakeClock()).handOver("cp1");
        });

    for (const [state, priority, standing] of [
        ["BACKUP", 101, "cp2"],
        ["BACKUP", 98, "cp3"],
        ["FAULT", 101, "cp3"],
    ] as const)
        it(`keeps ${standing} a backup if cp3 is in ${state} state with the effective priority ${priority}`, async () => {
            const running = (state: string, priority: number) =>
                [
                    `${KEEPALIVED}\nrunning\t VRRP Instance = a`,
                    ...[
                        `State = ${state}`,
                        "Virtual Router ID = 7",
                        "Priority = 100",
                        `Effective priority = ${priority}`,
                    ],
                    ...["Virtual IP (1):", `  ${VIP} dev eth0`],
                ].join("\nrunning\t   ");
            const { vip, sent } = cluster({
                "show-keepalived": running("BACKUP", 100),
                "cp3 show-keepalived": running(state, priority),
            });
            await (await vip()).handOver("cp1");
            assert.deepEqual(
                [...sent.keys()].filter((name) => name.endsWith(" stand-by")),
                [`${standing} stand-by`],
            );
            assert.match(sent.get("stand-by")!, /^router_id=7$/m);
        });

    it("leaves the VIP on the loopback interface of IPVS servers", async () => {
        const { vip, sent } = cluster(IPVS);
        await (await vip()).handOver("cp1");
        await (await vip()).release("cp1", { now: false });
        assert.ok(sent.has("stop-keepalived") && sent.has("start-keepalived"));
        assert.deepEqual(
            [...sent.keys()].filter((name) => /serving|pass-on|close|reconnect/.test(name)),
            [],
        );
    });

    it("returns after a kill only behind its API server, unless the VIP may have no owner", async () => {
        const { vip, sent } = cluster();
        await (await vip()).handOver("cp1");
        for (const name of ["systemctl", "systemd-run"]) host().fake(name);
        host().run(sent.get("stop-keepalived")!);
        const [late, early] = host()
            .calls()
            .filter((call) => call.startsWith("systemd-run"));
        assert.match(late!, /on-active=600 .*ExecStartPre=.*--retry-connrefused https:\/\/10.89.0.21:6443\/readyz/);
        assert.doesNotMatch(early!, /readyz/);
    });

    it("is upgraded only if it can be stopped", () => {
        const script = (inventory) => packageScript("install", "all", inventory, inventory.hosts[0]);
        assert.doesNotMatch(script(keepalivedInventory()), /^protected_units=.*keepalived/m);
        assert.match(script(keepalivedInventory({ unit: undefined, proxyUnit: "nginx" })), /^protected_units=.*nginx/m);
    });
});

describe("an endpoint at the first control plane's address", () => {
    const inventory = { ...UNLISTED, endpoint: { ...UNLISTED.endpoint, address: "10.89.0.21" } };
    const text = async (outputs) => gapsText(await cluster(outputs).gaps(inventory));

    it("concerns only external clients if every node has a proxy", async () => {
        assert.match(
            await text({ "show-api-route": "127.0.0.1" }),
            /^Gap single-endpoint\n.*node-local proxy.*\n.*keep the proxy.*$/,
        );
    });

    it("is not shown as a VIP without an owner", async () => assert.doesNotMatch(await statusOf(inventory), /VIP/));

    it("needs a VIP if one worker uses it", async () => {
        assert.match(await text({ "show-api-route": "127.0.0.1", "w2 show-api-route": "10.89.0.21" }), /with a VIP/);
    });

    it("is no gap with DNS round robin", async () => {
        assert.equal(await text({ "show-api-route": "10.89.0.21\n10.89.0.22" }), "");
    });
});
