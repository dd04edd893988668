import assert from "node:assert/strict";
import { appendFileSync, readFileSync, rmSync, statSync, truncateSync } from "node:fs";
import { ensureBundle } from "../../../lab/artifacts/bundle";
import { releaseVersions } from "../../../lab/artifacts/labReleases";
import { architecture } from "../../../lab/artifacts/versions";
import { prepareLab } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import { findHost, labNetwork } from "../../../lab/topology";
import { KNOWN_DIGESTS } from "../../../steps/artifacts/catalogue";
import { succeeds } from "../cluster/hardened";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { assertEmptyPreview, assertNothingToUpgrade, releaseOf, upgrade } from "../cluster/upgraded";
import { type ClusterLab, orSkip, suiteCluster } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { nothingLeft, withoutFailedRequest } from "../existing/runs";
import { brokenApiServer, describeUpgrade, withFault } from "../existing/upgrades";
import { LOGIN, REGISTRY } from "../labRegistry";
import { applied } from "../preparedCluster";
import { countedInRun, RATE, ROUTE, underLoad } from "../probing";
import { ensureMirrorPrograms, MIRROR_URL, SiteMirror, VERSIONS } from "../siteMirror";

const HOSTS = ["cp1", "cp2", "cp3"];
/** Kubernetes 1.36 with the etcd of `newer`, because etcd's minor version needs an upgrade of its own. */
const START = "etcd-3.7";
const { kubernetes, etcd, containerd } = releaseVersions("newer");
/** The catalogue must lack all of them: its checksums are those of upstream's builds. */
const NEWER = { ...VERSIONS, kubernetes: `v${kubernetes}`, etcd, containerd };

describe("versions that the catalogue lacks, from a mirror", function () {
    this.timeout(30 * 60_000);
    before(async function () {
        await orSkip(this);
        // The lab's network namespace cannot download anything.
        await ensureMirrorPrograms();
        await prepareLab(new Progress(), START);
        await ensureBundle(new Progress(), "newer");
    });
    after(() => mirror.stop());
    const lab = suiteCluster("--profile", "compact", "--release", START);
    const mirror = new SiteMirror(lab);
    const quorate = (...words) =>
        succeeds(lab.program(`HOME=${mirror.registry.home}`, "node", "dist/maintenance/cli/main.js", ...words));
    const pulumi = (stack, ...words) => succeeds(lab.program("pulumi", ...words, "--stack", stack));
    const assertRelease = async (release) => {
        for (const host of HOSTS) assert.equal(await releaseOf(lab, host), release);
    };
    let unpinned;

    before(async () => {
        const { checksums, digests, ...source } = await mirror.start("newer", NEWER);
        // The lab's images of unchanged components, such as CoreDNS, are not those of the catalogue.
        const rebuilt = Object.entries(digests).filter(([reference]) => KNOWN_DIGESTS.has(reference));
        unpinned = { ...source, digests: Object.fromEntries(rebuilt) };
        const key = `quorate:registryPasswords["${REGISTRY}"]`;
        await pulumi(lab.stack, "config", "set", "--secret", "--path", key, LOGIN.password);
    });

    function useMirror(versions = {}) {
        const registries = [{ host: REGISTRY, ca: mirror.registry.ca, username: LOGIN.username }];
        lab.configure((cluster) => ({
            ...cluster,
            versions: { ...cluster.versions, ...versions },
            artifacts: unpinned,
            registries,
        }));
    }

    /** Kubernetes by its minor version, so that quorate has to find the release. */
    function pin() {
        useMirror();
        const choices = Object.entries({ ...NEWER, kubernetes: kubernetes.replace(/\.\d+$/, "") });
        return quorate("versions", "--stack", lab.stack, "--pin", ...choices.map((choice) => choice.join("=")));
    }

    it("init: a new stack has no warning about versions, or one that its own command removes", async () => {
        const stack = `${lab.stack}-new`;
        const hosts = ["--control-planes", HOSTS.map((host) => findHost(host).address).join()];
        const endpoint = ["--load-balancers", "control-planes", "--endpoint", labNetwork.virtualAddress];
        try {
            await quorate("init", "--stack", stack, "--name", "new", "--yes", ...hosts, ...endpoint);
            await succeeds(lab.program("pulumi", "stack", "init", "--no-select", stack));
            const setKey = 'pulumi config set --stack "$0" --secret quorate:sshPrivateKey <"$1/keys/id_ed25519"';
            await succeeds(lab.program("sh", "-c", setKey, stack, lab.state));
            const advice = /get (\S+) or newer with `quorate (versions [^`]* --pin (\w+))`/;
            const [, version, command, component] = advice.exec(await pulumi(stack, "preview")) ?? [];
            if (command !== undefined) {
                mirror.announce(component, version);
                console.log(await quorate(...command.split(" "), "--from", MIRROR_URL));
            }
            assert.doesNotMatch(await pulumi(stack, "preview"), /versions\.\w/);
        } finally {
            await lab.program("pulumi", "stack", "rm", "--yes", stack);
            rmSync(lab.stackFile(stack), { force: true });
        }
    });

    it("pin: one command writes every checksum and digest that the preview asks for", async () => {
        useMirror(NEWER);
        const refused = await lab.pulumi("preview");
        assert.match(refused.stdout + refused.stderr, new RegExp(`lacks checksums or digests for v${kubernetes}`));
        await pin();
        assert.ok(readFileSync(lab.stackFile(lab.stack), "utf8").includes(`kube-apiserver:v${kubernetes}`));
        await succeeds(lab.pulumi("preview"));
    });

    it("tamper: hosts refuse a download that has changed since it was pinned, and stage nothing", async () => {
        await pin();
        const file = mirror.fileOf(`https://dl.k8s.io/release/v${kubernetes}/bin/linux/${architecture}/kubelet`);
        const { size } = statSync(file);
        appendFileSync(file, "changed");
        const { status, stdout, stderr } = await lab.program(...lab.upWords).finally(() => truncateSync(file, size));
        assert.notEqual(status, 0);
        assert.match(stdout + stderr, /kubelet from \S+ has sha256 \w+, expected \w+; nothing was installed/);
        for (const host of HOSTS) await lab.on(host, "test ! -e /usr/local/lib/quorate/staged/release");
        await assertRelease(START);
    });

    it(`upgrade: Kubernetes ${kubernetes} and containerd ${containerd} are staged, and fail no request`, async () => {
        await pin();
        await applied(lab);
        await assertRelease(START);
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE.light));
        assert.equal(countedInRun(lab).failed, 0);
        await assertRelease("newer");
        const restarts = "--output=jsonpath={.items[*].status.containerStatuses[0].restartCount}";
        assert.equal(
            await kubectlOk(lab, "--namespace=kube-system", "get", "pods", "--selector=component=etcd", restarts),
            "0 0 0",
        );
        await healthy(lab);
        await assertNothingToUpgrade(lab);
        await assertEmptyPreview(lab);
    });

    it("create: a new cluster with these versions is healthy", async () => {
        await succeeds(lab.pulumi("destroy", "--yes", "--skip-preview"));
        await pin();
        lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, ingress: [] } }));
        await applied(lab);
        await assertRelease("newer");
        await healthy(lab);
        await assertEmptyPreview(lab);
    });
});

const UPGRADE = ["upgrade", "--kubernetes", `v${kubernetes}`, "--no-snapshot"];

describeUpgrade("kubeadm", "stock", (lab, operator) => {
    it(`stock: one command reaches Kubernetes ${kubernetes}, and fails no request`, async () => {
        await closeGaps(operator());
        await withoutFailedRequest(operator(), ...UPGRADE, ...ROUTE);
        assert.deepEqual(await tagsOf(lab), ["3.6.11-0", `v${kubernetes}`]);
        const kubelets = await kubectlOk(lab, "get", "nodes", "--output=jsonpath={..kubeletVersion}");
        assert.deepEqual([...new Set(kubelets.split(" "))], [`v${kubernetes}`]);
    });

    it(`stock: the same command then reaches etcd ${etcd}, and fails no request`, async () => {
        await pinEtcd(lab);
        await withoutFailedRequest(operator(), ...UPGRADE, ...ROUTE);
        assert.deepEqual(await tagsOf(lab), [`${etcd}-0`, `v${kubernetes}`]);
    });
});

describeUpgrade("single", "etcd-3.6.11", (lab, operator) => {
    it("single: an API server that crash-loops on a new etcd is rolled back, and the run resumes", async () => {
        const previous = releaseVersions("etcd-3.6.11").kubernetes;
        // The only worker's pods need another node.
        await kubectlOk(lab, "patch", "node/cp1.lab.test", "--patch", '{"spec":{"taints":[]}}');
        await pinEtcd(lab);
        await operator().discover();
        await withFault(lab, ["cp1"], brokenApiServer(kubernetes), async () => {
            const { status, stdout, stderr } = await operator().quorate(...UPGRADE, "--accept-downtime", "--no-probe");
            assert.equal(status, 1, stderr + stdout);
            assert.match(stderr, /cannot be rolled back once[^]*was rolled back, except for etcd .*crash-looping/);
        });
        assert.deepEqual(await tagsOf(lab), [`${etcd}-0`, `v${previous}`]);
        await nothingLeft(operator());
        await operator().succeeds("resume", "--no-probe");
        assert.deepEqual(await tagsOf(lab), [`${etcd}-0`, `v${kubernetes}`]);
    });
});

/** The lab builds a later patch release than kubeadm's default. */
async function pinEtcd(lab: ClusterLab): Promise<void> {
    const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system";
    const pin = `s/^      local:$/&\\n        imageTag: ${etcd}-0/`;
    await lab.on("cp1", `${kubectl} get configmap kubeadm-config -o yaml | sed '${pin}' | ${kubectl} replace -f -`);
}

/** The distinct image tags of the etcd members and the API servers. */
async function tagsOf(lab: ClusterLab): Promise<string[]> {
    const words = ["--selector=component in (etcd,kube-apiserver)", "--output=jsonpath={..spec.containers[0].image}"];
    const images = await kubectlOk(lab, "get", "pods", "--namespace=kube-system", ...words);
    return [...new Set(images.split(" ").map((image) => image.replace(/.*:/, "")))].sort();
}
