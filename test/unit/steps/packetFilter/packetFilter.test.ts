import assert from "node:assert/strict";
import { hostsWithRole } from "../../../../model/clusterConfig";
import { renderRuntime } from "../../../../steps/containerRuntime/runtimeScript";
import type { HostScript } from "../../../../steps/hostScript";
import { renderLoadBalancer } from "../../../../steps/loadBalancer/loadBalancerScript";
import { packetFilterBody } from "../../../../steps/packetFilter/packetFilter";
import { configWith, hostInput, onControlPlanes } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS, reboot } from "../killedAtEachLine";

const RULES = "/usr/local/lib/quorate/firewall.nft";
const UNIT = "/etc/systemd/system/quorate-firewall.service";
/** The unit's WantedBy as of when it was last enabled. */
const WANTED = "/services/quorate-firewall.service.enabled";
type Change = Parameters<typeof configWith>[0];

function file({ files = [] }: HostScript, path: string): string {
    const found = files.find((candidate) => candidate.path === path);
    assert.ok(found, path);
    return found.content;
}

function balancer(name: string, change?: Change): HostScript {
    const config = configWith(change);
    const host = hostsWithRole(config, "load-balancer").find((candidate) => candidate.name === name);
    assert.ok(host);
    return renderLoadBalancer(host, config);
}

const node = (change?: Change) => file(renderRuntime("worker", configWith(change)), RULES);
const single: Change = (input) => {
    input.hosts = input.hosts.filter((host) => host.name !== "lb2");
    input.endpoint.allowSingleLoadBalancer = true;
};
/** The rules for VRRP. */
const rulesOf = (text: string) =>
    text
        .split("\n")
        .map((line) => line.trim())
        .filter((line) => /\b(accept|drop)$/.test(line) && !line.includes("tcp dport"));

describe("the packet filter", () => {
    it("is loaded first in the steps that install it", () => {
        assert.ok(balancer("lb1").body.startsWith(packetFilterBody()));
        assert.ok(renderRuntime("worker", configWith()).body.startsWith(packetFilterBody()));
    });

    it("of a load balancer accepts VRRP only from its peers, and only unrouted (TRAPS 75)", () => {
        const three: Change = (input) => input.hosts.push(hostInput("load-balancer", "lb3", 13));
        assert.deepEqual(rulesOf(file(balancer("lb2", three), RULES)), [
            "ip protocol 112 ip saddr { 10.89.0.11, 10.89.0.13 } ip ttl 255 accept",
            "meta l4proto 112 drop",
        ]);
    });

    it("of a single load balancer accepts no VRRP", () => {
        assert.deepEqual(rulesOf(file(balancer("lb1", single), RULES)), ["meta l4proto 112 drop"]);
    });

    it("of a node lets no VRRP of pods out, on whatever network they are", () => {
        assert.deepEqual(rulesOf(node()), [
            "meta l4proto 112 drop",
            'iifname "cni0" meta l4proto 112 drop',
            "ip protocol 112 ip daddr { 10.89.0.11, 10.89.0.12 } drop",
        ]);
        assert.match(node(), /hook forward [^}]*?meta l4proto 112 drop/);
        assert.match(node(), /hook input [^}]*?iifname "cni0"/);
        assert.match(node(), /hook output [^}]*?ip daddr/);
    });

    it("of a node leaves the host's own VRRP alone with external load balancers", () => {
        const text = node((input) => {
            input.endpoint.kind = "external";
            input.hosts = input.hosts.filter((host) => host.role !== "load-balancer");
        });
        assert.doesNotMatch(text, /hook output/);
        assert.match(text, /hook forward/);
    });

    it("of a control plane that is also a load balancer is the same from both steps, and has both rule sets", () => {
        const config = configWith(onControlPlanes);
        const text = file(renderRuntime("control-plane", config), RULES);
        for (const host of config.hosts) assert.equal(file(renderLoadBalancer(host, config), RULES), text);
        assert.deepEqual(rulesOf(text), [
            "meta l4proto 112 drop",
            'iifname { "lo", "cni0" } meta l4proto 112 drop',
            "ip protocol 112 ip saddr { 10.89.0.21, 10.89.0.22, 10.89.0.23 } ip ttl 255 accept",
            "meta l4proto 112 drop",
        ]);
        assert.doesNotMatch(text, /hook output/);
    });

    it("is a separate nftables table, which is replaced atomically", () => {
        for (const text of [node(), file(balancer("lb1"), RULES)]) {
            assert.match(text, /^table inet quorate\ndelete table inet quorate\ntable inet quorate \{\n/);
            assert.doesNotMatch(text, /flush|policy drop/);
        }
    });

    it("is loaded before what it protects, at every boot, and again after nftables.service flushes the rules", () => {
        const unit = file(balancer("lb1"), UNIT);
        assert.equal(unit, file(renderRuntime("control-plane", configWith()), UNIT));
        const value = (name: string) => new RegExp(`^${name}=(.*)$`, "m").exec(unit)?.[1]?.split(" ") ?? [];
        for (const later of ["keepalived.service", "containerd.service", "kubelet.service"])
            assert.ok(value("Before").includes(later), later);
        assert.ok(value("After").includes("nftables.service"));
        assert.deepEqual(value("PartOf"), ["nftables.service"]);
        assert.deepEqual(value("ReloadPropagatedFrom"), ["nftables.service"]);
        // PartOf propagates a stop and a restart, but a start only through WantedBy.
        assert.deepEqual(value("WantedBy"), ["multi-user.target", "nftables.service"]);
        assert.deepEqual(value("ExecStart"), ["nft", "-f", RULES]);
        assert.deepEqual(value("ExecReload"), ["nft", "-f", RULES]);
    });
});

describe("the step that loads the packet filter", () => {
    const host = bashHost();
    const filter = (change?: Change): HostScript => {
        const { files = [], ...step } = balancer("lb1", change);
        return {
            ...step,
            files: files.filter(({ path }) => path === RULES || path === UNIT),
            body: packetFilterBody(),
        };
    };

    beforeEach(() => {
        fakeSystemd(host(), { "quorate-firewall.service": [RULES] });
        host().fake("nft");
    });

    it("starts it, and does nothing the second time", () => {
        assert.ok(host().changes(filter()).includes("quorate-firewall.service enabled"));
        assert.match(loaded(host(), "quorate-firewall.service"), /ip saddr \{ 10\.89\.0\.12 \}/);
        assert.deepEqual(host().changes(filter()), []);
    });

    it("enables it again if its unit has changed, on hosts of an earlier version", () => {
        const { files = [], ...step } = filter();
        const withOldWantedBy = (content: string) => content.replace(/^WantedBy=.*$/m, "WantedBy=multi-user.target");
        host().changes({ ...step, files: files.map((one) => ({ ...one, content: withOldWantedBy(one.content) })) });
        assert.equal(host().read(WANTED).trim(), "multi-user.target");
        host().changes(filter());
        assert.equal(host().read(WANTED).trim(), "multi-user.target nftables.service");
        const before = host().calls().length;
        host().changes(filter());
        assert.ok(
            !host()
                .calls()
                .slice(before)
                .some((call) => call.startsWith("systemctl enable")),
        );
    });

    it("has nftables.service load the rules again after the flush of its first start", () => {
        const dropIn = balancer("lb1").files!.find(({ path }) => path.includes("/nftables.service.d/"));
        assert.equal(dropIn?.content, `[Service]\nExecStartPost=-nft -f ${RULES}\n`);
    });

    it("reloads it for new peers", () => {
        host().changes(filter());
        host().changes(filter((input) => (input.hosts[1]!.address = "10.89.0.13")));
        assert.match(loaded(host(), "quorate-firewall.service"), /ip saddr \{ 10\.89\.0\.13 \}/);
    });

    it("reloads it if the table was deleted", () => {
        host().changes(filter());
        host().fake("nft", '[ "$1" != list ]');
        assert.deepEqual(host().changes(filter()), ["quorate-firewall.service reload"]);
    });

    it("reaches the same end state when it is killed at any line, and the host boots @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        assertSameStateAfterKills(host(), filter(), { between: reboot });
    });

    it("reaches the same end state when it is killed at any line of a later change @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        host().changes(filter());
        assertSameStateAfterKills(
            host(),
            filter((input) => (input.hosts[1]!.address = "10.89.0.13")),
        );
    });

    it("refuses with an explanation if the host cannot filter", () => {
        host().fake("nft", "echo 'Could not process rule: Operation not supported'; exit 1");
        const { code, stderr } = host().step(filter());
        assert.equal(code, 1);
        assert.match(stderr, /packet filter refuses .*firewall\.nft: .*not supported; .*nf_tables/);
    });
});
