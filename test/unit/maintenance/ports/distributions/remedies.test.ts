import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { etcdAlarms } from "../../../../../maintenance/checks/etcdMembers";
import { etcdDatabase } from "../../../../../maintenance/checks/etcdDatabase";
import { healthChecks } from "../../../../../maintenance/checks/healthChecks";
import { evaluate } from "../../../../../maintenance/checks/evaluate";
import { run } from "../../../../../maintenance/cli/main";
import { remediesFor } from "../../../../../maintenance/ports/distributions/distribution";
import { querySucceeded } from "../../../../../maintenance/checks/facts/queryResult";
import { LIMITS } from "../../../../../model/installers";
import { CLUSTER_FILE } from "../../../../fakes/existingCluster";
import { fakeIo } from "../../../../fakes/fakeIo";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { healthyFacts } from "../../../../fakes/sampleFacts";
import { read, root } from "../../../docs/manualText";

const inventory = kubeadmInventory();

describe("users' text on an existing cluster", () => {
    const TEXT = "pulumi up failed for stack dns";
    let directory: string;
    before(() => (directory = mkdtempSync(join(tmpdir(), "quorate-remedies-"))));
    after(() => rmSync(directory, { recursive: true, force: true }));

    it("is printed unchanged", async () => {
        const file = join(directory, "cluster.yaml");
        writeFileSync(file, CLUSTER_FILE);
        const { io, printed } = fakeIo({ environment: { HOME: directory } });
        await run(["export", join(directory, "out"), "--cluster", file, "--kubeconfig", join(directory, TEXT)], io);
        assert.ok(printed().err.includes(TEXT), printed().err);
    });

    it("is unchanged in a finding", () => {
        const health = [{ check: { name: "stacks" }, object: "Stack dns", failure: `reports: ${TEXT}` }];
        const [{ found }] = evaluate([healthChecks], { inventory, health, goingDown: [] });
        assert.equal(found, `Stack dns reports: ${TEXT}`);
    });
});

/** Code that no existing cluster reaches, or that names such a command without advising it. */
const MANAGED_ONLY = [
    /^actions\/(accept|drill|leave|reconcile)\//,
    /^actions\/upgrade\/(planUpgrade|upgrade|upgradeRules)\.ts/,
    /^(adapters\/pulumi|setup\/(bundle|init)|phases\/departure)\//,
    /^cli\/(accept|main|commands\/(\w+Command|run(Diff|Leave|Versions)|snapshot\/runSnapshotCreate))\.ts/,
    /\/(gatherDrift|mergeKubeconfig|snapshotAge|pulumiActivity)\.ts/,
];

/** Single lines that may be skipped too: each needs a stack's output, lock, load balancer or pod network. */
const MANAGED_LINES =
    /isUpRun\(|quorate:sshPrivateKey|"pulumi up"|is in progress there|Pulumi's placeholder|has injected a fault|if they change nothing|security\.networkPolicy|each Pulumi Kubernetes provider|has no clusterIdentifier|add an age public key to it|\/`\(/;

describe("advice on an existing cluster", () => {
    const refused = LIMITS.flatMap(({ commands }) => commands).filter((name) => name !== "upgrade");
    const wrong = new RegExp(`pulumi (up|destroy)\\b|\`quorate (${refused.join("|")})\\b`);

    const host = (name: string) => ({ name, address: "192.0.2.1" });
    const recovered = { survivor: host("cp1"), lost: [host("cp2")], drained: ["cp2"], knowsBalancers: true };
    const argumentOf = (remedy: string) => (/^replaceLost(ControlPlanes|Members)$/.test(remedy) ? recovered : "cp1");

    it("names neither `pulumi up` nor a refused command", () => {
        for (const installer of ["kubeadm", "kubespray"] as const)
            for (const [name, remedy] of Object.entries(remediesFor({ installer })))
                assert.doesNotMatch(typeof remedy === "string" ? remedy : remedy(argumentOf(name), "a"), wrong);
    });

    it("is the only way in which shared code advises such a command", () => {
        const lines = readdirSync(join(root, "maintenance"), { recursive: true, encoding: "utf8" })
            .filter((file) => file.endsWith(".ts") && !MANAGED_ONLY.some((pattern) => pattern.test(file)))
            .flatMap((file) =>
                read(`maintenance/${file}`)
                    .split("\n")
                    .filter((line) => wrong.test(line) && !/^\s*(\/?\*|\/\/)/.test(line) && !MANAGED_LINES.test(line))
                    .map((line) => `${file}: ${line.trim()}`),
            );
        assert.deepEqual(lines, [], "add a remedy to model/remedies.ts");
    });

    it("suggests defragmenting a database that is nearly full", () => {
        const facts = healthyFacts(inventory);
        const cp1 = querySucceeded({ ...facts.etcd.status.cp1.value, databaseBytes: 90, databaseQuotaBytes: 100 });
        const etcd = { ...facts.etcd, status: { ...facts.etcd.status, cp1 } };
        const [{ next }] = evaluate([etcdDatabase], { inventory, facts: { ...facts, etcd }, goingDown: [] });
        assert.match(next, /`quorate etcd defrag`/);
    });

    it("names the command that clears the alarm NOSPACE", () => {
        const etcd = { members: [{ host: "cp1", id: "a" }], alarms: [{ host: "cp1", alarm: "NOSPACE" }] };
        const [{ next }] = evaluate([etcdAlarms], { inventory, etcd, goingDown: [] });
        assert.match(next, /`quorate etcd repair`/);
    });
});
