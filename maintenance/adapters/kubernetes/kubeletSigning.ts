import { createHash } from "node:crypto";
import type { V1CertificateSigningRequest } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import { ApiError, CONFLICT, NoAnswerError } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson, retryOnConflict, writeJson } from "./client/apiRequests";

/** The controller manager signs the request, and may first have to elect a new leader. */
const DEADLINE = Duration.seconds(90);
const REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

/**
 * Asks the cluster to sign a kubelet's CSR for a client certificate, as for a joining node
 * (kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests, `kube-apiserver-client-kubelet`).
 * @param request the CSR in PEM
 * @returns the certificate in PEM
 */
export async function signKubeletRequest(api: ApiCaller, host: string, request: string, clock: Clock): Promise<string> {
    const name = `quorate-${host}-${createHash("sha256").update(request).digest("hex").slice(0, 16)}`;
    await createOrFind(api, name, request);
    const path = `${REQUESTS}/${name}`;
    const read = () => readJson<V1CertificateSigningRequest>(api, path);
    await retryOnConflict(async () => approve(api, await read()));
    const { certificate } = await until({
        what: `a certificate for the kubelet of ${host}`,
        deadline: DEADLINE,
        clock,
        observe: () => read().then(certificateOf, tolerateApiError),
        satisfied: ({ certificate }) => certificate !== "",
        describe: ({ why }) => why,
    });
    // Best effort: the cluster garbage-collects old CSRs anyway.
    await writeJson(api, "DELETE", { path }).catch(tolerateApiError);
    return Buffer.from(certificate, "base64").toString("utf8");
}

interface SigningStatus {
    /** In base64; empty while there is none. */
    readonly certificate: string;
    /** Why there is no certificate yet. */
    readonly why: string;
}

/** @throws Error if the CSR was denied or has failed */
function certificateOf({ status }: V1CertificateSigningRequest): SigningStatus {
    const refusal = status?.conditions?.find(({ type }) => type === "Denied" || type === "Failed");
    if (refusal !== undefined)
        throw new Error(`the certificate signing request was rejected: ${refusal.message ?? refusal.type}`);
    return { certificate: status?.certificate ?? "", why: "the controller-manager has not signed it yet" };
}

/** API servers may be restarting, so their errors are retried. Any other error, such as a lost lock, is rethrown. */
function tolerateApiError(error: unknown): SigningStatus {
    if (!(error instanceof ApiError || error instanceof NoAnswerError)) throw error;
    return { certificate: "", why: errorLine(error) };
}

async function createOrFind(api: ApiCaller, name: string, request: string): Promise<void> {
    const body: V1CertificateSigningRequest = {
        metadata: { name },
        spec: {
            request: Buffer.from(request).toString("base64"),
            signerName: "kubernetes.io/kube-apiserver-client-kubelet",
            usages: ["digital signature", "client auth"],
        },
    };
    try {
        await writeJson(api, "POST", { path: REQUESTS, object: body });
    } catch (error) {
        if (!(error instanceof ApiError && error.code === CONFLICT)) throw error;
    }
}

async function approve(api: ApiCaller, found: V1CertificateSigningRequest): Promise<void> {
    const conditions = found.status?.conditions ?? [];
    if (conditions.some(({ type }) => type === "Approved")) return;
    const approved = {
        type: "Approved",
        status: "True",
        reason: "QuorateRenewal",
        message: "Requested on the host by quorate certs renew",
    };
    const body = { ...found, status: { ...found.status, conditions: [...conditions, approved] } };
    await writeJson(api, "PUT", { path: `${REQUESTS}/${found.metadata?.name}/approval`, object: body });
}
