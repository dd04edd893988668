import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { renderContainerdConfig } from "../../../../steps/containerRuntime/containerdConfig";
import { renderClusterConfig } from "../../../../steps/controlPlane/kubeadmConfig";
import * as scripts from "../../../../steps/release/releaseScripts";
import { BashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS, reboot } from "../killedAtEachLine";
import {
    ACTIVE,
    configOf,
    filesOf,
    installStep,
    NEW,
    OLD,
    releaseFile,
    releaseOf,
    STAGED,
    stagedPath,
    withoutSync,
} from "./releaseHost";

const MANIFESTS = "/etc/kubernetes/manifests";
const KUBELET = "/usr/local/bin/kubelet";
const FAILS_TO_UNPIN = "registry.k8s.io/kube-proxy:v1.34.1";
const inventory = clusterInventory(configOf(NEW), "sha256:0a");
const cp1 = inventory.hosts.find(({ name }) => name === "cp1")!;
const change = { runId: "run-1", from: releaseOf(OLD), to: releaseOf(NEW), restarts: scripts.SERVICES };
const INSPECT = scripts.inspectScript(inventory, cp1, change.to);
const PREPARE = scripts.prepareScript(inventory, cp1, change);
const ACTIVATE = scripts.activateScript(inventory, cp1, change);
const ROLL_BACK = scripts.rollBackScript(change.runId, scripts.SERVICES);
const IMAGES = [
    ...["apiserver", "controller-manager", "scheduler", "proxy"].map((name) => `registry.k8s.io/kube-${name}:v1.36.3`),
    "registry.k8s.io/etcd:3.6.10-0",
    "registry.k8s.io/pause:3.10.2",
    "registry.k8s.io/coredns/coredns:v1.14.6",
    "ghcr.io/flannel-io/flannel:v0.28.4",
];

/** A control plane that runs OLD and has NEW staged. The new bundle also brings runc, which the host had from its distribution. */
function stagedControlPlane(): BashHost {
    const host = new BashHost();
    withoutSync(host);
    host.changes(installStep(host, OLD));
    const config = configOf(OLD);
    host.write("/etc/kubernetes/kubelet.conf", "");
    host.write("/etc/kubernetes/quorate/cluster.yaml", renderClusterConfig(config, config.hosts[2]!), 0o600);
    host.write("/etc/containerd/config.toml", renderContainerdConfig("registry.k8s.io/pause:3.10"));
    for (const pod of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
        host.write(`${MANIFESTS}/${pod}.yaml`, `    image: ${pod}:v1.35.8\n`, 0o600);
    host.write(`${MANIFESTS}/etcd.yaml`, "    - --initial-cluster-token=s3cret\n    image: etcd:3.6.9-0\n", 0o600);
    for (const file of ["config.yaml", "kubeadm-flags.env"]) host.write(`/var/lib/kubelet/${file}`, "1.35.8\n");
    host.changes(installStep(host, NEW, { files: { "bin/runc": "runc\n" } }));
    host.write("/images", `${IMAGES.join("\n")}\n`);
    host.fake(
        "ctr",
        `[ "$4" = ls ] || { [ "$5" != ${FAILS_TO_UNPIN} ]; exit; }
        case $6 in name==*) grep -xF "\${6#name==}" "${host.at("/images")}" || : ;; *) cat "${host.at("/images")}" ;; esac`,
    );
    host.fake("systemctl");
    // Without it, the scripts would find the test machine's processes.
    host.fake("pgrep", "exit 1");
    rmSync(host.at("/opt/bundle"), { recursive: true });
    return host;
}

describe("a staged release @slow", () => {
    let host: BashHost;
    let restore: () => void;
    const inUse = () => filesOf(host, /^\/(?!usr\/local\/bin|opt|etc|var\/lib\/(kubelet|quorate\/release))/);
    const run = (...texts: readonly string[]) =>
        texts
            .map((text) => {
                const { code, stdout, stderr } = host.run(text);
                assert.equal(code, 0, `${text.split("\n")[0]}: ${stderr}`);
                return stdout;
            })
            .join("");
    const inspectedLines = (word: string) => run(INSPECT).match(new RegExp(`(?<=^${word} ).*`, "gm")) ?? [];
    const callsOf = (pattern: RegExp) => host.calls().filter((call) => pattern.test(call));

    before(function () {
        if (process.platform !== "linux") this.skip();
        host = stagedControlPlane();
        restore = host.save();
    });
    afterEach(() => restore());
    after(() => host?.remove());

    it("is inspected without a change, and without a secret in the diff of the manifests", () => {
        host.write("/var/lib/quorate/proxy", "https_proxy=http://user:s3cret@proxy.example:3128\n");
        const before = filesOf(host, /^\/calls/);
        const output = run(INSPECT);
        assert.deepEqual(filesOf(host, /^\/calls/), before);
        assert.match(output, /^active kubernetes=1\.35\.8$[^]*^staged kubernetes=1\.36\.3$/m);
        assert.match(output, /^binary kubernetes 1\.36\.3\nbinary etcd 3\.6\.10\nbinary containerd 2\.3\.4$/m);
        assert.match(output, /^diff etcd\.yaml - +image: etcd:3\.6\.9-0$/m);
        assert.match(output, /^diff kube-apiserver\.yaml \+ +image: kube-apiserver:v1\.36\.3$/m);
        assert.doesNotMatch(output, /s3cret|^damaged|^missing/m);
    });

    const DAMAGES = {
        "a changed binary": () => host.write(stagedPath(host, KUBELET), "half", 0o755),
        "a missing binary": () => rmSync(host.at(stagedPath(host, KUBELET))),
        "an empty list of checksums": () => host.write(`${STAGED}/SHA256SUMS`, ""),
        "no list of checksums": () => rmSync(host.at(`${STAGED}/SHA256SUMS`)),
    };
    for (const [name, damage] of Object.entries(DAMAGES))
        it(`with ${name} is reported as damaged, and is not prepared`, () => {
            damage();
            const before = inUse();
            assert.ok(inspectedLines("damaged").some((file) => file === `${STAGED}/files${KUBELET}`));
            assert.match(host.run(PREPARE).stderr, /^damaged: /);
            assert.deepEqual(inUse(), before);
        });

    it("with a missing image is reported, and is not prepared", () => {
        host.write("/images", `${IMAGES.slice(1).join("\n")}\n`);
        assert.deepEqual([...inspectedLines("missing")], [IMAGES[0]]);
        assert.equal(host.run(PREPARE).stderr, `the image ${IMAGES[0]} is missing\n`);
    });

    it("is not activated unless this run has prepared it and it is still staged", () => {
        assert.equal(host.run(ACTIVATE).stderr, "this run has not prepared the host\n");
        run(PREPARE);
        const before = inUse();
        host.write(`${STAGED}/release`, releaseFile({ kubernetes: "v1.36.4" }));
        assert.equal(host.run(ACTIVATE).stderr, "the release of this run is not staged\n");
        run(scripts.rollBackScript("run-2", scripts.SERVICES));
        assert.deepEqual(inUse(), before, "another run has nothing to roll back");
        assert.deepEqual(callsOf(/^systemctl/), []);
    });

    it("is activated with a restart of containerd only, and rolled back to every byte and mode", () => {
        const before = inUse();
        host.fake("mv", 'exec /bin/mv "$@"');
        run(PREPARE, ACTIVATE);
        assert.equal(host.read(ACTIVE), releaseFile(NEW));
        for (const file of [KUBELET, "/var/lib/kubelet/kubeadm-flags.env", `${MANIFESTS}/kube-scheduler.yaml`])
            assert.match(host.read(file), /1\.36\.3/);
        assert.match(host.read("/etc/containerd/config.toml"), /pause:3\.10\.2/);
        assert.match(host.read("/etc/kubernetes/quorate/cluster.yaml"), /^kubernetesVersion: v1\.36\.3$/m);
        assert.equal(host.mode("/etc/kubernetes/quorate/cluster.yaml"), "0600");
        assert.match(
            host.read(`${MANIFESTS}/etcd.yaml`),
            /^ {4}- --initial-cluster=cp1=\S+,cp2=\S+,cp3=\S+\n {4}- --initial-cluster-state=existing\n.*3\.6\.10-0/,
        );
        assert.deepEqual(callsOf(/^systemctl (re)?start/), ["systemctl restart containerd"]);
        // A resumed run must not back up the new release.
        run(PREPARE, ROLL_BACK);
        assert.deepEqual(inUse(), before);
        assert.equal(host.calls().at(-1), "systemctl restart kubelet");
        const order = callsOf(
            /^mv .* \/(usr\/local\/bin\/kubelet|etc\/kubernetes\/manifests\/kube-apiserver\.yaml)$/,
        ).map((call) => call.split("/").at(-1));
        assert.deepEqual(
            order,
            ["kube-apiserver.yaml", "kubelet", "kubelet", "kube-apiserver.yaml"],
            "kubelet is never newer than its API server",
        );
    });

    it("has the new kubelet bypass the node-local load balancer, until it is verified or rolled back", () => {
        const local = { ...inventory, endpoint: { ...inventory.endpoint, localBalancerPort: 7443 } };
        const file = "/etc/kubernetes/kubelet.conf";
        const kubeconfig = (server) => `- cluster:\n    server: https://${server}\n    tls-server-name: kubernetes\n`;
        host.write(file, kubeconfig("127.0.0.1:7443"), 0o600);
        host.fake("curl");
        const before = inUse();
        run(PREPARE, scripts.activateScript(local, cp1, change));
        assert.equal(host.read(file), kubeconfig(`${cp1.address}:6443`));
        run(ROLL_BACK);
        assert.deepEqual(inUse(), before);
        run(PREPARE, scripts.activateScript(local, cp1, change), scripts.useLocalBalancerScript(local));
        assert.deepEqual([host.read(file), host.mode(file)], [kubeconfig("127.0.0.1:7443"), "0600"]);
        assert.match(host.calls().slice(-3).join("\n"), /:7443 .*readyz\nsystemctl restart kubelet\n.*healthz$/);
    });

    it("is backed up again when a run that was rolled back is resumed", () => {
        run(PREPARE, ACTIVATE, ROLL_BACK, scripts.rollBackScript(change.runId, []));
        host.write(`${MANIFESTS}/kube-apiserver.yaml`, "changed by pulumi up\n", 0o600);
        const before = inUse();
        run(PREPARE, ACTIVATE, ROLL_BACK);
        assert.deepEqual(inUse(), before);
    });

    it("is rolled back when a crash-looping server exits just after it was listed", () => {
        const before = inUse();
        run(PREPARE, ACTIVATE);
        host.fake("pgrep", "echo 4242");
        host.fake("ps", "exit 1");
        host.fake("kill");
        run(ROLL_BACK);
        assert.deepEqual(inUse(), before);
    });

    it("is rolled back after an activation that outlives the process that started it", () => {
        const before = inUse();
        run(PREPARE);
        const entered = host.at("/run/entered");
        host.fake("systemctl", `[ -e ${entered} ] || { touch ${entered}; sleep 1; }`);
        run(`(${ACTIVATE}) &\nuntil [ -e /run/entered ]; do sleep 0.01; done\n(${ROLL_BACK})\nwait`);
        assert.deepEqual(inUse(), before);
    });

    it("keeps the logs of static pods in a rollback, because kubelet deletes them", () => {
        host.write("/var/log/pods/kube-system_kube-apiserver-cp1_0a/kube-apiserver/3.log", "unknown flag\n");
        run(PREPARE, ACTIVATE, ROLL_BACK);
        const kept = "/var/log/quorate/rolled-back/kube-system_kube-apiserver-cp1_0a/kube-apiserver/3.log";
        assert.equal(host.read(kept), "unknown flag\n");
    });

    it("unpins the images of older releases, and no others; a failure does not stop the activation", () => {
        const older = [FAILS_TO_UNPIN, "registry.k8s.io/pause:3.1"];
        const kept = [
            "registry.k8s.io/kube-proxy:v1.35.8",
            "registry.example/app:1",
            "registry.k8s.io/pause@sha256:0a",
        ];
        host.write("/images", `${[...IMAGES, ...older, ...kept].join("\n")}\n`);
        run(PREPARE, ACTIVATE);
        assert.deepEqual(
            callsOf(/ label /),
            older.map((image) => `ctr -n k8s.io images label ${image} io.cri-containerd.pinned=`),
        );
    });

    it("is rolled back to every byte when preparing, activating or rolling back is killed at any line @simulation", () => {
        const before = inUse();
        // These manifests have no baseline, so they are saved, under the time of day.
        const ignore = /^\/var\/lib\/quorate\/edits/;
        host.fake("date", `[ "$1" != -u ] || exec echo TIME; exec /bin/date "$@"`);
        assertSameStateAfterKills(host, PREPARE, { between: reboot, ignore });
        const between = () => {
            reboot(host);
            run(ROLL_BACK);
            assert.deepEqual(inUse(), before);
            run(PREPARE);
        };
        assertSameStateAfterKills(host, ACTIVATE, { between, ignore });
        assertSameStateAfterKills(host, ROLL_BACK, { between: reboot, ignore });
        assert.deepEqual(inUse(), before);
    }).timeout(KILL_TIMEOUT_MS);
});
