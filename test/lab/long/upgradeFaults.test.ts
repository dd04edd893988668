import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { deprecatedApisCommand } from "../../../steps/release/releaseScripts";
import { TYPESCRIPT } from "../../runner/typescript";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { addHosts } from "../cluster/inventory";
import { journal, newestRun } from "../cluster/runFolders";
import { assertNoLeftovers, captureState, assertUnchanged } from "../cluster/traces";
import { assertNothingToUpgrade, olderCluster, releaseOf, stage } from "../cluster/upgraded";
import { ClusterLab, orSkip } from "../clusterLab";
import { applied, startHosts } from "../preparedCluster";
import { countedInRun, countedText, RATE, underLoad, ROUTE } from "../probing";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const OWN_PATCH = "/etc/kubernetes/patches/kube-apiserver9+json.json";
const QUIET = ["--no-snapshot", "--no-probe"];

const version = (name, isStored) => ({
    name,
    served: true,
    storage: isStored,
    deprecated: !isStored,
    schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
});
const WIDGETS = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.org" },
    spec: {
        group: "example.org",
        scope: "Cluster",
        names: { kind: "Widget", plural: "widgets" },
        versions: [version("v1", true), version("v1beta1", false)],
    },
};
const WEBHOOK = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "orphan" },
    webhooks: [
        {
            name: "orphan.example.org",
            admissionReviewVersions: ["v1"],
            sideEffects: "None",
            clientConfig: { service: { namespace: "default", name: "gone" } },
            rules: [{ apiGroups: ["batch"], apiVersions: ["v1"], operations: ["CREATE"], resources: ["jobs"] }],
        },
    ],
};

/** The tests share one cluster and run in this order. */
describe("an upgrade with faults", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();
    const create = (object) => lab.on("cp1", `${KUBECTL} create -f - <<'END'\n${JSON.stringify(object)}\nEND`);
    const releases = (...hosts) => Promise.all(hosts.map((host) => releaseOf(lab, host)));

    before(async function () {
        await orSkip(this);
        await olderCluster(lab);
        await stage(lab, "current");
    });
    after(async () => lab.stop());

    it("is refused with all findings together, before anything stops", async () => {
        const before = await captureState(lab);
        await lab.on("w2", "echo >>/usr/local/lib/quorate/staged/files/usr/local/bin/kubelet");
        await lab.on("w3", "ctr -n k8s.io images rm registry.k8s.io/kube-proxy:v1.36.3");
        await create(WEBHOOK);
        const { status, stderr } = await lab.quorate("upgrade", "--no-probe");
        console.log(stderr);
        assert.equal(status, 4);
        for (const finding of [
            /kubelet on w2 is damaged/,
            /w3 lacks the image/,
            /orphan\.example\.org/,
            /--no-snapshot/,
        ])
            assert.match(stderr, finding);
        await assertUnchanged(lab, before);

        await lab.on("cp1", `${KUBECTL} delete validatingwebhookconfiguration orphan`);
        const advised = [...stderr.matchAll(/--replace '([^']+)'/g)].flatMap(([, urn]) => ["--replace", urn]);
        const repair = await lab.pulumi("up", "--yes", "--skip-preview", ...advised);
        assert.equal(repair.status, 0, repair.stderr + repair.stdout);
        const plan = await lab.quorate("upgrade", "--dry-run", "--no-snapshot");
        console.log(plan.stdout);
        assert.equal(plan.status, 0, plan.stderr);
    });

    it("is refused when it skips a minor version", async () => {
        const file = path.join(lab.state, "outputs.json");
        const outputs = readFileSync(file, "utf8");
        writeFileSync(file, outputs.replaceAll("1.36.3", "1.37.1"));
        const { status, stderr } = await lab.quorate("upgrade", ...QUIET);
        writeFileSync(file, outputs);
        assert.equal(status, 4);
        assert.match(stderr, /Kubernetes 1\.37\.1 skips a minor version/);
    });

    it("finds the objects and clients of a removed API", async () => {
        await create(WIDGETS);
        await lab.on("cp1", `${KUBECTL} wait --for condition=Established crd/widgets.example.org`);
        await create({ apiVersion: "example.org/v1beta1", kind: "Widget", metadata: { name: "legacy" }, size: 1 });
        const metrics = await Promise.all(
            ["cp1", "cp2", "cp3"].map((host) => lab.on(host, deprecatedApisCommand(findHost(host)))),
        );
        const { stdout, stderr } = await lab.program("node", ...TYPESCRIPT, "test/lab/removedApiDriver.ts", ...metrics);
        assert.match(stdout, /legacy/, stderr);
        assert.match(stdout, /k8s\.io\/deprecated/, stderr);
    });

    it("rolls back an API server that crash-loops within 2 minutes, and fails no request", async () => {
        // Only the manifest that the upgrade renders gets the flag.
        const patch = [{ op: "add", path: "/spec/containers/0/command/-", value: "--no-such-flag" }];
        await lab.on("cp1", `echo '${JSON.stringify(patch)}' >${OWN_PATCH}`);
        const { status, stderr } = await lab.quorate(
            "upgrade",
            "cp1",
            "--no-snapshot",
            ...ROUTE,
            ...underLoad(RATE.full),
        );
        await lab.on("cp1", `rm ${OWN_PATCH}`);
        assert.equal(status, 1, stderr);
        assert.match(stderr, /cp1 was rolled back: kube-apiserver is crash-looping/);
        const timeOf = (state) =>
            Date.parse(journal(lab).find((entry) => entry.kind === "host" && entry.state === state)!.time);
        const seconds = (timeOf("put-back") - timeOf("back")) / 1000;
        console.log(`      back in service after ${seconds.toFixed(0)} s; ${countedText(lab)}`);
        assert.ok(seconds < 120);
        assert.equal(countedInRun(lab).failed, 0);
        assert.equal(await releaseOf(lab, "cp1"), "older");
        await assertNoLeftovers(lab);
    });

    /** Runs a command, and kills it when a phase of that host has reached that state. */
    async function killedAt(point: string, ...args: string[]): Promise<void> {
        const [directory, known] = [newestRun(lab), journal(lab).length];
        const run = new BackgroundProcess(lab.startQuorate(...args));
        try {
            await until({
                what: point,
                deadlineMs: 10 * 60_000,
                intervalMs: 20,
                observe: () => {
                    assert.equal(run.child.exitCode, null, run.output);
                    return journal(lab).slice(newestRun(lab) === directory ? known : 0);
                },
                satisfied: (entries) =>
                    entries.some((entry) => `${entry.host} ${entry.phase} ${entry.state}` === point),
                describe: () => run.output.slice(-2000),
            });
        } finally {
            run.signal("SIGKILL");
            await run.ended;
        }
    }

    for (const [point, release] of [
        ["cp1 prepare-release finished", "older"],
        ["cp1 activate-release started", "older"],
        ["cp1 restart finished", "current"],
    ]) {
        it(`leaves the host entirely ${release} when aborted after ${point}`, async () => {
            await killedAt(point, "upgrade", "cp1", ...ROUTE, ...QUIET);
            const { status, stderr } = await lab.quorate("abort", "--no-probe");
            assert.equal(status, 0, stderr);
            assert.equal(await releaseOf(lab, "cp1"), release);
            await assertNoLeftovers(lab);
        });
    }

    it("halfway, downgrades nothing for a changed API server setting, and refuses a new host", async () => {
        lab.configure((cluster) => ({ ...cluster, apiServer: { auditLogMaxFiles: 7 } }));
        await applied(lab);
        assert.deepEqual(await releases("cp1", "cp2", "cp3"), ["current", "older", "older"]);
        for (const host of ["cp1", "cp2"])
            assert.match(await lab.on(host, "pgrep -af '^kube-apiserver '"), /maxbackup=7/);
        assert.match(
            await lab.on("cp1", `${KUBECTL} -n kube-system get cm kubeadm-config -o yaml`),
            /kubernetesVersion: v1\.35/,
        );

        await startHosts(lab, { w4: "" });
        addHosts(lab, ["w4"]);
        const { status, stdout, stderr } = await lab.pulumi("up", "--yes", "--skip-preview");
        assert.notEqual(status, 0);
        assert.match(stderr + stdout, /w4: the cluster runs .*kubernetes=1\.35\.4.*run quorate upgrade/);
    });

    it("finishes with one version everywhere when it is killed at seven more points and resumed", async () => {
        await killedAt("cp2 stop-api-server started", "upgrade", "cp2", ...ROUTE, ...QUIET);
        await killedAt("cp2 activate-release started", "resume", "--no-probe");
        await killedAt("cp2 restart started", "resume", "--no-probe");
        assert.equal((await lab.quorate("resume", "--no-probe")).status, 0);
        await killedAt("cp3 verify-release started", "upgrade", ...ROUTE, ...QUIET);
        for (const point of [
            "@cluster roll-out-kube-proxy started",
            "w1 activate-release finished",
            "w2 restart started",
        ])
            await killedAt(point, "resume", "--no-probe");
        const { status, stderr } = await lab.quorate("resume", "--no-probe");
        assert.equal(status, 0, stderr);
        assert.deepEqual([...new Set(await releases("cp1", "cp2", "cp3", "w1", "w2", "w3"))], ["current"]);
        await assertNoLeftovers(lab);
    });

    it("stops a kube-proxy that runs but programs nothing at the first node, and restores that node", async () => {
        const system = (args) => lab.on("cp1", `${KUBECTL} -n kube-system ${args}`);
        const OLDER = "registry.k8s.io/kube-proxy:v1.35.4";
        const pods = async () =>
            (
                await system(
                    "get pods -l k8s-app=kube-proxy --no-headers -o custom-columns=:.metadata.uid,:.spec.nodeName",
                )
            )
                .split("\n")
                .filter((line) => !line.includes("cp1"));
        await system(`set image daemonset/kube-proxy kube-proxy=${OLDER}`);
        await system("rollout status daemonset/kube-proxy --timeout=2m");
        const others = await pods();
        const find = "pgrep -f '^/usr/local/bin/kube-proxy '";
        const previous = (await lab.on("cp1", find)).trim();
        const run = lab.quorate("upgrade", ...QUIET, "--ready-timeout", "25s");
        // The rules of the previous process stay, so the connectivity check alone would pass.
        const successor = await until({
            what: "the new kube-proxy on cp1",
            deadlineMs: 120_000,
            intervalMs: 200,
            observe: async () => (await lab.on("cp1", `${find} || true`)).trim(),
            satisfied: (pid) => /^\d+$/.test(pid) && pid !== previous,
            describe: (pid) => pid,
        });
        await lab.on("cp1", `kill -STOP ${successor}`);
        const { status, stderr } = await run;
        assert.equal(status, 1, stderr);
        assert.match(stderr, /kube-proxy was rolled back: .*does not forward a new Service/);
        assert.deepEqual(await pods(), others);
        assert.doesNotMatch(await system("get daemonset,pods -l k8s-app=kube-proxy -o yaml"), /kube-proxy:v1\.36/);
        await system("rollout status daemonset/kube-proxy --timeout=1m");
        const again = await lab.quorate("upgrade", ...QUIET);
        assert.equal(again.status, 0, again.stderr);
        assert.doesNotMatch(await system("get services"), /quorate-canary/);
        await assertNoLeftovers(lab);
    });

    it("lets the refused host join afterwards", async () => {
        await applied(lab);
        assert.equal(await releaseOf(lab, "w4"), "current");
        await assertNothingToUpgrade(lab);
    });
});
