import assert from "node:assert/strict";
import type { ApiObject } from "../../../../maintenance/objects/apiObject";
import { exclusionReason } from "../../../../maintenance/objects/exclusions";

const by = (...managers: readonly string[]) => ({ managedFields: managers.map((manager) => ({ manager })) });

function why(kind: string, metadata: object, members: object = {}, apiVersion = "v1"): string | undefined {
    return exclusionReason({ apiVersion, kind, metadata: { name: "x", ...metadata }, ...members } as ApiObject);
}

describe("an export", () => {
    it("omits objects that a controller creates, but keeps those that others only clean up", () => {
        assert.match(why("Pod", { ownerReferences: [{ controller: true }] }) ?? "", /a controller makes them/);
        assert.equal(why("ConfigMap", { ownerReferences: [{}] }), undefined);
    });

    it("includes the cluster's own objects only if a user changed them", () => {
        assert.match(why("ServiceAccount", by("kube-controller-manager")) ?? "", /nobody has changed them/);
        assert.match(why("ConfigMap", by("kubeadm", "quorate")) ?? "", /nobody has changed them/);
        assert.equal(why("ServiceAccount", by("kube-controller-manager", "kubectl-patch")), undefined);
        assert.equal(why("ConfigMap", by("quorate-import")), undefined);
        assert.equal(why("ConfigMap", {}), undefined, "an object from before such records");
    });

    it("omits empty ServiceAccounts, except those that users created for their pods", () => {
        assert.match(why("ServiceAccount", { name: "default", namespace: "shop" }) ?? "", /for each namespace/);
        assert.match(why("ServiceAccount", { name: "job-controller", namespace: "kube-system" }) ?? "", /controllers/);
        assert.equal(why("ServiceAccount", { name: "till", namespace: "shop" }), undefined);
        assert.equal(why("ServiceAccount", { name: "backup-controller", namespace: "kube-system" }), undefined);
        assert.equal(why("ServiceAccount", { name: "skipper", namespace: "kube-system", ...by("helm") }), undefined);
    });

    it("does not count a controller's status update as a change or a creation", () => {
        const managedFields = [{ manager: "helm" }, { manager: "kube-controller-manager", subresource: "status" }];
        assert.equal(why("Deployment", { managedFields }, {}, "apps/v1"), undefined);
        const own = [{ manager: "quorate" }, { manager: "someone", subresource: "status" }];
        assert.match(why("Deployment", { managedFields: own }, {}, "apps/v1") ?? "", /nobody has changed them/);
    });

    it("omits finished Jobs, which would run again", () => {
        const status = { conditions: [{ type: "Complete", status: "True" }] };
        assert.match(why("Job", {}, { status }, "batch/v1") ?? "", /would run again/);
        assert.equal(why("Job", {}, { status: { conditions: [] } }, "batch/v1"), undefined);
        assert.match(why("Pod", {}, { status: { phase: "Succeeded" } }) ?? "", /would run again/);
        assert.equal(why("Pod", {}, { status: { phase: "Running" } }), undefined);
    });

    it("has no operations of Velero, and no finished ones of other controllers", () => {
        for (const kind of ["Backup", "Restore", "PodVolumeRestore", "DeleteBackupRequest", "DataUpload"])
            assert.match(
                why(kind, by("velero"), { status: { phase: "Completed" } }, "velero.io/v1") ?? "",
                /run again/,
            );
        assert.equal(why("Schedule", by("velero"), {}, "velero.io/v1"), undefined);
        for (const status of [
            { phase: "Succeeded", finishedAt: "2026-01-01T00:00:00Z" },
            { completionTime: "2026-01-01T00:00:00Z", conditions: [{ type: "Succeeded", status: "False" }] },
        ])
            assert.match(why("Run", {}, { status }, "example.org/v1") ?? "", /would run again/);
        assert.equal(why("Database", {}, { status: { phase: "Failed" } }, "example.org/v1"), undefined);
    });

    it("has nothing that points at this cluster, even if it was edited", () => {
        const edited = (kind: string, namespace: string, name: string, apiVersion = "v1") =>
            why(kind, { namespace, name, ...by("kubeadm", "kubectl-edit") }, {}, apiVersion);
        for (const name of ["kube-proxy", "kubeadm-config", "kubelet-config", "flannel", "quorate-inventory"])
            assert.match(edited("ConfigMap", "kube-system", name) ?? "", /specific to this cluster/);
        assert.ok(edited("ConfigMap", "kube-public", "cluster-info"));
        assert.ok(edited("ConfigMap", "shop", "kube-root-ca.crt"));
        assert.ok(edited("DaemonSet", "kube-system", "flannel", "apps/v1"));
        assert.ok(edited("Secret", "kube-system", "bootstrap-token-abc123"));
        assert.ok(edited("Endpoints", "default", "kubernetes"));
        assert.equal(edited("ConfigMap", "kube-system", "coredns"), undefined);
        assert.equal(edited("ConfigMap", "shop", "kube-proxy"), undefined);
    });

    it("includes only the volumes that users created", () => {
        const annotations = { "pv.kubernetes.io/provisioned-by": "csi.example.org" };
        assert.match(why("PersistentVolume", { annotations }) ?? "", /one would delete it/);
        assert.equal(why("PersistentVolume", {}), undefined);
    });

    it("omits objects that are being deleted, and quorate's maintenance objects", () => {
        assert.match(why("ConfigMap", { deletionTimestamp: "2026-01-01T00:00:00Z" }) ?? "", /being deleted/);
        assert.match(why("ConfigMap", { name: "quorate-run" }) ?? "", /while it is at work/);
    });
});
