import assert from "node:assert/strict";
import { CERTS } from "../../../../../../maintenance/actions/certs/certs";
import { REBOOT } from "../../../../../../maintenance/actions/reboot/reboot";
import { UPGRADE } from "../../../../../../maintenance/actions/upgrade/upgrade";
import { UnreachableError } from "../../../../../../maintenance/adapters/ssh/remote";
import { virtualAddress } from "../../../../../../maintenance/checks/virtualAddress";
import { discoverKubeVip } from "../../../../../../maintenance/discover/balancers";
import { endpointPorts } from "../../../../../../maintenance/adapters/loadBalancers/endpoint";
import { readKubeVip } from "../../../../../../maintenance/adapters/loadBalancers/kubeVip/processes";
import { fakeClock } from "../../../../../fakes/fakeClock";
import { CONTROL_PLANES, kubeVipInventory, leaseApi, shownKubeVip, VIP } from "../../../../../fakes/kubeVip";

const LEASE = "kube-system/plndr-cp-lock";
const FOR_SERVICES = { cp_enable: false, svc_enable: true };

/** cp1 has the VIP and its Lease. */
class Cluster {
    shown: Record<string, string>;
    holders = { [LEASE]: "cp1" };
    /** The holders once a kube-vip has stopped. */
    elected = {};
    unready = "";
    unreachable = "";
    readonly changes: string[] = [];
    readonly warnings: string[] = [];

    constructor(
        settings = {},
        readonly inventory = kubeVipInventory(),
    ) {
        this.shown = Object.fromEntries(CONTROL_PLANES.map((host) => [host, shownKubeVip(host, settings)]));
    }

    get ports() {
        const [api, warn] = [leaseApi(() => this.holders), (line) => this.warnings.push(line)];
        return endpointPorts({ remote: this, inventory: this.inventory, clock: fakeClock(), api, warn });
    }

    async exec({ name }, command) {
        if (name === this.unreachable) throw new UnreachableError(name, "no route to host");
        const script = /^# quorate: (.*)/.exec(command)?.[1] ?? "ip";
        const stdout = {
            ip: JSON.stringify(name === "cp1" ? [{ ifname: "eth0", addr_info: [{ local: VIP }] }] : []),
            readyz: name === this.unready ? "[-]etcd\n500" : "ok\n200",
            "show-kube-vip": this.shown[name] ?? "",
            "show-node": this.shown[name] ? "kube-vip\tyes" : "",
        }[script];
        if (stdout === undefined) this.changes.push(`${name} ${script}`);
        if (script === "stop-kube-vip") Object.assign(this.holders, this.elected);
        return { code: 0, stdout: stdout ?? "", stderr: "" };
    }
}

describe("kube-vip's settings", () => {
    async function read(shown) {
        const cluster = Object.assign(new Cluster(), { shown: { cp1: shown } });
        return readKubeVip(cluster, cluster.inventory.hosts[0]);
    }

    it("come from variables before flags, and from kube-vip's defaults", async () => {
        const settings = {
            "--leaseDuration": 9,
            vip_leaseduration: 5,
            "--leaseName": "api",
            vip_nodename: "CP1.example.org",
        };
        const [one, other] = await read(shownKubeVip("cp1", settings) + shownKubeVip("cp1", FOR_SERVICES));
        assert.deepEqual(
            [one.lease, one.leaseSeconds, one.identities],
            ["kube-system/api", 5, ["cp1.example.org", "cp1"]],
        );
        assert.deepEqual([other.lease, other.leaseSeconds, other.addresses], [LEASE, 15, []]);
    });

    it("put a DaemonSet's Lease in its own namespace, unless the name has one", async () => {
        const lease = async (settings) => (await read(shownKubeVip("cp1", settings, "namespace\tnet")))[0].lease;
        assert.equal(await lease({ cp_namespace: "other" }), "net/plndr-cp-lock");
        assert.equal(await lease({ vip_leasename: "a/b" }), "a/b");
    });

    const API_ONLY = { controlPlane: true, services: false };
    for (const [what, settings, expected, gap] of [
        ["ARP mode", {}, API_ONLY],
        ["Kubespray's spelling", { vip_arp: "True", svc_enable: "True" }, { controlPlane: true, services: true }],
        ["a DNS name", { address: "api.example.org" }, API_ONLY],
        ["two address families", { address: `2001:db8::1,${VIP}` }, API_ONLY],
        ["IPVS", { lb_enable: true }, API_ONLY, /with IPVS/],
        ["BGP", { vip_arp: false, bgp_enable: true }, undefined, /uses BGP/],
        ["a routing table", { vip_routingtable: true }, undefined, /routing table mode/],
        ["a configuration file", { "--config-file": "/a" }, undefined, /from a file/],
        ["another address", { address: "192.0.2.11" }, undefined, /192.0.2.11, which is not the endpoint/],
        ["only Services", FOR_SERVICES, { controlPlane: false, services: true }, /cannot drain API servers/],
    ])
        it(`with ${what} are discovered, ${gap ? "with" : "without"} a gap`, async () => {
            const kubeVip = await discoverKubeVip(new Cluster(settings), kubeVipInventory({}));
            assert.deepEqual(kubeVip, expected);
            const gaps = await new Cluster(settings, kubeVipInventory({ kubeVip })).ports.balancers.gaps();
            assert.match(gaps.map(({ problem }) => problem).join(), gap ?? /^$/);
        });

    it("are a gap where the cluster file lacks them, nft is missing, or a worker competes", async () => {
        const [outdated, ...others] = await new Cluster({}, kubeVipInventory({})).ports.balancers.gaps();
        assert.deepEqual([outdated.hosts, others], [CONTROL_PLANES, []]);
        assert.match(outdated.next, /quorate discover/);
        const cluster = new Cluster();
        Object.assign(cluster.shown, { cp2: cluster.shown.cp2.replace("nft\tyes", ""), w1: shownKubeVip("w1") });
        const gaps = await cluster.ports.balancers.gaps();
        assert.deepEqual(
            gaps.map(({ id, hosts }) => `${id} ${hosts}`),
            ["nftables cp2", "kube-vip w1"],
        );
    });
});

describe("the gate for kube-vip's VIP", () => {
    const withFollowers = (shown) => ({ shown: { cp1: shownKubeVip("cp1"), cp2: shown("cp2"), cp3: shown("cp3") } });

    for (const [fault, expected] of [
        [{ holders: { [LEASE]: "cp2" } }, /cp1 has the VIP, but cp2 holds Lease/],
        [{ shown: {} }, /runs no kube-vip/],
        [{ shown: { cp1: shownKubeVip("cp1", {}, "supervisor\tunit kube-vip") } }, /does not run in a pod/],
        [withFollowers(() => ""), /no control plane except cp1/],
        [withFollowers((host) => shownKubeVip(host, { vip_leasename: "other" })), /runs kube-vip with Lease/],
        [withFollowers((host) => shownKubeVip(host, {}, `peer\t${VIP}:6443`)), /only through the VIP/],
        [{ unready: "cp3" }, /cp3 could get the VIP, but its API server is not ready/],
        [{ unreachable: "cp3" }, /state is unknown/],
    ])
        it(`refuses before any change: ${expected.source}`, async () => {
            const cluster = Object.assign(new Cluster(), fault);
            assert.match((await cluster.ports.virtualAddress.obstacles())[0].found, expected);
            await assert.rejects(cluster.ports.virtualAddress.handOver("cp1"), {
                name: "RefusedError",
                message: expected,
            });
            assert.deepEqual(cluster.changes, []);
        });

    it("passes with one follower down", async () => {
        const cluster = new Cluster();
        delete cluster.shown.cp3;
        assert.deepEqual(await cluster.ports.virtualAddress.obstacles(), []);
    });

    it("blocks only a plan with the owner, and is a warning in the status", () => {
        const facts = { inventory: kubeVipInventory(), addressOwners: ["cp1"], unreachable: {}, balancers: [] };
        const vipObstacles = [{ found: "no successor", next: "start one" }];
        const evaluate = (goingDown, runId) =>
            virtualAddress.findings({ ...facts, vipObstacles, goingDown, runId }).map(({ severity }) => severity);
        assert.deepEqual(
            [evaluate(["cp1"], "run"), evaluate(["cp2"], "run"), evaluate([], "")],
            [["problem"], [], ["warning"]],
        );
        assert.match(
            virtualAddress.findings({ ...facts, addressOwners: [], goingDown: [] })[0].next,
            /kube-vip's logs/,
        );
    });
});

describe("kube-vip's Service addresses", () => {
    async function move(host, holders, elected) {
        const cluster = Object.assign(new Cluster({ svc_enable: true }), { holders, elected });
        cluster.shown.w1 = shownKubeVip("w1", FOR_SERVICES);
        await cluster.ports.virtualAddress.moveServices(host, () => undefined);
        return cluster;
    }
    const HELD = { "kube-system/plndr-svcs-lock": "w1", "shop/kubevip-web": "w1" };

    it("leave a worker", async () => {
        const { changes, warnings } = await move(
            "w1",
            { ...HELD },
            { "kube-system/plndr-svcs-lock": "cp1", "shop/kubevip-web": "cp2" },
        );
        assert.deepEqual(changes, ["w1 stop-kube-vip", "w1 restart-kube-vip"]);
        assert.doesNotMatch(warnings.join(), /timed out/);
    });

    it("are named in a warning if no other node takes them, and kubelet is started", async () => {
        const { changes, warnings } = await move(
            "w1",
            { ...HELD },
            { "kube-system/plndr-svcs-lock": "cp1", "shop/kubevip-web": "" },
        );
        assert.match(warnings[0], /last seen: no other node holds Lease shop\/kubevip-web;/);
        assert.equal(changes.at(-1), "w1 restart-kube-vip");
    });

    it("stop nothing for abandoned or unrelated Leases, or on the owner of the API's VIP", async () => {
        assert.deepEqual((await move("w1", { "shop/kubevip-deleted": "w1", "shop/operator": "w1" })).changes, []);
        assert.deepEqual((await move("cp1", { [LEASE]: "cp1", "shop/kubevip-web": "cp1" })).changes, []);
    });

    it("are a gap with one control plane, and stay there", async () => {
        const cluster = new Cluster(FOR_SERVICES);
        cluster.inventory.hosts.splice(1, 2);
        cluster.holders = { "shop/kubevip-web": "cp1" };
        await cluster.ports.virtualAddress.moveServices("cp1", () => undefined);
        assert.deepEqual(cluster.changes, []);
        assert.match((await cluster.ports.balancers.gaps())[0].problem, /down with the only control plane/);
    });

    it("move after the API's VIP, before any API server stops or a worker reboots", () => {
        const phases = ({ away }) =>
            away
                .flat()
                .map(({ name }) => name)
                .join();
        for (const { sequences } of [REBOOT, UPGRADE, CERTS])
            for (const names of Object.values(sequences)
                .map(phases)
                .filter((each) => each.includes("stop-api-server")))
                assert.match(names, /move-vip(-again)?,move-service-addresses\1,stop-api-server/);
        for (const { sequences } of [REBOOT, UPGRADE]) assert.match(phases(sequences.worker), /move-service-addresses/);
    });
});
