import assert from "node:assert/strict";
import path from "node:path";
import { parse, stringify } from "yaml";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { ensureImageArchive } from "../../lab/artifacts/imageArchive";
import { imageRecipes } from "../../lab/artifacts/imageCatalogue";
import { ensureProgramLayer } from "../../lab/artifacts/imageLayers";
import { releaseVersions } from "../../lab/artifacts/labReleases";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { KUBELET_CONFIG, manifestPath } from "../../maintenance/adapters/kubeadm/edits";
import { openKubeadmControl } from "../../maintenance/adapters/kubeadm/kubeadmControl";
import { checkSettings } from "../../maintenance/adapters/kubeadm/settingsCheck";
import { clusterFileInventory, parseClusterFile } from "../../model/clusterFile";
import { unpackedKubeadm, unpackedKubelet } from "../../steps/packages/kubernetesScripts";
import { CLUSTER_FILE } from "../fakes/existingCluster";
import { ADDRESS, KubeadmHost } from "../lab/existing/kubeadmHost";
import { missingForLab } from "../runner/steps";

const [FROM, TO] = [releaseVersions("older").kubernetes, releaseVersions("current").kubernetes];
const TARGET = { kubernetes: TO, etcdTag: `${releaseVersions("current").etcd}-0` };
const [CP, WORKER] = ["cp1.example.org", "w1.example.org"];
const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
const [ETCD, API, MANAGER, SCHEDULER] = COMPONENTS.map(manifestPath);
const CONFIG_MAP = "the ConfigMap kube-system/kubeadm-config";
/** Kubernetes 1.35 has this feature gate, and 1.36 does not. */
const GATE = "MemoryManager";

const API_VERSION = "kubeadm.k8s.io/v1beta4";
const CLUSTER = {
    apiVersion: API_VERSION,
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${FROM}`,
    encryptionAlgorithm: "ECDSA-P256",
    etcd: { local: { imageTag: "3.6.6-0" } },
};
const INIT = {
    apiVersion: API_VERSION,
    kind: "InitConfiguration",
    localAPIEndpoint: { advertiseAddress: ADDRESS },
    nodeRegistration: { name: CP, criSocket: "unix:///run/cri.sock" },
};
const KUBELET = { apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", failCgroupV1: false };

const addFlags = (manifest: string, ...flags: string[]) =>
    flags
        .map((flag) => `sed -i '/^    - ${path.basename(manifest, ".yaml")}$/a\\    - ${flag}' ${manifest}`)
        .join("\n");
const startRuntime = (name: string, settings = "") => `printf '%s\\n' 'version = 2' '${settings}' >~/${name}.toml
    containerd --config ~/${name}.toml --address /run/${name}.sock --root /var/${name} --state /run/${name} >~/${name}.log 2>&1 </dev/null &
    retry 120 0.5 grep -q 'successfully booted' ~/${name}.log`;

describe("the trial run of a new kubelet", () => {
    let host: KubeadmHost, binaries: string;
    const kubelet = unpackedKubelet(`v${TO}`);
    const check = () => {
        const run = async (script: string) => (await host.exec(undefined, script)).stdout;
        return checkSettings({ run, manifests: async () => [] }, TARGET);
    };

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(30 * 60_000);
        const artifact = clusterArtifacts.find(({ name }) => name === "kubernetes");
        binaries = await ensureArtifact(artifact, new Progress());
    });
    beforeEach(async () => {
        host = await KubeadmHost.start([binaries]);
        await host.install(binaries, "kubelet", kubelet);
        await host.sh("mkdir -p /var/lib/kubelet; touch /var/lib/kubelet/kubeadm-flags.env");
    });
    afterEach(() => host?.close());

    for (const [title, edit, why] of [
        [
            "starts it through another program",
            "s|/usr/bin/kubelet|/usr/bin/nice|g; s|=/usr/bin/nice \\$|=/usr/bin/nice -n 5 /usr/bin/kubelet $|",
            /another program/,
        ],
        // systemd shows the quoted argument without its quotes.
        ["has an argument with a space", "s|EXTRA_ARGS ;|EXTRA_ARGS --provider-id=rack 7 ;|", /has a space/],
    ])
        it(`only warns if the unit ${title}`, async () => {
            await host.sh(`sed -i '${edit}' ~/kubelet.service`);
            const { problems, warnings } = await check();
            assert.deepEqual(problems, []);
            assert.match(warnings.join(), why);
        });

    it("does not keep a volume mounted that the node unmounts during the trial", async () => {
        await host.sh(`mount --make-rshared /; mkdir /var/volume; mount -t tmpfs none /var/volume; mkfifo /var/started /var/unmounted
            rm ${kubelet}; printf '#!/bin/sh\\necho >/var/started; cat /var/unmounted; cat /proc/mounts >/var/seen' >${kubelet}; chmod +x ${kubelet}`);
        await Promise.all([check(), host.sh("cat /var/started; umount /var/volume; echo >/var/unmounted")]);
        assert.doesNotMatch(await host.sh("cat /var/seen"), /var.volume/);
        assert.equal(await host.sh("grep -c ' /etc/kubernetes ' /proc/mounts"), "1\n");
    });
});

describe("the settings of a kubeadm node, as the new version's binaries see them", function () {
    this.timeout(3 * 60_000);
    let host: KubeadmHost, kubeadm, cluster;
    const check = (node: string) => kubeadm.checkSettings(node, TARGET);
    const problemsOf = async (node: string): Promise<string[]> => {
        const { problems, warnings } = await check(node);
        assert.deepEqual(warnings, []);
        return problems;
    };
    const assertProblems = (found: string[], ...expected: RegExp[]) => {
        assert.equal(found.length, expected.length, found.join("\n"));
        expected.forEach((pattern, index) => assert.match(found[index], pattern));
    };

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(30 * 60_000);
        await ensurePrograms(["runc"], new Progress());
        const built = (wanted) =>
            ensureArtifact(
                clusterArtifacts.find(({ name }) => name === wanted),
                new Progress(),
            );
        const [kubernetes, etcd, containerd] = [
            await built("kubernetes"),
            await built("etcd"),
            await built("containerd"),
        ];
        const images = [];
        for (const recipe of imageRecipes.filter(({ name }) => COMPONENTS.includes(name))) {
            const binary = path.join(recipe.name === "etcd" ? etcd : kubernetes, recipe.name);
            const layer = await ensureProgramLayer(recipe.name, { [`/usr/local/bin/${recipe.name}`]: binary });
            images.push(path.dirname(await ensureImageArchive(recipe, [layer])));
        }
        host = await KubeadmHost.start([kubernetes, containerd, ...images]);
        for (const name of ["containerd", "containerd-shim-runc-v2", "ctr"]) await host.install(containerd, name);
        await host.install(kubernetes, "kubeadm");
        await host.install(kubernetes, "kubeadm", unpackedKubeadm(`v${TO}`));
        await host.install(kubernetes, "kubelet", unpackedKubelet(`v${TO}`));
        await host.sh(
            `cat >~/init.yaml
            for phase in 'certs all' 'kubeconfig all' 'etcd local' 'control-plane all' kubelet-start; do
                kubeadm init phase $phase --config ~/init.yaml
            done
            ${startRuntime("cri")}
            for image in ~/programs/*/image.tar; do ctr --address /run/cri.sock -n k8s.io images import $image; done
            touch /etc/default/kubelet; tar -cf ~/files.tar /etc/kubernetes /etc/default/kubelet /var/lib/kubelet`,
            [INIT, CLUSTER, KUBELET].map((each) => stringify(each)).join("---\n"),
        );
        const inventory = clusterFileInventory(parseClusterFile(parse(CLUSTER_FILE), "test"), "test");
        const read = async () => ({ data: { ClusterConfiguration: stringify(cluster) } });
        kubeadm = openKubeadmControl(host, inventory, read);
    });
    beforeEach(async () => {
        cluster = CLUSTER;
        await host.sh("tar -xf ~/files.tar -C /");
    });
    after(() => host?.close());

    it("accepts kubeadm's own settings and harmless edits, and leaves no trace", async () => {
        await host.sh(`${addFlags(API, "--enable-admission-plugins=AlwaysPullImages", "--audit-log-path=/var/log/a/b", "--logging-format=json", "--v=4")}
            echo 'KUBELET_EXTRA_ARGS=--lock-file=/var/lib/kubelet/lock --exit-on-lock-contention' >/etc/default/kubelet`);
        const state = () =>
            host.sh(`find /etc/kubernetes /var/lib/kubelet /run -maxdepth 2 -type f -exec sha256sum {} + | sort
                ctr --address /run/cri.sock -n k8s.io containers list`);
        const before = await state();
        assert.deepEqual(await problemsOf(CP), []);
        assert.equal(await state(), before);
    });

    for (const [title, edit, expected] of [
        [
            "a feature gate in kubelet's file, and no file that has it in a comment",
            `printf '%s\\n' 'featureGates: { ${GATE}: true }' >>${KUBELET_CONFIG}; echo '# ${GATE}' >/etc/default/kubelet`,
            new RegExp(`^kubelet ${TO} rejects a setting in ${KUBELET_CONFIG} \\(.*feature gate: ${GATE}\\)`),
        ],
        [
            "an invalid field, and quotes no other",
            `printf '%s\\n' 'maxPods: -1' 'staticPodURLHeader: { Token: [hunter2] }' >>${KUBELET_CONFIG}`,
            /^(?!.*hunter2).* in \S+config.yaml \(.*maxPods/,
        ],
        [
            "a flag in an environment file",
            "echo 'KUBELET_EXTRA_ARGS=--v=2 --network-plugin=cni' >/etc/default/kubelet",
            / in \/etc\/default\/kubelet \(.*unknown flag: --network-plugin\)/,
        ],
        [
            "a field in a drop-in file, with JSON logs",
            `mkdir -p /var/k; printf '%s\\n' 'apiVersion: ${KUBELET.apiVersion}' 'kind: ${KUBELET.kind}' 'oomScoreAdj: 5000' >/var/k/1.conf
            echo 'KUBELET_EXTRA_ARGS="--config-dir /var/k --logging-format=json"' >/etc/default/kubelet`,
            / in \/var\/k\/1.conf \(failed to validate .*oomScoreAdj/,
        ],
        [
            "a container runtime that lacks a call of kubelet",
            `${startRuntime("old", 'disabled_plugins = ["io.containerd.grpc.v1.cri"]')}
            sed -i s/cri.sock/old.sock/ ${KUBELET_CONFIG}`,
            new RegExp(
                `^kubelet ${TO} would not start \\(.*Unimplemented.*\\): upgrade or repair the container runtime`,
            ),
        ],
    ])
        it(`names ${title}`, async () => {
            await host.sh(edit);
            assertProblems(await problemsOf(WORKER), expected);
        });

    it("names a feature gate or a flag that is only in a live manifest", async () => {
        await host.sh(
            [
                addFlags(ETCD, "--enable-v2=true"),
                addFlags(API, `--feature-gates=${GATE}=true`),
                addFlags(MANAGER, "--pod-eviction-timeout=1m"),
                addFlags(SCHEDULER, "--port=0"),
            ].join("\n"),
        );
        assertProblems(
            await problemsOf(CP),
            new RegExp(`etcd:${TARGET.etcdTag} rejects a setting in ${ETCD} \\(.*not defined: -enable-v2\\)`),
            new RegExp(`kube-apiserver:v${TO} rejects a setting in ${API} \\(unrecognized feature gate: ${GATE}\\)`),
            new RegExp(` in ${MANAGER} \\(unknown flag: --pod-eviction-timeout\\)`),
            new RegExp(` in ${SCHEDULER} \\(unknown flag: --port\\)`),
        );
    });

    it("names a removed value of a flag, and kubeadm-config if that has it", async () => {
        const extra = (name, value) => ({ extraArgs: [{ name, value }] });
        cluster = {
            ...CLUSTER,
            apiServer: extra("enable-admission-plugins", "PodSecurityPolicy"),
            scheduler: extra("feature-gates", `${GATE}=true`),
        };
        await host.sh(`sed -i 's/plugins=NodeRestriction/plugins=PodSecurityPolicy/' ${API}
            sed -i 's/--controllers=.*/&,service-lb/' ${MANAGER}`);
        assertProblems(
            await problemsOf(CP),
            new RegExp(` in ${API} and ${CONFIG_MAP} \\([^,]* "PodSecurityPolicy" is unknown\\)`),
            new RegExp(` in ${MANAGER} \\("service-lb" is not in the list of known controllers\\)`),
            new RegExp(`kube-scheduler:v${TO} rejects a setting in ${CONFIG_MAP} \\(.*${GATE}\\)`),
        );
    });

    it("names a feature gate of kubeadm itself", async () => {
        cluster = { ...CLUSTER, featureGates: { ControlPlaneKubeletLocalMode: true } };
        await assert.rejects(kubeadm.imageTags(CP, TO), {
            name: "RefusedError",
            message: new RegExp(`kubeadm ${TO} rejects a setting in ${CONFIG_MAP} \\(.*ControlPlaneKubeletLocalMode`),
        });
    });

    it("warns of what it cannot check, and refuses nothing", async () => {
        await host.sh(`sed -i 's|image: registry.k8s.io|image: mirror.example.org|' ${MANAGER}
            ${addFlags(SCHEDULER, "--secure-port=$(PORT)")}`);
        const { problems, warnings } = await check(CP);
        assert.deepEqual(problems, []);
        assertProblems(warnings, /manager\S+ could not be checked \(ctr: .*not found/, /scheduler.* has variables/);
    });
});
