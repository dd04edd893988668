import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { Finished } from "../../../lab/process";
import type { WorkloadsConfigInput } from "../../../model/workloadsConfig";
import { type ClusterLab, COLD_BUILD_MS, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { SnapshotStore } from "../snapshotStore";
import { importVeleroImages, ensureVelero, type BuiltVelero } from "../veleroImages";
import { healthy } from "./healthy";

const NODES = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];
const VELERO = ["-n", "kube-system"];
const PASSWORD = "lab-volume-password";
const BACKUPS: WorkloadsConfigInput["backups"] = { store: "offsite", secrets: "inClear" };

/** A pod that stores files. Its image has a shell, and is on every node. */
const SHOP = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", namespace: "shop" },
    spec: {
        selector: { matchLabels: { app: "web" } },
        template: {
            metadata: { labels: { app: "web" } },
            spec: {
                terminationGracePeriodSeconds: 0,
                containers: [
                    {
                        name: "web",
                        image: imageReference("kube-proxy"),
                        command: ["sh", "-c", "sleep 86400"],
                        volumeMounts: [{ name: "data", mountPath: "/data" }],
                    },
                ],
                volumes: [{ name: "data", emptyDir: {} }],
            },
        },
    },
};

/**
 * Test cases for Velero backups. They leave a snapshot policy whose store is stopped, so the cluster is unhealthy
 * afterwards.
 */
export function veleroCases(lab: ClusterLab): void {
    const store = new SnapshotStore(lab);
    let built: BuiltVelero;

    before(async function () {
        this.timeout(COLD_BUILD_MS);
        built = await ensureVelero();
        await importVeleroImages(lab, built, NODES);
        await store.start();
        await store.configure();
        await applied(lab);
        await succeeded(lab.pulumiWorkloads("config", "set", "--secret", "quorate:volumePassword", PASSWORD));
    });
    after(() => store.stop());

    const succeeded = async (running: Promise<Finished>): Promise<string> => {
        const { status, stdout, stderr } = await running;
        assert.equal(status, 0, stderr + stdout);
        return stdout;
    };
    // Without the short timeout of the lab's `kubectl`, because these commands wait.
    const kubectl = (...args: readonly string[]) => succeeded(lab.program("kubectl", ...args));
    const inShop = (...args: readonly string[]) => kubectl("-n", "shop", ...args);
    const velero = (...args: readonly string[]) => succeeded(lab.program(built.program, ...VELERO, ...args));

    async function up(backups: WorkloadsConfigInput["backups"]): Promise<void> {
        lab.configureWorkloads(({ backups: _, ...others }) => ({ ...others, ...(backups && { backups }) }));
        await succeeded(lab.pulumiWorkloads("up", "--yes", "--skip-preview"));
    }

    async function createBackup(name: string): Promise<void> {
        const output = await velero("backup", "create", name, "--from-schedule", "velero", "--wait");
        if (output.includes("status: Completed")) return;
        assert.fail(output + (await velero("backup", "describe", name, "--details")));
    }

    /** Deletes the namespace and restores it. */
    async function deleteAndRestore(backup: string): Promise<void> {
        await kubectl("delete", "namespace", "shop", "--timeout=180s");
        const from = ["--from-backup", backup, "--include-namespaces", "shop", "--wait"];
        assert.match(await velero("restore", "create", `${backup}-again`, ...from), /status: Completed/);
        await inShop("rollout", "status", "deployment/web", "--timeout=120s");
    }

    it("start with one pulumi up, which finds nothing to change afterwards", async () => {
        await up(BACKUPS);
        const locations = () => lab.kubectl(...VELERO, "get", "backupstoragelocations.velero.io");
        await untilPrinted("Velero to reach the store", 120_000, locations, /^default +Available/m);
        await succeeded(lab.pulumiWorkloads("preview", "--expect-no-changes"));
        assert.doesNotMatch(await succeeded(lab.pulumiWorkloads("stack", "export")), /lab-secret/);
        const stored = await kubectl(...VELERO, "get", "secret", "velero-repo-credentials", "-o", "json");
        assert.equal(JSON.parse(stored).data["repository-password"], btoa(PASSWORD));
    });

    it("restore a deleted namespace, with its pods and Secrets", async () => {
        const manifest = path.join(lab.state, "shop.json");
        writeFileSync(manifest, JSON.stringify(SHOP));
        await kubectl("create", "namespace", "shop");
        await inShop("create", "secret", "generic", "key", "--from-literal=word=sesame");
        await kubectl("apply", "-f", manifest);
        await inShop("rollout", "status", "deployment/web", "--timeout=120s");
        await createBackup("first");
        await deleteAndRestore("first");
        const word = await inShop("get", "secret", "key", "-o", "jsonpath={.data.word}");
        assert.equal(Buffer.from(word, "base64").toString(), "sesame");
    });

    it("restore the files in its volumes", async () => {
        await inShop("exec", "deployment/web", "--", "sh", "-c", "echo sesame > /data/word");
        await createBackup("volumes");
        await deleteAndRestore("volumes");
        assert.equal(await inShop("exec", "deployment/web", "--", "cat", "/data/word"), "sesame\n");
    });

    it("are shown by quorate status, which is unhealthy when one fails", async () => {
        await healthy(lab);
        assert.match((await lab.quorate("status", "--verbose")).stdout, /^ +kube-system\/velero +Completed +\d{4}-/m);
        store.stop();
        await assert.rejects(createBackup("lost"));
        const { status, stdout } = await lab.quorate("status");
        assert.equal(status, 4);
        assert.match(stdout, /PROBLEM Velero's schedule kube-system\/velero: its last backup lost is Failed/);
        await store.start();
    });

    it("stop when their configuration is removed, and stay in the store", async () => {
        await up(undefined);
        assert.doesNotMatch((await lab.quorate("status")).stdout, /velero/i);
        assert.ok(readdirSync(path.join(store.folder, "velero/lab/backups")).includes("first"));
    });
}
