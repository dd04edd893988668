import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { releaseVersions } from "../../../lab/artifacts/labReleases";
import { FORWARD_IPV6 } from "../../../lab/kubeadm/dualStack";
import { cniScript, nodeScript } from "../../../lab/kubeadm/nodes";
import { KUBERNETES_SOURCE, repositoryOf } from "../../../lab/kubeadm/repositories";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { kubectlOk } from "../cluster/pods";
import { journal } from "../cluster/runFolders";
import { bootIds } from "../cluster/traces";
import type { ClusterLab } from "../clusterLab";
import { assertEtcUnchanged, closeGaps, CONTROL_PLANES, etcOfHosts, NODES, onEach } from "../existing/hosts";
import { assertEditsWork, editByHand } from "../existing/manualEdits";
import type { Operator } from "../existing/operator";
import { LOAD, nothingLeft, withoutFailedRequest } from "../existing/runs";
import { brokenApiServer, describeUpgrade, withFault } from "../existing/upgrades";
import { countedInRun, countedText, ROUTE } from "../probing";

const OLD = releaseVersions("older").kubernetes;
const NEW = releaseVersions("current").kubernetes;
const upgradeTo = (version = NEW) => ["upgrade", "--kubernetes", `v${version}`];

const IMAGES = "ctr -n k8s.io images";
const API_IMAGE = imageReference("kube-apiserver");
const SAVE_IMAGE = `${IMAGES} tag ${API_IMAGE} lab.test/saved:1`;
const RESTORE_IMAGE = `${IMAGES} tag --force lab.test/saved:1 ${API_IMAGE} && ${IMAGES} rm lab.test/saved:1`;
/** The old version has this feature gate, and the new one does not. */
const GATE = "MemoryManager";
/** These checks fail on a machine with cgroup v1, and with the lab's pause image. */
const IGNORED = "--ignore-preflight-errors=SystemVerification,CreateJob";

let operator: Operator;

// The cases before `upgrade:` leave the old version; those after it need the new one.
describeUpgrade("kubeadm", "older", (lab, operatorOf) => {
    before(() => void (operator = operatorOf()));
    before(async () => {
        await editByHand(operator);
        await closeGaps(operator);
        await Promise.all(CONTROL_PLANES.map((host) => lab.install(host, "age", "zstd")));
        operator.clusterFile += stringify({ snapshots: { recipients: [ageKeys().recipient] } });
    });

    it("dry run: shows the versions and the edits, and changes nothing", () =>
        undisturbed(lab, async () => {
            const { stdout, stderr } = await operator.succeeds(...upgradeTo(), "--dry-run");
            console.log(stdout + stderr);
            assert.doesNotMatch(stdout + stderr, /could not be checked/);
            for (const text of [OLD, NEW, ...NODES, "encryption-provider-config", "audit-policy-file", "maxPods"])
                assert.ok((stdout + stderr).includes(text), text);
        }));

    refusals(lab);

    it("rollback: an API server that crash-loops fails no request", async () => {
        const manifests = () => onEach(lab, CONTROL_PLANES, "cat /etc/kubernetes/manifests/kube-*.yaml");
        const before = await manifests();
        await withFault(lab, CONTROL_PLANES, brokenApiServer(NEW), async () => {
            const { status, stdout, stderr } = await operator.quorate(
                ...upgradeTo(),
                "--no-snapshot",
                ...ROUTE,
                ...LOAD,
            );
            assert.equal(status, 1, stderr + stdout);
            assert.match(stderr, /was rolled back: .*crash-looping/);
        });
        console.log(`      ${countedText(operator)}`);
        assert.equal(countedInRun(operator).failed, 0);
        assert.deepEqual(await manifests(), before);
        await nothingLeft(operator);
    });

    it("upgrade: fails no request, and drains each node once", async () => {
        await withoutFailedRequest(operator, ...upgradeTo(), ...ROUTE);
        assert.equal(hostsOfPhase("snapshot").length, 1);
        await assertUpgraded(lab, NODES);
    });

    it("afterwards: the edits are in effect, and Secrets are readable", async () => {
        assert.equal(await lab.on("w1", "kubelet --version"), `Kubernetes v${NEW}`);
        await assertEditsWork(lab);
    });

    it("afterwards: kubeadm upgrade plan finds nothing to upgrade", async () => {
        const plan = await lab.on("cp2", `kubeadm upgrade plan v${NEW} ${IGNORED}`);
        assert.match(plan, new RegExp(`Cluster version: v?${NEW}`));
        assert.doesNotMatch(plan, new RegExp(`${OLD}|You can now apply|\\syes$`, "m"));
    });

    it("afterwards: a new node joins with kubeadm join", async () => {
        const { status, stderr } = await lab.lab("reset", "w3");
        assert.equal(status, 0, stderr);
        const join = await lab.on("cp3", "kubeadm token create --print-join-command");
        const wait = (condition: string) => kubectlOk(lab, "wait", "node/w3", `--for=${condition}`, "--timeout=3m");
        const field = (name: string) => kubectlOk(lab, "get", "node/w3", `--output=jsonpath={${name}}`);
        try {
            await lab.on("w3", `set -e\n${nodeScript("current")}\n${FORWARD_IPV6}\n${join} --node-name w3 ${IGNORED}`);
            await wait("create");
            await wait("jsonpath={.spec.podCIDR}");
            await lab.on("w3", cniScript(await field(".spec.podCIDRs[*]")));
            await wait("condition=Ready");
            assert.equal(await field(".status.nodeInfo.kubeletVersion"), `v${NEW}`);
        } finally {
            await lab.on("w3", "systemctl stop kubelet || true");
            await kubectlOk(lab, "delete", "node/w3", "--ignore-not-found");
        }
    });
});

describeUpgrade("single", "older", (lab, operatorOf) => {
    before(() => void (operator = operatorOf()));

    it("upgrade: needs --accept-downtime, and shares each drain with OS updates and the reboot", async () => {
        // The only worker's pods need another node.
        await kubectlOk(lab, "patch", "node/cp1.lab.test", "--patch", '{"spec":{"taints":[]}}');
        const updates = readFileSync(path.join(__dirname, "../cluster/updates.sh"), "utf8");
        await lab.on("w1", `rm -rf /srv/updates; apt-mark unhold kept\n${updates}`);
        await operator.discover();
        await refuses(NEW, /--accept-downtime/);
        const before = await bootIds(lab, ["w1"]);
        await operator.succeeds(
            ...upgradeTo(),
            "--packages",
            "all",
            "--accept-downtime",
            "--no-snapshot",
            "--no-probe",
        );
        await assertUpgraded(lab, operator.hosts);
        assert.equal(await lab.on("w1", "dpkg-query --show patched"), "patched\t2");
        assert.notDeepEqual(await bootIds(lab, ["w1"]), before);
    });
});

/** Each fault is on one host only, which is not the first to be upgraded. */
function refusals(lab: ClusterLab): void {
    it("refusal: a skipped minor version", () =>
        undisturbed(lab, () => refuses(`1.${Number(NEW.split(".")[1]) + 1}.0`, /minor version/)));

    it("refusal: a version that the repository lacks", () =>
        undisturbed(lab, () => refuses(NEW.replace(/\d+$/, "99"), /has no kubeadm 1\.\d+\.99; it has: 1/)));

    it("refusal: an unsigned repository", () => {
        const signature = `${repositoryOf("current")}/InRelease`;
        const plant = `rm -rf /var/cache/quorate-kubernetes; mv ${signature} /root/`;
        return withFault(lab, ["w2"], [plant, `mv /root/InRelease ${signature}`], () =>
            undisturbed(lab, () => refuses(NEW, /w2.* is not signed/)),
        );
    });

    it("refusal: a removed feature gate in kubelet's file, by the dry run", () => {
        const file = "/var/lib/kubelet/config.yaml";
        const plant = `cp -p ${file} /root/; echo 'featureGates: { ${GATE}: true }' >>${file}`;
        return withFault(lab, ["w2"], [plant, `mv /root/config.yaml ${file}`], () =>
            undisturbed(lab, () => refuses(NEW, new RegExp(`w2\\S* kubelet .* in ${file} \\(.*${GATE}`), "--dry-run")),
        );
    });

    it("refusal: a removed feature gate in kubeadm-config, by the dry run", () => {
        const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system";
        const edit = (script: string) =>
            `${kubectl} get configmap kubeadm-config -o yaml | sed '${script}' | ${kubectl} replace -f -`;
        const plant = edit(
            "/^    kind: ClusterConfiguration/a\\    featureGates: { ControlPlaneKubeletLocalMode: true }",
        );
        return withFault(lab, ["cp3"], [plant, edit("/ControlPlaneKubeletLocalMode/d")], () =>
            undisturbed(lab, () => refuses(NEW, /kubeadm-config \(.*ControlPlaneKubeletLocalMode/, "--dry-run")),
        );
    });

    it("refusal: a removed feature gate in a manifest, by the dry run", () => {
        const file = "/etc/kubernetes/manifests/kube-scheduler.yaml";
        // kubelet must not see the temporary file of `sed -i`.
        const edit = (
            script: string,
            runsWithGate: string,
        ) => `sed '${script}' ${file} >/root/edited; cat /root/edited >${file}
            for _ in {1..120}; do
                ${runsWithGate} pgrep -f '^kube-scheduler.*${GATE}' && curl -fks https://127.0.0.1:10259/healthz && exit
                sleep 1
            done; exit 1`;
        const plant = edit(`/^    - kube-scheduler$/a\\    - --feature-gates=${GATE}=true`, "");
        return withFault(lab, ["cp3"], [plant, edit(`/${GATE}/d`, "!")], () =>
            undisturbed(lab, () => refuses(NEW, new RegExp(`cp3.* in ${file} \\(.*${GATE}`), "--dry-run")),
        );
    });

    it("refusal: an image that cannot be pulled", () => {
        const plant = `${SAVE_IMAGE} && ${IMAGES} rm ${API_IMAGE} && echo '127.0.0.1 registry.k8s.io' >>/etc/hosts`;
        const repair = `${RESTORE_IMAGE} && sed -i /registry.k8s.io/d /etc/hosts`;
        return withFault(lab, ["cp3"], [plant, repair], () =>
            undisturbed(lab, () => refuses(NEW, new RegExp(`cp3.*${API_IMAGE}`))),
        );
    });
}

async function refuses(version: string, reason: RegExp, ...more: string[]): Promise<void> {
    const { status, stdout, stderr } = await operator.quorate(
        ...upgradeTo(version),
        "--no-snapshot",
        "--no-probe",
        ...more,
    );
    assert.equal(status, 4, stderr + stdout);
    assert.match((stdout + stderr).replace(/\s+/g, " "), reason);
}

/** Asserts that the work changes no file in /etc and no package, restarts no server, and evicts no pod. */
async function undisturbed(lab: ClusterLab, work: () => Promise<void>): Promise<void> {
    const state = async () => [
        await onEach(lab, NODES, "dpkg-query --show 'kube*'; pgrep -x 'kubelet|etcd|kube-apiserver'"),
        await kubectlOk(lab, "get", "pods", "--output=name"),
    ];
    const [etc, before] = [await etcOfHosts(lab), await state()];
    await work();
    assert.deepEqual(await state(), before);
    await assertEtcUnchanged(lab, etc);
    await nothingLeft(operator);
}

function hostsOfPhase(phase: string): string[] {
    return journal(operator).flatMap((entry) =>
        entry.kind === "phase" && entry.phase === phase && entry.state === "finished" ? [entry.host] : [],
    );
}

async function assertUpgraded(lab: ClusterLab, nodes: readonly string[]): Promise<void> {
    assert.deepEqual(
        hostsOfPhase("cordon").sort(),
        nodes.map((host) => `${host}.lab.test`),
    );
    const values = async (kind: string, field: string) => {
        const text = await kubectlOk(
            lab,
            "get",
            kind,
            "--namespace=kube-system",
            `--output=jsonpath={.items[*]${field}}`,
        );
        return [...new Set(text.split(" "))].sort();
    };
    assert.deepEqual(await values("nodes", ".status.nodeInfo.kubeletVersion"), [`v${NEW}`]);
    const isComponent = (image: string) => /\/(kube-|etcd:|coredns:)/.test(image);
    const defaults = await lab.on("cp1", `kubeadm config images list --kubernetes-version v${NEW}`);
    assert.deepEqual(
        (await values("pods", ".spec.containers[*].image")).filter(isComponent),
        defaults.split("\n").filter(isComponent).sort(),
    );
    for (const host of nodes) {
        assert.equal(await lab.on(host, "dpkg-query --show kubeadm kubectl kubelet | cut -f2 | uniq"), `${NEW}-2.1`);
        await lab.on(host, `grep -F ${repositoryOf("current")} ${KUBERNETES_SOURCE}`);
    }
    await nothingLeft(operator);
}
