import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { parse, stringify } from "yaml";
import { kubeadmReleases } from "../../../../../maintenance/adapters/kubeadm/kubeadmReleases";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { packagedRelease } from "../../../../../model/release";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";

const [OLD, NEW] = [packagedRelease("1.35.4", "3.6.6"), packagedRelease("1.36.3", "3.6.8")];
const CHANGE = { runId: "run-1", from: OLD, to: NEW, restarts: ["etcd", "control-plane"], etcdTag: "3.6.8-0" };
const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
const CONFIGURATION = stringify({
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kubernetesVersion: "v1.35.4",
    controlPlaneEndpoint: "10.89.0.10:6443",
});
const REPORTER = { report() {}, warn() {} };

/** kubeadm's manifests of a release, by component. Each release has its own `--default`. */
function manifests({ kubernetes, etcd }, edits: Record<string, string[]> = {}): Record<string, string> {
    const manifest = (name: string) => {
        const image = `registry.k8s.io/${name}:${name === "etcd" ? `${etcd}-0` : `v${kubernetes}`}`;
        const command = [name, ...(edits[name] ?? [`--default=${kubernetes}`])];
        return stringify({ spec: { containers: [{ name, image, command }] } });
    };
    return Object.fromEntries(COMPONENTS.map((name) => [name, manifest(name)]));
}

const fileLines = (files: Record<string, string>): string =>
    Object.entries(files)
        .map(([name, text]) => `file ${name}.yaml ${btoa(text)}\n`)
        .join("");

/** A node of the previous release. `changes` lists the scripts and the package operations that change it. */
function node({ live = manifests(OLD), more = "", progress = "", failure = undefined, without = [] } = {}) {
    const sample = kubeadmInventory();
    const inventory = { ...sample, hosts: sample.hosts.filter(({ name }) => !without.includes(name)) };
    const changes: string[] = [];
    const sent = new Map<string, { command: string; stdin: string }>();
    const output = (script: string, command: string, stdin: string): string => {
        if (script === "show-upgrade-progress") return progress;
        if (failure) throw failure;
        if (script === "show-kubeadm-node") return fileLines(live) + more;
        if (script === "render-manifests") return fileLines(manifests(stdin.includes(NEW.kubernetes) ? NEW : OLD));
        changes.push(script);
        sent.set(script, { command, stdin });
        return "";
    };
    const remote = new DetachedHost({
        async exec(_host, command, { stdin = "" } = {}) {
            return { code: 0, stdout: output(/^# quorate: (\S+)/.exec(command)[1], command, stdin), stderr: "" };
        },
    });
    const packages = {
        install: async (_host, version, name) => void changes.push(`install ${name} ${version}`),
        rollBack: async (_host, version) => void changes.push(`roll back packages to ${version}`),
    };
    const read = async () => ({ data: { ClusterConfiguration: CONFIGURATION } });
    const releases = kubeadmReleases({}, { remote, inventory, read, packages });
    const preparedInput = () => {
        const [configuration, ...lines] = sent.get("prepare-release").stdin.replace(/\n$/, "").split("\n");
        const files = lines
            .map((line) => line.split(" "))
            .map(([path, sum, text]) => ({ path, sum, text: atob(text) }));
        assert.match(sent.get("prepare-release").command, new RegExp(`^manifest_count=${files.length}$`, "m"));
        return { configuration: atob(configuration), files };
    };
    return { releases, live, changes, sent, preparedInput };
}

describe("the preparation of a kubeadm node", () => {
    it("sends each new manifest with its edits and the live file's checksum, then installs kubeadm", async () => {
        const edits = { "kube-apiserver": ["--default=1.35.4", "--audit-log-maxage=30"] };
        const { releases, live, changes, preparedInput } = node({ live: manifests(OLD, edits) });
        await releases.prepare("cp1", CHANGE, REPORTER);
        const { configuration, files } = preparedInput();
        assert.deepEqual(changes, ["prepare-release", "install kubeadm v1.36.3"]);
        assert.match(configuration, /imageTag: 3\.6\.8-0/);
        assert.match(configuration, /kubernetesVersion: v1\.36\.3/);
        assert.deepEqual(
            files.map(({ path, sum }) => [path, sum]),
            COMPONENTS.map((name) => [
                `/etc/kubernetes/manifests/${name}.yaml`,
                createHash("sha256").update(live[name]).digest("hex"),
            ]),
        );
        assert.deepEqual(parse(files[1].text).spec.containers[0], {
            name: "kube-apiserver",
            image: "registry.k8s.io/kube-apiserver:v1.36.3",
            command: ["kube-apiserver", "--default=1.36.3", "--audit-log-maxage=30"],
        });
    });

    for (const conflicting of [...COMPONENTS.map((name) => [name]), ["etcd", "kube-scheduler"]])
        it(`is refused, and changes nothing, for a conflicting edit of ${conflicting.join(" and ")}`, async () => {
            const edits = Object.fromEntries(conflicting.map((name) => [name, ["--default=edited"]]));
            const { releases, changes } = node({ live: manifests(OLD, edits) });
            const conflicts = conflicting.map((name) => `--default in \\S+/${name}\\.yaml was edited`).join(".*");
            await assert.rejects(releases.prepare("cp1", CHANGE, REPORTER), {
                name: "RefusedError",
                message: new RegExp(`^upgrade of cp1 refused: ${conflicts}`),
            });
            assert.deepEqual(changes, []);
        });

    it("is refused on a worker whose new kubelet would not start", async () => {
        const { releases, changes } = node({ more: "cgroup v1\n" });
        await assert.rejects(releases.prepare("w1", CHANGE, REPORTER), /refused: .*cgroup v1/);
        assert.deepEqual(changes, []);
    });

    it("leaves etcd's manifest alone unless the run restarts etcd", async () => {
        const { releases, preparedInput } = node();
        await releases.prepare("cp1", { ...CHANGE, restarts: ["control-plane"] }, REPORTER);
        assert.deepEqual(
            preparedInput().files.map(({ path }) => /([\w-]+)\.yaml$/.exec(path)[1]),
            COMPONENTS.slice(1),
        );
    });

    it("leaves a manifest alone that is upgraded already", async () => {
        const { releases, preparedInput } = node({
            live: { ...manifests(OLD), "kube-scheduler": manifests(NEW)["kube-scheduler"] },
        });
        await releases.prepare("cp1", CHANGE, REPORTER);
        assert.deepEqual(
            preparedInput().files.map(({ path }) => /([\w-]+)\.yaml$/.exec(path)[1]),
            COMPONENTS.slice(0, -1),
        );
    });

    it("connects a control plane's kubelet to its own API server instead of the endpoint", async () => {
        const { releases, sent } = node({ more: "server https://10.89.0.10:6443\n" });
        await releases.prepare("cp1", CHANGE, REPORTER);
        assert.match(sent.get("prepare-release").command, /^kubelet_server='?https:\/\/10\.89\.0\.21:6443'?$/m);
    });

    it("sends a worker neither manifests nor the cluster's configuration", async () => {
        const { releases, preparedInput } = node();
        await releases.prepare("w1", CHANGE, REPORTER);
        assert.deepEqual(preparedInput(), { configuration: "", files: [] });
    });

    it("prepares the files once, and again after a rollback", async () => {
        for (const [progress, expected] of [
            ["version v1.35.4\nprepared yes\n", []],
            ["version v1.35.4\n", ["prepare-release"]],
        ] as const) {
            const { releases, changes } = node({ progress });
            await releases.prepare("cp1", CHANGE, REPORTER);
            assert.deepEqual(changes, [...expected, "install kubeadm v1.36.3"]);
        }
    });

    it("does not report a lost lock as a refusal", async () => {
        const failure = new LockLostError("another run has taken it");
        await assert.rejects(node({ failure }).releases.prepare("cp1", CHANGE, REPORTER), (error) => error === failure);
    });
});

describe("the activation on a kubeadm node", () => {
    it("upgrades kubelet after the API server", async () => {
        const { releases, changes } = node();
        await releases.activate("cp1", CHANGE, REPORTER);
        assert.deepEqual(changes, ["activate-release", "install kubelet v1.36.3"]);
    });

    it("expects a running API server only on the only control plane", async () => {
        for (const without of [[], ["cp2", "cp3"]]) {
            const { releases, sent } = node({ without });
            await releases.activate("cp1", CHANGE, REPORTER);
            assert.match(sent.get("activate-release").command, new RegExp(`^is_serving=${without.length > 0}$`, "m"));
        }
    });
});

describe("the rollback on a kubeadm node", () => {
    it("downgrades kubelet before the API server, and restarts the given services", async () => {
        const { releases, changes, sent } = node({ progress: "version v1.35.4\n" });
        await releases.rollBack("cp1", "run-1", ["control-plane"], REPORTER);
        assert.deepEqual(changes, ["roll back packages to v1.35.4", "roll-back-release"]);
        assert.match(sent.get("roll-back-release").command, /^restarts=\(control-plane\)$/m);
    });

    it("keeps etcd's manifest only on request", async () => {
        for (const keepsEtcd of [false, true]) {
            const { releases, sent } = node({ progress: "version v1.35.4\n" });
            await releases.rollBack("cp1", "run-1", [], REPORTER, keepsEtcd);
            assert.match(sent.get("roll-back-release").command, new RegExp(`^keeps_etcd=${keepsEtcd}$`, "m"));
        }
    });

    it("does nothing on a node that the run has not changed", async () => {
        const { releases, changes } = node();
        await releases.rollBack("cp1", "run-1", [], REPORTER);
        assert.deepEqual(changes, []);
    });
});
