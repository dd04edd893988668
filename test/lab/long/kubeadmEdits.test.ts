import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import path from "node:path";
import { parse, stringify } from "yaml";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { releaseArtifacts } from "../../../lab/artifacts/catalogue";
import { releaseVersions } from "../../../lab/artifacts/labReleases";
import { architecture } from "../../../lab/artifacts/versions";
import { Progress } from "../../../lab/progress";
import { KUBELET_CONFIG, manifestPath } from "../../../maintenance/adapters/kubeadm/edits";
import { openKubeadmControl } from "../../../maintenance/adapters/kubeadm/kubeadmControl";
import { kubeadmAddons, kubeadmReleases } from "../../../maintenance/adapters/kubeadm/kubeadmReleases";
import { clusterFileInventory, parseClusterFile } from "../../../model/clusterFile";
import { packagedRelease } from "../../../model/release";
import { unpackedKubeadm, unpackedKubelet } from "../../../steps/packages/kubernetesScripts";
import { DetachedHost } from "../../fakes/detachedHost";
import { CLUSTER_FILE } from "../../fakes/existingCluster";
import { missingForLab } from "../../runner/steps";
import { ADDRESS, KubeadmHost } from "../existing/kubeadmHost";

const [FROM, TO] = [releaseVersions("older").kubernetes, releaseVersions("current").kubernetes];
const [CP, WORKER] = ["cp1.example.org", "w1.example.org"];
const [API, MANAGER] = ["kube-apiserver", "kube-controller-manager"].map(manifestPath);
const TARGET = { kubernetes: TO, etcdTag: "3.6.10-0" };
const RESTARTS = ["kubelet", "etcd", "control-plane"];
const changeOf = (runId) => ({ runId, to: packagedRelease(TO), etcdTag: TARGET.etcdTag, restarts: RESTARTS });

const CONFIGURATION = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${ADDRESS}, bindPort: 8443 }
nodeRegistration: { name: ${CP}, criSocket: "unix:///run/cri.sock" }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v${FROM}
controlPlaneEndpoint: 127.0.0.1:8443
encryptionAlgorithm: ECDSA-P256
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failCgroupV1: false
`;
const INIT = 'phase() { kubeadm init phase "$@" --config ~/init.yaml; }';
const READY =
    "retry 180 1 kubectl --kubeconfig /etc/kubernetes/super-admin.conf get --raw /readyz || { tail ~/*.log >&2; exit 1; }";

const EDITS = `mkdir /etc/kubernetes/own; cd /etc/kubernetes/own
echo '{"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration","resources":[{"resources":["secrets"],"providers":[{"aescbc":{"keys":[{"name":"a","secret":"${randomBytes(32).toString("base64")}"}]}}]}]}' >enc.yaml
echo '{"apiVersion":"audit.k8s.io/v1","kind":"Policy","rules":[{"level":"Metadata","resources":[{"resources":["secrets"]}]}]}' >audit.yaml
sed -i -e '/^    - kube-apiserver$/a\\    - --encryption-provider-config=/etc/kubernetes/own/enc.yaml\\n    - --audit-policy-file=/etc/kubernetes/own/audit.yaml\\n    - --audit-log-path=/var/audit.log' \\
    -e '/^    volumeMounts:/a\\    - {name: own, mountPath: /etc/kubernetes/own}' -e '/^  volumes:/a\\  - {name: own, hostPath: {path: /etc/kubernetes/own}}' ${API}
sed -i 's/--bind-address=.*/--bind-address=${ADDRESS}/' ${MANAGER}
sed -i '/--initial-cluster=/a\\    - --initial-cluster-state=new' ${manifestPath("etcd")}
sed -i 's|server:.*|server: https://127.0.0.1:8443|' /etc/kubernetes/kubelet.conf
echo 'maxPods: 77 # small host' >>${KUBELET_CONFIG}`;

/** Serves an empty image with the tag v1. */
const REGISTRY = `const blobs = {};
const add = (kind, content) => {
    const digest = "sha256:" + require("crypto").hash("sha256", content), mediaType = "application/vnd.oci.image." + kind;
    blobs.v1 = blobs[digest] = { content, mediaType };
    return { mediaType, digest, size: content.length };
};
const layer = add("layer.v1.tar", Buffer.alloc(1024)), rootfs = { type: "layers", diff_ids: [layer.digest] };
const config = add("config.v1+json", JSON.stringify({ architecture: "${architecture}", os: "linux", rootfs }));
add("manifest.v1+json", JSON.stringify({ schemaVersion: 2, config, layers: [layer] }));
require("http").createServer(({ url }, response) => {
    const { content = "", mediaType = "" } = blobs[url.split("/").pop()] ?? {};
    response.writeHead(content ? 200 : 404, { "content-type": mediaType, "content-length": content.length }).end(content);
}).listen(5000, "127.0.0.1");`;

describe("the upgrade of a control plane that the real kubeadm has created", function () {
    this.timeout(10 * 60_000);
    let host: KubeadmHost, older, current, kubeadm, releases, addons;
    const warnings = [];
    const reporter = { report() {}, warn: (line) => warnings.push(line) };
    const files = () =>
        host.sh(
            "find /etc/kubernetes /var/lib/kubelet -name tmp -prune -o -type f -printf '%m ' -exec sha256sum {} ';' | sort",
        );
    const fields = (edits) => edits.map(({ file, field }) => `${file.replace(/.*\//, "")} ${field}`);

    /** What kubelet would register. */
    async function registerNode(): Promise<void> {
        const pod = parse(await host.sh(`cat ${API}`));
        pod.metadata.annotations["kubernetes.io/config.mirror"] = "x";
        pod.spec.nodeName = CP;
        const node = {
            apiVersion: "v1",
            kind: "Node",
            metadata: { name: CP, labels: { "kubernetes.io/hostname": CP } },
        };
        await host.sh("kubectl create --validate=false -f -", `${stringify(node)}---\n${stringify(pod)}`);
    }

    function openPorts(): void {
        const file = parse(CLUSTER_FILE);
        file.hosts[0].layout = { apiPort: 8443 };
        const inventory = clusterFileInventory(parseClusterFile(file, "test"), "test");
        const read = async (url) => JSON.parse(await host.sh(`kubectl get --raw ${url}`));
        const packages = {
            install: () => host.install(current, "kubeadm"),
            rollBack: () => host.install(older, "kubeadm"),
        };
        const access = { remote: new DetachedHost(host), inventory, read, packages };
        kubeadm = openKubeadmControl(access.remote, inventory, read);
        [releases, addons] = [kubeadmReleases({}, access), kubeadmAddons({}, access)];
    }

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(60 * 60_000);
        const built = (release, wanted) =>
            ensureArtifact(
                releaseArtifacts(release).find(({ name }) => name === wanted),
                new Progress(),
            );
        [older, current] = [await built("older", "kubernetes"), await built("current", "kubernetes")];
        const [etcd, containerd] = [await built("current", "etcd"), await built("current", "containerd")];
        host = await KubeadmHost.start([older, current, etcd, containerd, path.dirname(process.execPath)]);
        for (const name of ["kubeadm", "kubectl", "kubelet", "kube-apiserver"]) await host.install(older, name);
        await host.install(containerd, "containerd");
        await host.install(etcd, "etcd");
        await host.install(current, "kubeadm", unpackedKubeadm(`v${TO}`));
        await host.sh(
            `${INIT}; cat >~/init.yaml
            phase certs all; phase kubeconfig all; phase etcd local; phase control-plane all; phase kubelet-start`,
            CONFIGURATION,
        );
        await host.sh(EDITS);
        for (const component of ["etcd", "kube-apiserver"]) await host.startPod(component);
        await host.sh(`${READY}; ${INIT}; phase upload-config kubeadm`);
        await registerNode();
        await host.sh(`${INIT}; phase upload-config kubelet; phase addon all
            kubectl create secret generic db --from-literal=password=hunter2`);
        openPorts();
    });
    after(() => host?.close());

    it("lists exactly the edits, and changes nothing", async () => {
        const before = await files();
        const preview = await kubeadm.preview(CP, TARGET);
        assert.deepEqual(fields(preview.edits), [
            "etcd.yaml --initial-cluster-state",
            "kube-apiserver.yaml --encryption-provider-config",
            "kube-apiserver.yaml --audit-policy-file",
            "kube-apiserver.yaml --audit-log-path",
            "kube-apiserver.yaml volumeMounts[/etc/kubernetes/own]",
            "kube-apiserver.yaml spec.volumes.own",
            "kube-controller-manager.yaml --bind-address",
            "config.yaml maxPods",
        ]);
        assert.deepEqual([preview.blockers, preview.warnings, preview.images.length], [[], [], 4]);
        const tags = await kubeadm.imageTags(CP, TO);
        assert.match(`${tags["kube-proxy"]} ${tags.etcd} ${tags.coredns}`, new RegExp(`^v${TO} 3\\S+-0 v1\\S+$`));
        assert.equal(await files(), before);
    });

    it("gives a pinned etcd 3.5 no flag of 3.6", async () => {
        const etcd = manifestPath("etcd");
        await host.sh(`cp -p ${etcd} ~; sed -i -e 's/etcd:3.*/etcd:3.5.21-0/' -e s/--watch-/--experimental-watch-/ \\
            -e 's/--feature-gates=.*/--experimental-initial-corrupt-check=true/' ${etcd}`);
        const { manifestDiff } = await kubeadm
            .preview(CP, { ...TARGET, etcdTag: "3.5.26-0" })
            .finally(() => host.sh(`mv ~/etcd.yaml ${etcd}`));
        assert.deepEqual(
            manifestDiff.filter((line) => line.startsWith("etcd")),
            ["etcd.yaml: registry.k8s.io/etcd:3.5.26-0"],
        );
    });

    it("lists and keeps the edits of an add-on", async () => {
        const spec = {
            containers: [{ name: "coredns" }, { name: "sidecar", image: "own" }],
            nodeSelector: { dns: "x" },
        };
        await host.sh(`kubectl -n kube-system patch deployment coredns -p '${JSON.stringify({ spec: { replicas: 5, template: { spec } } })}'
            kubectl -n kube-system rollout restart daemonset/kube-proxy`);
        await addons.setImage(CP, "coredns", "registry.k8s.io/coredns/coredns:v1.99.0");
        assert.deepEqual(await kubeadm.addonEdits(CP, "kube-proxy"), []);
        assert.deepEqual(fields(await kubeadm.addonEdits(CP, "coredns")), [
            "coredns spec.template.spec.containers.sidecar",
            "coredns spec.template.spec.nodeSelector.dns",
        ]);
        assert.match(
            await host.sh("kubectl -n kube-system get deploy coredns -o 'jsonpath={..image}'"),
            /v1.99.0 own$/,
        );
    });

    it("refuses a conflict with its file and field, and a second copy of a manifest", async () => {
        await host.sh(`sed -i.bak 's|image: .*|&@sha256:ab|' ${MANAGER}`);
        const refused = releases
            .prepare(CP, changeOf("conflict"), reporter)
            .finally(() => host.sh(`mv ${MANAGER}.bak ${MANAGER}`));
        await assert.rejects(refused, /image.tag in \S+manager.yaml was edited.*may run \S+yaml.bak/);
    });

    it("does not overwrite an edit that is made after the preparation", async () => {
        await releases.prepare(CP, changeOf("late"), reporter);
        await host.sh(`echo '# late' >>${API}`);
        const before = await files();
        await assert.rejects(releases.activate(CP, changeOf("late"), reporter), /apiserver.yaml was edited during/);
        await releases.rollBack(CP, "late", [], reporter);
        assert.equal(await files(), before);
    });

    it("rolls every file back, and saves an attempted repair", async () => {
        const before = await files();
        await releases.prepare(CP, changeOf("run"), reporter);
        assert.equal(await files(), before);
        await releases.activate(CP, changeOf("run"), reporter);
        await host.sh(`echo '# repair' >>${API}`);
        for (const services of [RESTARTS, [], []]) await releases.rollBack(CP, "run", services, reporter);
        assert.equal(await files(), before);
        assert.match(await host.sh(`cat ${warnings.at(-1).split(" ").at(-1)}`), /# repair/);
        assert.equal(await host.sh("kubeadm version -o short"), `v${FROM}\n`);
    });

    it("rolls every file but etcd's manifest back, and can prepare the upgrade again", async () => {
        const etcd = manifestPath("etcd");
        const otherFiles = async () => (await files()).replace(/^.*etcd\.yaml\n/m, "");
        const before = await otherFiles();
        await host.sh(`cp -p ${etcd} ~`);
        for (const step of ["prepare", "activate"]) await releases[step](CP, changeOf("kept"), reporter);
        for (const services of [RESTARTS, []]) await releases.rollBack(CP, "kept", services, reporter, true);
        assert.equal(await otherFiles(), before);
        assert.deepEqual(await kubeadm.manifestVersions(CP), {
            kubernetes: [FROM, FROM, FROM],
            etcdTag: TARGET.etcdTag,
        });
        await releases.prepare(CP, changeOf("kept"), reporter);
        await releases.rollBack(CP, "kept", [], reporter);
        await host.sh(`mv ~/etcd.yaml ${etcd}`);
    });

    it("accepts a removed kubelet flag only in the file from which kubeadm deletes it", async () => {
        const [flags, flag] = ["/var/lib/kubelet/kubeadm-flags.env", "--pod-infra-container-image=pause:3"];
        await host.install(older, "kubeadm", unpackedKubeadm(`v${FROM}`));
        await host.install(older, "kubelet", unpackedKubelet(`v${FROM}`));
        await host.sh(`cp -p ${flags} ~; echo 'KUBELET_KUBEADM_ARGS="--v=1 ${flag}"' >${flags}`);
        const problems = async () => (await kubeadm.checkSettings(WORKER, { kubernetes: FROM })).problems.join();
        const before = await files();
        // This host has no container runtime yet, which kubelet queries after it has accepted its settings.
        assert.match(await problems(), /would not start .*container runtime/);
        assert.equal(await files(), before);
        await host.sh(`echo 'KUBELET_EXTRA_ARGS=${flag}' >/etc/default/kubelet`);
        assert.match(await problems(), /etc.default.kubelet .*unknown flag: --pod-infra-container-image/);
        await host.sh(`rm /etc/default/kubelet; mv ~/kubeadm-flags.env ${flags}`);
    });

    it("keeps the edits, also if each step is repeated, and the new API server reads Secrets", async () => {
        const { edits } = await kubeadm.preview(CP, TARGET);
        await host.sh("cp /etc/kubernetes/pki/apiserver.crt ~");
        for (const step of ["prepare", "activate", "prepare", "activate"])
            await releases[step](CP, changeOf("run"), reporter);
        await host.sh(`! cmp -s ~/apiserver.crt /etc/kubernetes/pki/apiserver.crt`);
        await host.sh(
            `grep -q ${ADDRESS}:8443 /etc/kubernetes/kubelet.conf; grep -q state=new ${manifestPath("etcd")}; rm /var/audit.log`,
        );
        for (const component of ["kube-apiserver", "kube-controller-manager"]) {
            await host.install(current, component);
            await host.startPod(component);
            await host.sh(READY);
        }
        assert.equal(atob(await host.sh("kubectl get secret db -o jsonpath={.data.password}")), "hunter2");
        await host.sh(
            `retry 30 1 grep -q secrets/db /var/audit.log; retry 120 1 curl -fks https://${ADDRESS}:10257/healthz`,
        );
        const { versions, unhealthy } = await releases.running(CP);
        await host.sh('kill "$(<~/kube-controller-manager.pid)"');
        assert.deepEqual(
            versions.map(({ version }) => version),
            [releaseVersions("current").etcd, TO],
        );
        assert.deepEqual(
            unhealthy.map((line) => line.split(":")[0]),
            ["kubelet", "kube-scheduler"],
        );
        const after = await kubeadm.preview(CP, TARGET);
        assert.deepEqual([after.edits, after.manifestDiff], [edits, []]);
    });

    it("records the version, and leaves kubeadm nothing to change in a manifest without edits", async () => {
        await addons.configureCluster(CP, reporter.report, TO);
        assert.equal((await kubeadm.cluster()).version, TO);
        const diff = await host.sh(`kubeadm upgrade diff v${TO}`);
        assert.match(diff, /^-.*--encryption-provider-config/m);
        assert.doesNotMatch(diff, /kube-scheduler.yaml/);
    });

    it("lets kubeadm migrate the kubelet flags of a worker", async () => {
        await host.sh(`mv /etc/kubernetes/manifests ~; cd /var/lib/kubelet; rm instance-config.yaml
            sed -i 's/^containerRuntimeEndpoint:.*/containerRuntimeEndpoint: ""/' config.yaml
            echo 'KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=unix:///run/cri.sock --v=2"' >kubeadm-flags.env`);
        for (const step of ["prepare", "activate"]) await releases[step](WORKER, changeOf("worker"), reporter);
        assert.equal(await host.sh("cat /var/lib/kubelet/kubeadm-flags.env"), 'KUBELET_KUBEADM_ARGS="--v=2"\n');
        assert.match(
            await host.sh(`cat ${KUBELET_CONFIG}`),
            /77 # small host\ncontainerRuntimeEndpoint: "unix:...run.cri.sock"/,
        );
    });

    it("removes only the obsolete flag from an edited kubeadm-flags.env", async () => {
        const flags = "/var/lib/kubelet/kubeadm-flags.env";
        const texts = [
            (flag) => `KUBELET_KUBEADM_ARGS="${flag}--node-ip ${ADDRESS} -v=2 --rotate-server-certificates"\n`,
            (flag) => `# was --container-runtime-endpoint=x\nGOGC=50\nKUBELET_KUBEADM_ARGS='--register-node ${flag}'\n`,
        ];
        for (const [index, text] of texts.entries()) {
            await host.sh(
                `sed -i /^containerRuntimeEndpoint/d ${KUBELET_CONFIG}; rm /var/lib/kubelet/instance-config.yaml; cat >${flags}`,
                text(`--container-runtime-endpoint${"= "[index]}unix:///run/cri.sock `),
            );
            for (const step of ["prepare", "activate"])
                await releases[step](WORKER, changeOf(`flags${index}`), reporter);
            assert.equal(await host.sh(`grep -q /run/cri.sock ${KUBELET_CONFIG}; cat ${flags}`), text(""));
        }
    });

    it("pulls an image through the CRI only if it is absent, and names one that cannot be pulled", async () => {
        await host.install(path.dirname(process.execPath), "node");
        await host.sh(
            `cat >~/registry.js; node ~/registry.js >/dev/null 2>&1 </dev/null & echo $! >~/registry.pid
            echo 'version = 3' >~/containerd.toml
            containerd --config ~/containerd.toml --address /run/cri.sock >~/containerd.log 2>&1 </dev/null &
            retry 90 0.5 grep -q 'successfully booted' ~/containerd.log; retry 60 0.5 curl -s 127.0.0.1:5000`,
            REGISTRY,
        );
        const image = `127.0.0.1:5000/${"long-".repeat(30)}name`;
        await assert.rejects(kubeadm.pull(CP, [`${image}:v1`, `${image}:v2`]), /cannot pull \S+name:v2: .*not found/);
        await host.sh('kill "$(<~/registry.pid)"');
        await kubeadm.pull(CP, [`${image}:v1`]);
    });
});
