import assert from "node:assert/strict";
import { parse, parseAllDocuments } from "yaml";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { renderVerify } from "../../../../steps/cluster/verifyScript";
import { renderInitialise, renderMember } from "../../../../steps/controlPlane/controlPlaneScripts";
import { renderProxyServer } from "../../../../steps/localBalancer/localBalancerScripts";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { isOwnAddon } from "../../../../steps/release/releaseScripts";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const METRICS = { metricsBindAddress: "0.0.0.0:10249" };
const MANIFEST = "/etc/kubernetes/quorate/kube-proxy-config.yaml";
const withFields = (extraConfig) => configWith((input) => (input.kubeProxy = { extraConfig }));

describe("kubeProxy.extraConfig on a running cluster @slow", () => {
    const host = bashHost();
    const live = (name) => host().read(`/live/${name}`);
    const changes = () =>
        host()
            .calls()
            .flatMap((call) => / (apply) .*kube-proxy| (delete) pods| (restart) /.exec(call)?.slice(1).join("") ?? []);

    /** Runs the step's functions, and its part for kube-proxy. */
    function up(fields, prelude = "") {
        const script = renderAddons(withFields(fields));
        const body = script.body.replace(
            /^apply_objects "\$manifest" before_change$[^]*?(?=^# Applies kubeProxy)/m,
            "",
        );
        assert.notEqual(body, script.body);
        host().write("/calls", "");
        return host().step({ ...script, files: [], prelude, body });
    }

    beforeEach(() => {
        host().write("/var/lib/quorate/owner", "host=cp1\n");
        host().write("/etc/kubernetes/quorate/addons.yaml", "");
        host().write("/live/config", "mode: nftables\n");
        host().write("/live/digest", "");
        host().write("/live/limit", "1");
        host().fake("sleep");
        host().fake("sync");
        // Each reading of the clock takes a minute.
        host().fake(
            "date",
            `[ "$*" = +%s ] || exec /bin/date "$@"
            echo >>${host().at("/clock")}; echo $((2000000000 + 60 * $(wc -l <${host().at("/clock")})))`,
        );
        host().fake("curl", `! grep -q Broken ${host().at("/live/config")}`);
        host().fake(
            "kubectl",
            `cd ${host().at("/live")}
            case "$*" in
                *desiredNumberScheduled*) echo 3 3 ;;
                *"get daemonset"*maxUnavailable*) cat limit ;;
                *patch*'"maxUnavailable":"10%"'*) echo 10% >limit ;;
                *"get pods"*"-o name") echo pod/p1 ;;
                *"get daemonset/kube-proxy"*) [ -e deleted ] || echo "image $(cat digest)" ;;
                *"get configmap/kube-proxy"*) cat config ;;
                *"create configmap"*) echo "  config.conf: |"; printf %s "\${9#*=}" | sed 's/^/    /' ;;
                *"get pods"*) [ -e unreplaced ] || echo "kube-proxy p1 u c image <none> 0 2020-01-01T00:00:00Z true <none>" ;;
                apply*)
                    sed -n '/^---/q; /config.conf: |/,$s/^    //p' "\${!#}" | sed 's|${host().at("/var")}|/var|' >config
                    ! grep -q DaemonSet "\${!#}" || sed -n 's/.*quorate.dev.config: //p' "\${!#}" >digest ;;
            esac`,
        );
    });

    it("changes nothing in a cluster that never had a field", () => {
        assert.deepEqual([up({}).code, changes(), host().exists(MANIFEST)], [0, [], false]);
    });

    it("rolls out 10% at a time, unless an operator has chosen another limit", () => {
        assert.deepEqual([up({}).code, live("limit").trim()], [0, "10%"]);
        host().write("/live/limit", "3");
        assert.deepEqual([up({}).code, live("limit")], [0, "3"]);
    });

    it("is tried in one pod before the DaemonSet changes, is compared by quorate diff, and is applied once", () => {
        const { code, stderr } = up({ ...METRICS, conntrack: { tcpBeLiberal: true } });
        assert.deepEqual([code, stderr, changes()], [0, "", ["apply", "delete", "apply"]]);
        const { mode, clusterCIDR, metricsBindAddress, conntrack } = parse(live("config"));
        assert.deepEqual([mode, clusterCIDR, metricsBindAddress], ["nftables", "10.244.0.0/16", "0.0.0.0:10249"]);
        assert.deepEqual([conntrack.maxPerCore, conntrack.tcpBeLiberal], [0, true]);
        assert.ok(host().read("/var/lib/quorate/baseline/addons.list").includes(`objects ${MANIFEST}`));
        assert.deepEqual([up({ ...METRICS, conntrack: { tcpBeLiberal: true } }).stderr, changes()], ["", []]);
    });

    it("returns to the defaults when its last field is removed", () => {
        up(METRICS);
        assert.equal(up({}).code, 0);
        assert.deepEqual(
            [parse(live("config")).metricsBindAddress, parse(live("config")).mode],
            [undefined, "nftables"],
        );
    });

    it("rolls back a field with which kube-proxy does not work, and keeps it from a restore", () => {
        up(METRICS);
        const state = () => [live("config"), live("digest"), host().read(MANIFEST)];
        const before = state();
        assert.match(up({ featureGates: { Broken: true } }).stderr, /rolled back\. Correct kubeProxy\.extraConfig/);
        assert.deepEqual([state(), changes()], [before, ["apply", "delete", "apply", "delete"]]);
    });

    it("does not mistake a pod that has not been replaced yet for a working one", () => {
        up(METRICS);
        const before = live("config");
        host().write("/live/unreplaced", "");
        assert.match(up({ enableProfiling: true }).stderr, /rolled back.*has no pod on cp1/);
        assert.equal(live("config"), before);
    });

    it("does not mistake an interrupted change for a manual edit", () => {
        up(METRICS);
        const before = live("config");
        host().fake("curl", "exit 1");
        assert.notEqual(up({ enableProfiling: true }, `sleep() { exit 9; }`).code, 0);
        assert.notEqual(live("config"), before);
        host().fake("curl");
        assert.deepEqual([up(METRICS).stderr, live("config")], ["", before]);
    });

    it("keeps an edit by hand until quorate reconcile, which restarts the pods", () => {
        up(METRICS);
        const before = live("config");
        host().write("/live/config", "edited: true\n");
        assert.match(up(METRICS).stderr, /ConfigMap\/kube-proxy was edited by hand and is kept/);
        assert.equal(up(METRICS, "QUORATE_REVERT=/var/edits").code, 0);
        assert.deepEqual([live("config"), changes().at(-1)], [before, "restart"]);
        assert.match(host().read("/var/edits/ConfigMap/kube-proxy.yaml"), /edited: true/);
    });

    it("does not recreate a kube-proxy that was deleted", () => {
        host().write("/live/deleted", "");
        assert.match(up(METRICS).stderr, /was deleted; remove kubeProxy\.extraConfig/);
        assert.deepEqual(changes(), []);
    });

    it("restarts no control plane, and has pulumi up wait for the rollout", () => {
        const [before, after] = [configWith(), withFields(METRICS)];
        assert.deepEqual(renderMember(after, after.hosts[2]!), renderMember(before, before.hosts[2]!));
        assert.notDeepEqual(renderVerify(after), renderVerify(before));
    });
});

describe("a cluster without kube-proxy", () => {
    const host = bashHost();
    const withoutKubeProxy = () =>
        configWith((input) => {
            input.network.mode = "none";
            input.kubeProxy = { enabled: false };
        });

    it("gets none from kubeadm, nor from an upgrade", () => {
        const config = withoutKubeProxy();
        const { settings, files } = renderInitialise(config, config.hosts[2]!);
        assert.match(String(settings?.["skipped_phases"]), /addon\/kube-proxy/);
        const documents = parseAllDocuments(files![0]!.content).map((document) => document.toJS());
        assert.deepEqual(documents.find(({ kind }) => kind === "ClusterConfiguration").proxy, { disabled: true });
        assert.equal(isOwnAddon(clusterInventory(config, ""), "kube-proxy"), false);
    });

    it("gets none from the node-local load balancers", () => {
        for (const [found, applies] of [
            ["", false],
            ["daemonset.apps/kube-proxy", true],
        ]) {
            host().fake("kubectl", `[ "$1" != get ] || echo ${found}`);
            assert.equal(host().step(renderProxyServer(withoutKubeProxy())).code, 0);
            assert.equal(host().read("/calls").includes("kubectl apply"), applies);
        }
    });
});
