import assert from "node:assert/strict";
import { clusterWarnings } from "../../../../model/clusterWarnings";
import { renderRuntime } from "../../../../steps/containerRuntime/runtimeScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { withoutPacketFilter } from "../packetFilter/withoutPacketFilter";

const UNIT = "containerd.service";
const CONF = "/etc/containerd/conf.d";
const OWN = `${CONF}/50-quorate-own.toml`;
const OLD = "2020-01-01T00:00:00Z";

/** The runtime step of a pool's node, with deadlines that have passed. */
function step(containerd?, more = {}) {
    const config = configWith((input) => Object.assign(input, { containerd }, more));
    const script = withoutPacketFilter(renderRuntime("worker", config, config.pools[0]));
    const prelude = script.prelude?.replace(/holds_within \d+/g, "holds_within 0");
    return { ...script, prelude, body: script.body.replace("serves_cri $((status_seconds + 8))", "serves_cri") };
}
const dropIn = (own: string) => step({ dropIns: { own } });

describe("a change of containerd on a running node @slow", () => {
    const host = bashHost();
    const restarts = () =>
        host()
            .calls()
            .filter((call) => call === `systemctl restart ${UNIT}`).length - 1;
    const refusal = (script) => {
        const { code, stderr } = host().step(script);
        assert.equal(code, 1);
        return stderr;
    };
    /** Sets up a control plane at 10.0.0.1. `ready` matches the API servers that are ready. */
    const controlPlane = (ready: string, nodes = "") => {
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "x.advertise-address.endpoint: 10.0.0.1:6443\n");
        host().fake("curl", `[[ $* =~ ${ready} ]]`);
        host().write("/nodes", nodes);
    };

    beforeEach(() => {
        fakeSystemd(host(), { [UNIT]: ["/etc/containerd/config.toml", `${CONF}/`] });
        const runs = (word: string) => `grep -qs ${word} ${host().at(`/services/${UNIT}.loaded`)}`;
        host().fake("containerd", `! grep -rq syntax ${host().at(CONF)} || { echo "containerd: row 3" >&2; exit 1; }`);
        host().fake("ctr", `if ${runs("rejected")}; then echo " Message: no such runtime"; else echo "cri - ok"; fi`);
        host().fake("journalctl");
        host().fake(
            "kubectl",
            `case $* in
                *"get lease"*) ${runs("mute")} && echo same || echo $$ ;;
                *"get node "*) ${runs("unready")} && echo "False no network" || echo True ;;
                *--selector*) echo 10.0.0.1 10.0.0.2 10.0.0.3 ;;
                *) cat ${host().at("/nodes")} ;;
            esac`,
        );
        host().write("/var/lib/quorate/owner", "host=own\n");
        host().write("/etc/kubernetes/kubelet.conf", "");
        host().changes(step());
    });

    for (const [word, cause] of [
        ["rejected", /CRI plugin is not running: no such runtime/],
        ["unready", /not Ready: no network/],
        ["mute", /has not renewed its Lease/],
    ] as const) {
        it(`is rolled back, and a revert restarts nothing: ${word}`, () => {
            host().changes(dropIn("# right"));
            const before = loaded(host(), UNIT);
            const message = refusal(dropIn(`# ${word}`));
            assert.match(message, /so it was rolled back/);
            assert.match(message, cause);
            assert.equal(loaded(host(), UNIT), before);
            assert.equal(host().read(`/var/lib/quorate/baseline/files${host().at(OWN)}`), host().read(OWN));
            assert.deepEqual(host().changes(dropIn("# right")), []);
        });
    }

    it("restarts nothing if containerd cannot read it, or the default runtime is not installed", () => {
        assert.match(refusal(dropIn("syntax")), /was not restarted: .*containerd: row 3/);
        const gvisor = { runtimes: { gvisor: { runtime_type: "io.containerd.absent.v1" } }, defaultRuntime: "gvisor" };
        assert.match(refusal(step(gvisor)), /needs containerd-shim-absent-v1/);
        assert.deepEqual([host().changes(step()), host().exists(OWN), restarts()], [[], false, 0]);
    });

    it("is rolled back to an edit that was made after an earlier run had failed", () => {
        const script = step();
        assert.equal(host().step({ ...script, body: "false" }).code, 1);
        const edited = `${host().read("/etc/containerd/config.toml")}# by hand\n`;
        host().write("/etc/containerd/config.toml", edited);
        refusal(dropIn("# rejected"));
        assert.equal(host().read("/etc/containerd/config.toml"), edited);
    });

    it("is applied while the API is down", () => {
        controlPlane("none");
        host().fake("kubectl", "exit 1");
        assert.ok(host().changes(dropIn("")).includes(`${UNIT} restart`));
    });

    it("is refused on the last ready API server, until the operator overrides that", () => {
        controlPlane("10.0.0.1");
        host().run("touch -d '2 hours ago' /run/quorate-restart-anyway");
        assert.match(refusal(dropIn("")), /only API server .* 10.0.0.2 10.0.0.3 .*touch \/run\/quorate-restart-anyway/);
        assert.deepEqual([host().exists(OWN), restarts()], [false, 0]);
        host().run("touch /run/quorate-restart-anyway");
        host().changes(dropIn(""));
        assert.equal(restarts(), 1);
    });

    it("is refused after a node has just failed, but not for an old, cordoned, new or out-of-service one", () => {
        const now = new Date().toISOString().replace(/\.\d+/, "");
        controlPlane("10.0.0.[13]", `w1|${OLD}|False|${now}||\n`);
        assert.match(refusal(dropIn("")), /w1 has been NotReady since/);
        const known = [`${OLD}|Unknown|${OLD}||`, `${OLD}|False|${now}|true|`, `${now}|False|${now}||`];
        known.push(`${OLD}|Unknown|${now}||node.kubernetes.io/out-of-service`, `${OLD}|True|${now}||`);
        host().write("/nodes", known.map((line) => `w|${line}\n`).join(""));
        host().changes(dropIn(""));
        assert.equal(restarts(), 1);
    });

    it("removes a drop-in with its key, saves an edit of it, and keeps those of other software", () => {
        host().write(`${CONF}/99-nvidia.toml`, "# nvidia\n");
        host().changes(dropIn("# own"));
        host().write(OWN, "# edited\n");
        assert.match(host().step(step()).stderr, /own\.toml was edited by hand .* saved as/);
        assert.match(loaded(host(), UNIT), /SystemdCgroup = \w+\n# nvidia\n$/);
    });

    it("prefers the pool's entries to the cluster's", () => {
        const pools = [{ name: "default", containerd: { dropIns: { own: "# pool" } } }];
        host().changes(step({ dropIns: { own: "# cluster", other: "# both" } }, { pools }));
        assert.match(loaded(host(), UNIT), /# both\nversion = 3\n\n# pool\n$/);
    });

    it("restarts it for the first registry, if it has not started since", () => {
        const withRegistry = step(undefined, { registries: [{ host: "docker.io" }] });
        host().write(`${CONF}/20-registries.toml`, "");
        host().write("/run/containerd/containerd.sock", "");
        assert.deepEqual(host().changes(withRegistry), []);
        host().run("touch -d '1 hour ago' /run/containerd/containerd.sock");
        assert.deepEqual([host().changes(step()), host().changes(withRegistry)], [[], [`${UNIT} restart`]]);
    });

    it("reaches the same end state when it is killed at any line @simulation", () => {
        host().changes(dropIn("# own"));
        assertSameStateAfterKills(host(), step({ runtimes: { second: {} } }));
    }).timeout(KILL_TIMEOUT_MS);
});

describe("the section containerd", () => {
    it("refuses a misspelt field, with which a sandbox would be plain runc", () => {
        for (const key of ["type", "runtimeType"])
            assert.throws(() => step({ runtimes: { kata: { [key]: "io.containerd.kata.v2" } } }), /runtime_type\?/);
        assert.throws(() => step({ runtimes: { nvidia: { BinaryName: "/a" } } }), /options\.BinaryName/);
    });

    it("warns of an undeclared default runtime, and of a drop-in for containerd 1", () => {
        const dropIns = { old: '[plugins."io.containerd.grpc.v1.cri".containerd]' };
        const config = configWith((input) => (input.containerd = { defaultRuntime: "nvida", dropIns }));
        assert.deepEqual(
            clusterWarnings(config).map(({ path }) => path),
            ["containerd.defaultRuntime", "containerd.dropIns.old"],
        );
    });

    it("drops the byte order mark of a drop-in", () => {
        assert.deepEqual(dropIn("\uFEFF[debug]").files, dropIn("[debug]").files);
    });

    it("refuses what would lose containers, conflict with registries, or is not TOML", () => {
        assert.throws(() => dropIn('root = "/data"'), /sets root or state/);
        assert.throws(() => dropIn("[a.registry.mirrors.b]"), /use `registries`/);
        assert.throws(() => step({ runtimes: { a: { options: { Root: null } } } }), /without a value/);
        assert.doesNotThrow(() => dropIn("[nri]\nplugin_config_path = '/a'\nroot = '/b'"));
    });
});
