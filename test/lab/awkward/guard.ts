import { writeFileSync } from "node:fs";
import path from "node:path";
import { labNetwork } from "../../../lab/topology";
import { testCa } from "../../fakes/testCertificates";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";

/** The reason that the webhook gives for a denial. */
export const DENIAL = "not before the month's accounts are closed";

const SERVER = `
const identity = JSON.parse(require("node:fs").readFileSync(process.argv[1], "utf8"));
const server = require("node:https").createServer(identity, async (request, answer) => {
    const { apiVersion, kind, request: { uid, dryRun, object } } = await require("node:stream/consumers").json(request);
    if (!dryRun && !object.deleteOptions?.dryRun) console.log("denied an eviction");
    const response = { uid, allowed: false, status: { code: Number(process.argv[2]), message: ${JSON.stringify(DENIAL)} } };
    answer.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ apiVersion, kind, response }));
});
server.listen(0, "${labNetwork.gateway}", () => console.log("listening on " + server.address().port));
`;

/**
 * Starts an admission webhook outside the cluster that denies every eviction in a namespace.
 * @returns the webhook, which the caller must stop
 */
export async function startGuard(lab: ClusterLab, namespace: string, code = 403): Promise<BackgroundProcess> {
    const ca = testCa();
    const identity = path.join(lab.state, "guard-identity.json");
    writeFileSync(identity, JSON.stringify(ca.issue(labNetwork.gateway, new Date(Date.now() + 86_400_000))));
    const server = new BackgroundProcess(lab.startProgram("node", "-e", SERVER, identity, String(code)));
    const [, port] = await server.untilOutput(/listening on (\d+)\n/);
    const rule = { apiGroups: [""], apiVersions: ["v1"], resources: ["pods/eviction"], operations: ["CREATE"] };
    const webhook = {
        name: "guard.quorate.test",
        clientConfig: { url: `https://${labNetwork.gateway}:${port}/`, caBundle: btoa(ca.pem) },
        rules: [{ ...rule, scope: "Namespaced" }],
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
    };
    const type = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
    const file = path.join(lab.state, "guard.json");
    writeFileSync(file, JSON.stringify({ ...type, metadata: { name: "guard" }, webhooks: [webhook] }));
    await kubectlOk(lab, "apply", "-f", file);
    return server;
}
