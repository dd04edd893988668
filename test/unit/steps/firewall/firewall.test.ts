import assert from "node:assert/strict";
import { packageSettings } from "../../../../steps/host/hostPackages";
import { renderFirewall } from "../../../../steps/firewall/firewallScript";
import { configWith, hostInput, withExternalEtcd } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS, reboot } from "../killedAtEachLine";

const UNIT = "quorate-ports.service";
const secured = (security?) => configWith((input) => (input.security = security));
const step = (security?) => renderFirewall(secured().hosts.at(-1), secured(security));

describe("the firewall's settings", () => {
    it("turn it on with either preset", () => {
        assert.deepEqual(step({ preset: "none" }), step());
        assert.match(step().settings.rules, /tcp dport .* reject/);
    });

    it("change on no host when a worker is added", () => {
        const [before, after] = [configWith(), configWith(({ hosts }) => hosts.push(hostInput("worker", "w4", 34)))];
        for (const [index, host] of before.hosts.entries())
            assert.deepEqual(renderFirewall(after.hosts[index], after), renderFirewall(host, before));
    });

    it("install nftables on an external etcd host, unless the firewall is off", () => {
        const config = configWith(withExternalEtcd);
        const hasNft = (security) =>
            packageSettings({ ...config, security }, config.hosts.at(-1)).packages.includes("nftables");
        assert.deepEqual([hasNft(undefined), hasNft({ firewall: false })], [true, false]);
    });

    it("declare no set by its type, which can crash kube-proxy's nft", () => {
        const { rules, trial } = step().settings;
        assert.deepEqual(new Set((rules + trial).match(/(?<=set \S+ \{ )\w+/g)), new Set(["typeof"]));
    });

    it("refuse an entry of allowFrom that is no address or network", () => {
        const wrong = [
            "example.com",
            "10.1",
            "010.0.0.1",
            "10.0.0.0/33",
            "10.0.0.0/08",
            "::/129",
            "fe80::1%eth0",
            "::1\n",
        ];
        for (const entry of wrong)
            assert.throws(() => secured({ allowFrom: [entry] }), /allowFrom\[0]: .* is not an IP address or network/);
        assert.throws(() => secured({ allowFrom: ["10.0.0.7/24"] }), /write 10\.0\.0\.0\/24, or 10\.0\.0\.7 for/);
        assert.throws(() => secured({ allowFrom: ["2001:db8::7/64"] }), /write 2001:db8::\/64, or/);
        assert.throws(() => secured({ firewall: "off" }), /firewall: .*true.*false.*force/);
    });
});

describe("the step of the firewall", () => {
    const host = bashHost();
    beforeEach(() => {
        fakeSystemd(host(), { [UNIT]: ["/usr/local/lib/quorate/ports.nft"] });
        for (const name of ["nft", "ss", "sleep"]) host().fake(name);
    });

    it("does not watch the traffic of a new host", () => {
        assert.ok(host().changes(step()).includes(`${UNIT} enabled`));
        assert.ok(!host().calls().includes("sleep 65"));
    });

    it("writes no rules that nft refuses", () => {
        host().fake("nft", '[ "$1" != -c ] || { echo "Operation not supported" >&2; exit 1; }');
        assert.match(host().step(step()).stderr, /Operation not supported; boot a kernel that has nf_tables/);
        assert.ok(!host().exists("/usr/local/lib/quorate/ports.nft"));
    });

    it("loads a new entry of allowFrom, and a table that was deleted", () => {
        host().changes(step());
        host().changes(step({ allowFrom: ["2001:db8::/64"] }));
        assert.match(loaded(host(), UNIT), /ip6 saddr 2001:db8::\/64 accept/);
        host().fake("nft", '[ "$1" != list ]');
        assert.deepEqual(host().changes(step({ allowFrom: ["2001:db8::/64"] })), [`${UNIT} reload`]);
    });

    it("has nftables.service load the rules when it starts, which flushes them and restarts no active unit", () => {
        host().changes(step());
        assert.match(host().read("/services/units"), /^ExecStartPost=-nft -f \/usr\/local\/lib\/quorate\/ports.nft$/m);
        host().changes(step({ firewall: false }));
        assert.equal(host().read("/services/units"), "");
        assert.ok(!host().exists("/etc/systemd/system/nftables.service.d"));
    });

    it("changes nothing if the firewall has never been on", () => {
        host().fake("nft", "exit 127");
        assert.deepEqual(host().changes(step({ firewall: false })), []);
    });

    it("reaches the same end state when it is killed at any line @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        host().fake("ss", "echo LISTEN");
        assertSameStateAfterKills(host(), step(), { between: reboot });
        host().changes(step());
        assertSameStateAfterKills(host(), step({ firewall: false }));
    });
});
