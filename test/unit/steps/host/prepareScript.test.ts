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
    it("installs the shell library and the reset script", () => {
        assert.equal(prepare("w1").bringsLibrary, true);
        assert.match(file("w1", "/usr/local/lib/quorate/steps.sh")?.content ?? "", /^put_file\(\)/m);
        assert.equal(file("w1", "/usr/local/lib/quorate/reset")?.mode, "0755");
    });

    it("lets nodes forward packets and load balancers listen on an address they do not hold yet", () => {
        const sysctls = (name: string) => file(name, "/etc/sysctl.d/90-quorate.conf")?.content ?? "";
        assert.match(sysctls("w1"), /^net\.ipv4\.ip_forward = 1$/m);
        assert.match(sysctls("lb1"), /^net\.ipv4\.ip_nonlocal_bind = 1$/m);
        assert.doesNotMatch(sysctls("lb1"), /ip_forward/);
    });

    it("keeps a load balancer's connections on a node from taking a component's port", () => {
        const files = prepare("cp1", onControlPlanes).files ?? [];
        const sysctls = files.find(({ path }) => path === "/etc/sysctl.d/90-quorate.conf")?.content ?? "";
        assert.match(sysctls, /ip_forward/);
        assert.doesNotMatch(sysctls, /ip_local_port_range/);
    });

    it("sets kube-proxy's default conntrack timeouts, unless kube-proxy is configured to set its own", () => {
        const timeouts = (conntrack) => {
            const config = configWith((input) => (input.kubeProxy = { extraConfig: { conntrack } }));
            const { files } = renderPrepare(config.hosts.at(-1), config);
            return files.flatMap(({ content }) => content.match(/(?<=nf_conntrack_tcp_timeout_).*/g) ?? []);
        };
        assert.deepEqual(timeouts({}), ["close_wait = 3600", "established = 86400"]);
        assert.deepEqual(timeouts({ tcpCloseWaitTimeout: "5m" }), ["established = 86400"]);
    });

    it("loads kernel modules on nodes, now and at every boot before their sysctls", () => {
        assert.match(
            file("cp1", "/etc/sysctl.d/90-quorate.conf")?.content ?? "",
            /^net\.netfilter\.nf_conntrack_max = /m,
        );
        assert.deepEqual(prepare("cp1").settings?.["modules"], ["overlay", "br_netfilter", "nf_conntrack"]);
        assert.equal(file("cp1", "/etc/modules-load.d/quorate.conf")?.content, "overlay\nbr_netfilter\nnf_conntrack\n");
        assert.equal(file("lb1", "/etc/modules-load.d/quorate.conf"), undefined);
    });

    it("installs the snapshot tools on control planes, if snapshots are configured", () => {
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

    it("installs Pound on load balancers, and holds its version like HAProxy's", () => {
        const { settings } = prepare("lb1", (input) => (input.endpoint.kind = "pound"));
        assert.deepEqual(settings?.["held"], ["haproxy", "keepalived", "pound"]);
        assert.ok((settings["packages"] as string[]).includes("pound"));
        assert.deepEqual(prepare("lb1").settings?.["held"], ["haproxy", "keepalived"]);
    });

    it("installs openssl with Pound, whose certificates are requested and checked on the load balancer", () => {
        const { settings } = prepare("lb1", (input) => (input.endpoint.kind = "pound"));
        assert.ok((settings?.["packages"] as string[]).includes("openssl"));
    });

    it("installs HAProxy on nodes with a node-local load balancer", () => {
        const local = (input: ClusterConfigInput) => (input.endpoint.localBalancer = true);
        const addedPackages = (name: string) => {
            const before = prepare(name).settings?.["packages"] as string[];
            return (prepare(name, local).settings?.["packages"] as string[]).filter((one) => !before.includes(one));
        };
        assert.deepEqual(
            [addedPackages("lb1"), addedPackages("cp1"), addedPackages("w1")],
            [[], ["haproxy"], ["haproxy"]],
        );
    });

    it("installs a reset that stops every unit of quorate's", () => {
        const ended = /for unit in (.*); do\n *timeout 60 systemctl disable --now/.exec(
            file("w1", "/usr/local/lib/quorate/reset")?.content ?? "",
        );
        for (const unit of [ETCD_UNIT, LOCAL_BALANCER_UNIT]) assert.ok(ended?.[1]?.split(" ").includes(unit), unit);
    });

    it("remembers the pod network for the reset", () => {
        assert.equal(file("w1", "/var/lib/quorate/network")?.content, "pods=10.244.0.0/16\n");
    });
});
