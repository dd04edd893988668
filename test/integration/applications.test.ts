import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { applicationManifests } from "../contract/components/support/applications";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";

const RESTRICTED = { "pod-security.kubernetes.io/enforce": "restricted" };

/** A pod as a workload's controller would create it. The API server validates less of a template. */
function podOf({ metadata, spec: { template, volumeClaimTemplates = [] } }) {
    const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
        name,
        persistentVolumeClaim: { claimName: name },
    }));
    const spec = { ...template.spec, volumes: [...claims, ...(template.spec.volumes ?? [])] };
    return { apiVersion: "v1", kind: "Pod", metadata, spec };
}

describe("ordinary applications and the worked example, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server, programs, manifests;
    before(async () => {
        manifests = await applicationManifests();
        programs = await ensureArtifact(
            clusterArtifacts.find(({ name }) => name === "kubernetes"),
            new Progress(),
        );
        const apiServer = path.join(programs, "kube-apiserver");
        server = await KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer });
    });
    after(() => server?.stop());

    function assertAccepted(items: readonly object[]): void {
        const options = ["--server-side", "--validate=strict", "--warnings-as-errors", "--filename=-"];
        const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
        const words = ["--kubeconfig", server.kubeconfig, "apply", ...options];
        const { status, stdout, stderr } = spawnSync(path.join(programs, "kubectl"), words, {
            input,
            encoding: "utf8",
        });
        assert.equal(status, 0, stderr);
        assert.equal(stdout.trim().split("\n").length, items.length);
    }

    it("are accepted without a warning, and so are their pods under the restricted Pod Security Standard", () => {
        const core = (kind, metadata) => ({ apiVersion: "v1", kind, metadata });
        assertAccepted([
            ...["apps", "shop"].map((name) => core("Namespace", { name, labels: RESTRICTED })),
            core("ServiceAccount", { name: "app", namespace: "apps" }),
            // The server has no Gateway API, and would warn about the placeholder for a certificate.
            ...manifests.filter(
                ({ kind, type }) => !/^(Namespace|HTTPRoute)$/.test(kind) && type !== "kubernetes.io/tls",
            ),
        ]);
        assertAccepted(manifests.filter(({ spec }) => spec?.template).map(podOf));
    });
});
