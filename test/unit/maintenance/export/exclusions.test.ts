import assert from "node:assert/strict";
import type { ApiObject } from "../../../../maintenance/export/apiObject";
import { exclusionRule } from "../../../../maintenance/export/exclusions";

const managedBy = (...managers: readonly string[]) => ({ managedFields: managers.map((manager) => ({ manager })) });

function reasonFor(kind: string, metadata: object, members: object = {}, apiVersion = "v1"): string | undefined {
    return exclusionRule({ apiVersion, kind, metadata: { name: "x", ...metadata }, ...members } as ApiObject)?.key;
}

describe("an export", () => {
    it("omits objects that a controller creates, but keeps those that others only clean up", () => {
        assert.match(reasonFor("Pod", { ownerReferences: [{ controller: true }] }) ?? "", /a controller makes them/);
        assert.equal(reasonFor("ConfigMap", { ownerReferences: [{}] }), undefined);
    });

    it("includes the cluster's own objects only if a user changed them", () => {
        assert.match(
            reasonFor("ServiceAccount", managedBy("kube-controller-manager")) ?? "",
            /nobody has changed them/,
        );
        assert.match(reasonFor("ConfigMap", managedBy("kubeadm", "quorate")) ?? "", /nobody has changed them/);
        assert.equal(reasonFor("ServiceAccount", managedBy("kube-controller-manager", "kubectl-patch")), undefined);
        assert.equal(reasonFor("ConfigMap", managedBy("quorate-import")), undefined);
        assert.equal(reasonFor("ConfigMap", {}), undefined, "an object from before such records");
    });

    it("omits empty ServiceAccounts, except those that users created for their pods", () => {
        assert.match(reasonFor("ServiceAccount", { name: "default", namespace: "shop" }) ?? "", /for each namespace/);
        assert.match(
            reasonFor("ServiceAccount", { name: "job-controller", namespace: "kube-system" }) ?? "",
            /controllers/,
        );
        assert.equal(reasonFor("ServiceAccount", { name: "till", namespace: "shop" }), undefined);
        assert.equal(reasonFor("ServiceAccount", { name: "backup-controller", namespace: "kube-system" }), undefined);
        assert.equal(
            reasonFor("ServiceAccount", { name: "skipper", namespace: "kube-system", ...managedBy("helm") }),
            undefined,
        );
    });

    it("does not count a controller's status update as a change or a creation", () => {
        const managedFields = [{ manager: "helm" }, { manager: "kube-controller-manager", subresource: "status" }];
        assert.equal(reasonFor("Deployment", { managedFields }, {}, "apps/v1"), undefined);
        const own = [{ manager: "quorate" }, { manager: "someone", subresource: "status" }];
        assert.match(reasonFor("Deployment", { managedFields: own }, {}, "apps/v1") ?? "", /nobody has changed them/);
    });

    it("omits finished Jobs, which would run again", () => {
        const status = { conditions: [{ type: "Complete", status: "True" }] };
        assert.match(reasonFor("Job", {}, { status }, "batch/v1") ?? "", /would run again/);
        assert.equal(reasonFor("Job", {}, { status: { conditions: [] } }, "batch/v1"), undefined);
        assert.match(reasonFor("Pod", {}, { status: { phase: "Succeeded" } }) ?? "", /would run again/);
        assert.equal(reasonFor("Pod", {}, { status: { phase: "Running" } }), undefined);
    });

    it("has no operations of Velero, and no finished ones of other controllers", () => {
        for (const kind of ["Backup", "Restore", "PodVolumeRestore", "DeleteBackupRequest", "DataUpload"])
            assert.match(
                reasonFor(kind, managedBy("velero"), { status: { phase: "Completed" } }, "velero.io/v1") ?? "",
                /run again/,
            );
        assert.equal(reasonFor("Schedule", managedBy("velero"), {}, "velero.io/v1"), undefined);
        for (const status of [
            { phase: "Succeeded", finishedAt: "2026-01-01T00:00:00Z" },
            { completionTime: "2026-01-01T00:00:00Z", conditions: [{ type: "Succeeded", status: "False" }] },
        ])
            assert.match(reasonFor("Run", {}, { status }, "example.org/v1") ?? "", /would run again/);
        assert.equal(reasonFor("Database", {}, { status: { phase: "Failed" } }, "example.org/v1"), undefined);
    });

    it("has nothing that points at this cluster, even if it was edited", () => {
        const reasonAfterEdit = (kind: string, namespace: string, name: string, apiVersion = "v1") =>
            reasonFor(kind, { namespace, name, ...managedBy("kubeadm", "kubectl-edit") }, {}, apiVersion);
        for (const name of ["kube-proxy", "kubeadm-config", "kubelet-config", "flannel", "quorate-inventory"])
            assert.match(reasonAfterEdit("ConfigMap", "kube-system", name) ?? "", /specific to this cluster/);
        assert.ok(reasonAfterEdit("ConfigMap", "kube-public", "cluster-info"));
        assert.ok(reasonAfterEdit("ConfigMap", "shop", "kube-root-ca.crt"));
        assert.ok(reasonAfterEdit("DaemonSet", "kube-system", "flannel", "apps/v1"));
        assert.ok(reasonAfterEdit("Secret", "kube-system", "bootstrap-token-abc123"));
        assert.ok(reasonAfterEdit("Endpoints", "default", "kubernetes"));
        assert.equal(reasonAfterEdit("ConfigMap", "kube-system", "coredns"), undefined);
        assert.equal(reasonAfterEdit("ConfigMap", "shop", "kube-proxy"), undefined);
    });

    it("includes only the volumes that users created", () => {
        const annotations = { "pv.kubernetes.io/provisioned-by": "csi.example.org" };
        assert.match(reasonFor("PersistentVolume", { annotations }) ?? "", /one would delete it/);
        assert.equal(reasonFor("PersistentVolume", {}), undefined);
    });

    it("omits objects that are being deleted, and quorate's maintenance objects", () => {
        assert.match(reasonFor("ConfigMap", { deletionTimestamp: "2026-01-01T00:00:00Z" }) ?? "", /being deleted/);
        assert.match(reasonFor("ConfigMap", { name: "quorate-run" }) ?? "", /while it is at work/);
    });
});
