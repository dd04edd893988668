import assert from "node:assert/strict";
import { settleScript } from "../../../../steps/restore/restoreScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";

describe("a restored cluster", () => {
    const host = bashHost();
    const deletedWhen = (isOfThen: string, kubeProxy = "daemonset.apps/kube-proxy") => {
        host().fake(
            "etcdctl",
            `case "$*" in *"/$(cat "${host().at("/then")}") "*) echo '"ModRevision" : 7' ;; *fields) echo '"ModRevision" : 10' ;; esac`,
        );
        host().write("/then", isOfThen);
        host().fake("kubectl", `[[ $* != *"get daemonset/kube-proxy"* ]] || echo ${kubeProxy}`);
        const { code, stderr } = host().run(settleScript(sampleInventory(), "0a", 7));
        assert.equal(code, 0, stderr);
        return host()
            .calls()
            .filter((call) => / delete /.test(call))
            .map((call) => / delete (\S+)/.exec(call)?.[1]);
    };

    it("loses the lock and the records of a run from the time of the snapshot", () => {
        assert.deepEqual(deletedWhen("quorate-maintenance"), ["leases/quorate-maintenance"]);
        assert.deepEqual(deletedWhen("quorate-run"), ["leases/quorate-maintenance", "configmaps/quorate-run"]);
    });

    it("loses that lock, and the leases of former API servers, below an --etcd-prefix", () => {
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --etcd-prefix=/site/\n");
        host().fake("kubectl");
        host().fake(
            "etcdctl",
            `case "$*" in
                *" get /site/leases/"*) echo '"ModRevision" : 7' ;;
                *" get /site/masterleases/"*) echo /site/masterleases/192.0.2.9 ;;
            esac`,
        );
        const { code, stderr } = host().run(settleScript(sampleInventory(), "0a", 7));
        assert.equal(code, 0, stderr);
        assert.match(
            host().read("/calls"),
            / del \/site\/masterleases\/192.0.2.9$[^]* delete leases\/quorate-maintenance /m,
        );
    });

    it("loses nodes that were removed since, but none of the inventory", () => {
        host().write("/var/lib/quorate/nodes-before-0a", "label cp1 a=b\n");
        host().fake("etcdctl");
        host().fake("kubectl", 'case "$*" in *"get nodes"*) printf "%s\\n" cp1 w1 gone ;; esac');
        const { stdout } = host().run(settleScript(sampleInventory(), "0a", 7));
        assert.deepEqual(stdout.match(/^node .*/gm), ["node cp1", "node w1"]);
        assert.ok(
            host()
                .calls()
                .some((call) => call.includes("delete node gone ")),
        );
    });

    it("uncordons only the nodes that a run had cordoned at the time of the snapshot", () => {
        const marks = ["cordoned w1", "node.kubernetes.io/unschedulable w1", "quorate.dev/reboot-pending w2"];
        host().fake("etcdctl");
        const lines = [...marks, "node.kubernetes.io/unschedulable w3"].map((line) => `'${line}'`).join(" ");
        host().fake("kubectl", `case "$*" in *cordoned-by-run*"cordoned {{"*) printf '%s\\n' ${lines} ;; esac`);
        const { code, stderr } = host().run(settleScript(sampleInventory(), "0a", 7));
        assert.equal(code, 0, stderr);
        const changes = host()
            .calls()
            .flatMap((call) => / (patch|taint) node (\S+ \S+)/.exec(call)?.slice(1).join(" ") ?? []);
        assert.deepEqual(changes, [
            "patch w1 --type",
            "taint w1 node.kubernetes.io/unschedulable-",
            "taint w2 quorate.dev/reboot-pending-",
        ]);
        assert.match(host().read("/calls"), / label nodes -l (\S+external-load-balancers)=quorate \1-$/m);
    });

    it("restarts metrics-server after a rotation, once new pods get the current CA", () => {
        const pki = "/etc/kubernetes/pki";
        host().write(`${pki}/cross.pem`, "");
        host().run(
            `cd ${pki}; openssl req -x509 -newkey ed25519 -nodes -subj /CN=ca -set_serial 7 -keyout sa.key -out ca.crt`,
        );
        for (const name of ["etcdctl", "sleep"]) host().fake(name);
        host().fake(
            "kubectl",
            `case "$*" in
                *"get deployments"*) echo deployment.apps/metrics-server ;;
                *kube-root-ca.crt*) ! grep -q ^sleep "${host().at("/calls")}" || cat "${host().at(pki)}/ca.crt" ;;
            esac`,
        );
        const { code, stderr } = host().run(settleScript(sampleInventory(), "0a", 7));
        assert.equal(code, 0, stderr);
        assert.match(host().read("/calls"), /^sleep [^]* patch deployment\/metrics-server .*ca-serial":"07"/m);
    });

    it("gets the optional add-ons that its snapshot may lack", () => {
        host().write("/etc/kubernetes/quorate/addons-kube-network-policies.yaml", "");
        deletedWhen("none");
        assert.match(host().read("/calls"), / apply .*addons-kube-network-policies\.yaml$/m);
    });

    it("gets kube-proxy's settings, but no part of a kube-proxy that it does not have", () => {
        for (const name of ["kube-proxy", "kube-proxy-config"])
            host().write(`/etc/kubernetes/quorate/${name}.yaml`, "");
        deletedWhen("none", "");
        assert.doesNotMatch(host().read("/calls"), / apply .*kube-proxy/);
        deletedWhen("none");
        assert.match(host().read("/calls"), / apply .*=quorate -f \S*kube-proxy-config\.yaml$/m);
    });

    it("keeps the lock of the restore itself", () => {
        assert.deepEqual(deletedWhen("none"), []);
    });

    it("gets the current API server address for kube-proxy and the pod network, if that was ever changed", () => {
        const appliedManifests = () => {
            deletedWhen("none");
            return host()
                .calls()
                .flatMap((call) => / apply .*--field-manager=(\S+) -f \S*\/(\S+)$/.exec(call)?.slice(1) ?? []);
        };
        assert.deepEqual(appliedManifests(), []);
        host().write("/etc/kubernetes/quorate/kube-proxy.yaml", "");
        assert.deepEqual(appliedManifests(), ["quorate-kube-proxy", "kube-proxy.yaml", "quorate", "addons.yaml"]);
    });
});
