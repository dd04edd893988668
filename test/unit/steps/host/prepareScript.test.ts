import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { renderPrepare } from "../../../../steps/host/prepareScript";
import { ETCD_UNIT } from "../../../../steps/etcd/etcdUnit";
import { LOCAL_BALANCER_UNIT } from "../../../../steps/localBalancer/localBalancerUnit";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { configWith, onControlPlanes, withExternalEtcd } from "../../model/sampleConfig";

function prepare(name: string, change?: (input: ClusterConfigInput) => void) {
    const config = configWith(change);
    const host = config.hosts.find((item) => item.name === name);
    assert.ok(host);
    return renderPrepare(host, config);
}

const file = (name: string, path: string) => prepare(name).files?.find((item) => item.path === path);

describe("the step that prepares an accepted host", () => {
    it("brings the functions and the reset of all later ones", () => {
        assert.equal(prepare("w1").bringsLibrary, true);
        assert.match(file("w1", "/usr/local/lib/quorate/steps.sh")?.content ?? "", /^put_file\(\)/m);
        assert.equal(file("w1", "/usr/local/lib/quorate/reset")?.mode, "0755");
    });

    it("lets nodes forward packets and balancers listen on an address they do not hold yet", () => {
        const sysctls = (name: string) => file(name, "/etc/sysctl.d/90-quorate.conf")?.content ?? "";
        assert.match(sysctls("w1"), /^net\.ipv4\.ip_forward = 1$/m);
        assert.match(sysctls("lb1"), /^net\.ipv4\.ip_nonlocal_bind = 1$/m);
        assert.doesNotMatch(sysctls("lb1"), /ip_forward/);
    });

    it("lets no connection of a balancer on a node take the port of a program there", () => {
        const files = prepare("cp1", onControlPlanes).files ?? [];
        const sysctls = files.find(({ path }) => path === "/etc/sysctl.d/90-quorate.conf")?.content ?? "";
        assert.match(sysctls, /ip_forward/);
        assert.doesNotMatch(sysctls, /ip_local_port_range/);
    });

    it("loads kernel modules on nodes, now and at every boot before the settings that they have", () => {
        assert.match(
            file("cp1", "/etc/sysctl.d/90-quorate.conf")?.content ?? "",
            /^net\.netfilter\.nf_conntrack_max = /m,
        );
        assert.deepEqual(prepare("cp1").settings?.["modules"], ["overlay", "br_netfilter", "nf_conntrack"]);
        assert.equal(file("cp1", "/etc/modules-load.d/quorate.conf")?.content, "overlay\nbr_netfilter\nnf_conntrack\n");
        assert.equal(file("lb1", "/etc/modules-load.d/quorate.conf"), undefined);
    });

    it("installs what snapshots are made with on control planes, where any are taken", () => {
        const packages = (name: string, change?: (input: ClusterConfigInput) => void) =>
            prepare(name, change).settings?.["packages"] as string[];
        const policy = (input: ClusterConfigInput) => (input.snapshots = { recipients: [RECIPIENTS[0]] });
        const added = packages("cp1", policy).filter((name) => !packages("cp1").includes(name));
        assert.deepEqual(added, ["zstd", "age"]);
        assert.deepEqual(packages("w1", policy), packages("w1"));
        const external = (input: ClusterConfigInput) => {
            withExternalEtcd(input);
            policy(input);
        };
        assert.deepEqual(packages("e1", external), packages("e1", withExternalEtcd));
    });

    it("installs Pound where it balances, and leaves its upgrades to people, as HAProxy's", () => {
        const { settings } = prepare("lb1", (input) => (input.endpoint.kind = "pound"));
        assert.deepEqual(settings?.["held"], ["haproxy", "keepalived", "pound"]);
        assert.ok((settings["packages"] as string[]).includes("pound"));
        assert.deepEqual(prepare("lb1").settings?.["held"], ["haproxy", "keepalived"]);
    });

    it("installs openssl with Pound, whose certificates are requested and checked on the load balancer", () => {
        const { settings } = prepare("lb1", (input) => (input.endpoint.kind = "pound"));
        assert.ok((settings?.["packages"] as string[]).includes("openssl"));
    });

    it("brings HAProxy to nodes with a load balancer of their own", () => {
        const local = (input: ClusterConfigInput) => (input.endpoint.localBalancer = true);
        const added = (name: string) => {
            const before = prepare(name).settings?.["packages"] as string[];
            return (prepare(name, local).settings?.["packages"] as string[]).filter((one) => !before.includes(one));
        };
        assert.deepEqual([added("lb1"), added("cp1"), added("w1")], [[], ["haproxy"], ["haproxy"]]);
    });

    it("brings a reset that ends every unit of quorate's own", () => {
        const ended = /for unit in (.*); do\n *timeout 60 systemctl disable --now/.exec(
            file("w1", "/usr/local/lib/quorate/reset")?.content ?? "",
        );
        for (const unit of [ETCD_UNIT, LOCAL_BALANCER_UNIT]) assert.ok(ended?.[1]?.split(" ").includes(unit), unit);
    });

    it("remembers the pod network for the reset", () => {
        assert.equal(file("w1", "/var/lib/quorate/network")?.content, "pods=10.244.0.0/16\n");
    });
});
