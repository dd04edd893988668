import assert from "node:assert/strict";
import { utimesSync } from "node:fs";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { corefile, loadedHash } from "../../../../steps/network/corefile";
import { addonCanaryScript, END_ADDON_CANARY } from "../../../../steps/release/releaseScripts";
import { configWith } from "../../model/sampleConfig";
import { type BashHost, bashHost } from "../bashHost";

const SUBNET = "/run/flannel/subnet.env";
const STARTED = "2020-01-01T00:00:00Z";
const STARTED_AT = Date.parse(STARTED) / 1000;
const callsOf = (host: BashHost, pattern: RegExp) => host.calls().filter((call) => pattern.test(call));

describe("the canary of a DaemonSet", () => {
    const host = bashHost();

    /** @param pod its image, the label's time, the restart count, start time, readiness and deletion time */
    function poll(addon, pod, { curl = 0, written = "2020-01-01T00:00:01Z", scheduled = "3 3" } = {}): string {
        host().write("/calls", "");
        host().write(SUBNET, "");
        utimesSync(host().at(SUBNET), new Date(written), new Date(written));
        host().fake("curl", `exit ${curl}`);
        host().fake(
            "kubectl",
            `case "$*" in
                *"get pods"*spec.nodeName=cp1*) echo other p0 u0 c old; [ -z "${pod}" ] || echo "${addon} p1 uid1 c ${pod}" ;;
                *"get daemonset"*) echo ${scheduled} ;;
                *apply*) cat >${host().at("/service")}; echo 10.96.7.7 ;;
            esac`,
        );
        const { code, stdout, stderr } = host().run(addonCanaryScript(addon, "new", "cp1"));
        assert.equal(code, 0, stderr);
        return stdout;
    }
    const RUNNING = `new ${STARTED_AT} 3 ${STARTED} true <none>`;

    it("changes the image of one pod, marks it in the same request, and leaves the DaemonSet alone", () => {
        host().fake("date", "echo 2000000000");
        assert.notEqual(poll("flannel", `old <none> 2 ${STARTED} true <none>`), "");
        const [change, ...others] = callsOf(host(), /^kubectl (?!.* get )/);
        assert.deepEqual(others, []);
        assert.deepEqual(JSON.parse(/patch pod p1 -p (.*)/.exec(change)[1]), {
            metadata: { labels: { "quorate.dev/canary": "2000000000" } },
            spec: { containers: [{ name: "c", image: "new" }] },
        });
    });

    for (const [when, pod] of [
        ["the previous container still runs", `new ${STARTED_AT + 1} 2 ${STARTED} true <none>`],
        ["the new container does not run", "new 3 3 <none> false <none>"],
        ["the new container has just started", "new 3 3 NOW true <none>"],
        ["the pod terminates", `old <none> 0 ${STARTED} true now`],
    ])
        it(`waits while ${when}`, () => {
            assert.notEqual(poll("kube-proxy", pod.replace("NOW", "$(date -u +%FT%TZ)")), "");
            assert.deepEqual(callsOf(host(), /patch|apply/), []);
        });

    it("passes kube-proxy only if a Service that is newer than its container works", () => {
        assert.match(poll("kube-proxy", RUNNING, { curl: 28 }), /does not forward a new Service/);
        assert.equal(poll("kube-proxy", RUNNING), "");
        assert.equal(callsOf(host(), /^curl .*10\.96\.7\.7/).length, 1);
        assert.match(host().read("/service"), /ownerReferences: .*kind: Pod, name: p1, uid: "uid1"/);
    });

    it("passes a new container whatever its restart count, which kubelet resets after an etcd restore", () => {
        assert.equal(poll("flannel", `new ${STARTED_AT} 0 ${STARTED} true <none>`), "");
    });

    it("passes flannel only if the new container has written its subnet", () => {
        assert.match(poll("flannel", RUNNING, { written: "2019-12-31T23:00:00Z" }), /has not written/);
        assert.equal(poll("flannel", RUNNING), "");
    });

    it("waits for a missing pod, unless the DaemonSet does not run on that node", () => {
        assert.notEqual(poll("kube-proxy", "", { scheduled: "3 2" }), "");
        assert.equal(poll("kube-proxy", "", { scheduled: "0 0" }), "");
    });

    it("finishes by deleting the marked pod", () => {
        host().fake("kubectl");
        assert.equal(host().run(END_ADDON_CANARY).code, 0);
        assert.equal(callsOf(host(), /delete pods -l quorate\.dev\/canary /).length, 1);
    });
});

describe("pulumi up on a cluster whose add-ons run", () => {
    const host = bashHost();
    const FLANNEL = "ghcr.io/flannel-io/flannel:v";
    const COREDNS = "registry.k8s.io/coredns/coredns:v";
    const DNS = { forwardZones: [{ zone: "corp", nameservers: ["10.0.0.2"] }] };
    const live = (name) => host().read(`/live/${name}`).trim();

    /** `broken` is the version with which the network fails. Nothing is sent: the probes are replaced. */
    function up(settings, broken = "none") {
        const script = renderAddons(configWith((input) => Object.assign(input, settings(input))));
        const body = script.body.replace(
            /^ask_network\(\) \($[^]*?^\)$/m,
            `ask_network() { echo "probe $*" >>${host().at("/calls")}; ! grep -qs ${broken} ${host().at("/live")}/* || echo "no route"; }`,
        );
        assert.notEqual(body, script.body);
        host().write("/calls", "");
        return host().step({ ...script, body });
    }
    const versions = (changed) => (input) => ({ versions: { ...input.versions, ...changed } });

    beforeEach(() => {
        host().write("/var/lib/quorate/owner", "host=cp1\n");
        host().write(SUBNET, "");
        host().write("/live/flannel", `${FLANNEL}0.28.4`);
        host().write("/live/coredns", `${COREDNS}1.14.6`);
        host().write("/live/available", "2");
        host().write("/live/Corefile", corefile(configWith()));
        host().write("/live/log", "SHA512 = 00\n");
        host().fake("ctr", "echo image");
        // Each reading of the clock takes half a minute.
        host().fake("sleep");
        host().fake(
            "date",
            `[ "$*" = +%s ] || exec /bin/date "$@"
            echo >>${host().at("/clock")}; echo $((2000000000 + 30 * $(wc -l <${host().at("/clock")})))`,
        );
        host().fake(
            "kubectl",
            `cd ${host().at("/live")}
            case "$*" in
                apply*addons.yaml) for name in flannel coredns; do grep -o "[^ ]*/$name:v.*" "\${!#}" >$name; done ;;
                *"get configmap/coredns"*) cat Corefile ;;
                *availableReplicas*) cat available ;;
                *"get daemonset/flannel"*) cat flannel ;;
                *"get deployment/coredns"*) cat coredns ;;
                *"set image deployment/coredns"*) echo "\${!#}" | cut -d= -f2 >coredns ;;
                *"get pods"*kube-dns*) printf '%s\\n' "d1 w1 10.244.1.2 True <none>" "d2 w2 10.244.2.2 False <none>" ;;
                *"get pods"*) echo "flannel p1 u c $(cat canary 2>/dev/null || cat flannel) 1 1 ${STARTED} true <none>" ;;
                *"patch pod"*) echo "\${!#}" | grep -o 'ghcr[^"]*' >canary ;;
                *"delete pods -l quorate.dev/canary"*) rm -f canary ;;
                *"logs d1"*) cat log ;;
            esac`,
        );
    });

    it("probes nothing and waits for nothing if they do not change", () => {
        assert.equal(up(() => ({})).stderr, "");
        assert.deepEqual(callsOf(host(), /^probe|patch|logs|annotate|rollout/), []);
    });

    it("applies a new flannel after it has worked on one node", () => {
        assert.equal(up(versions({ flannel: "0.27.4" })).code, 0);
        assert.match(host().read("/calls"), /patch pod[^]*^probe kube-system\/d1 10\.244\.1\.2 53$[^]*kubectl apply/m);
        assert.equal(live("flannel"), `${FLANNEL}0.27.4`);
    });

    it("stops a flannel that breaks the network at the first node, and restores that node", () => {
        const { code, stderr } = up(versions({ flannel: "0.27.4" }), "0.27.4");
        assert.deepEqual([code, live("flannel"), host().exists("/live/canary")], [1, `${FLANNEL}0.28.4`, false]);
        assert.match(stderr, /flannel:v0\.27\.4 does not work on cp1.*no route.*versions\.flannel/);
    });

    it("removes the canary of an interrupted run when the version is reverted", () => {
        host().write("/live/canary", `${FLANNEL}0.27.4`);
        assert.deepEqual([up(() => ({})).code, host().exists("/live/canary")], [0, false]);
    });

    it("does not verify a new image while no DNS pod is available to verify it with", () => {
        host().write("/live/available", "");
        assert.equal(up(versions({ flannel: "0.27.4", coredns: "1.13.1" }), "0.27.4").code, 0);
    });

    it("restores CoreDNS if the new one does not respond, also after an interruption, and can try again", () => {
        const change = versions({ coredns: "1.13.1" });
        host().write("/live/coredns", `${COREDNS}1.13.1`);
        host().write("/var/lib/quorate/pending/addons", `image of CoreDNS, previously ${COREDNS}1.14.6\n`);
        for (let attempt = 0; attempt < 2; attempt++) {
            assert.match(up(change, "1.13.1").stderr, /coredns:v1\.13\.1 does not work.*versions\.coredns/);
            assert.equal(live("coredns"), `${COREDNS}1.14.6`);
            assert.match(host().read("/etc/kubernetes/quorate/addons.yaml.applied"), /coredns:v1\.14\.6/);
        }
        assert.deepEqual([up(change).code, live("coredns")], [0, `${COREDNS}1.13.1`]);
    });

    it("warns about each ready pod that has not loaded a changed Corefile, and restarts none", () => {
        assert.match(
            up(() => ({ dns: DNS })).stderr,
            /warning: the new Corefile is not in effect yet: d1 has not loaded it; check/,
        );
        host().write("/live/log", `SHA512 = 00\nSHA512 = ${loadedHash(corefile({ ...configWith(), dns: DNS }))}\n`);
        const { code, stderr } = up(() => ({ dns: DNS }));
        assert.deepEqual([code, stderr, callsOf(host(), /logs|restart/).length], [0, "", 1]);
    });
});
