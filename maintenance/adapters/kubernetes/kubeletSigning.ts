import { createHash } from "node:crypto";
import type { CertificatesV1Api, ConfigurationOptions, V1CertificateSigningRequest } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { until } from "../../base/until";
import { ApiError, CONFLICT, NoAnswerError, type ApiCaller } from "./apiCaller";
import { changeInTurn } from "./changeInTurn";
import { k8s } from "./client";

/** The controller-manager signs; another one may have to take the lead first. */
const DEADLINE = Duration.seconds(90);

/**
 * Has the cluster sign a kubelet's request for a client certificate, as it signs those of kubelets that join
 * (kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests, `kube-apiserver-client-kubelet`).
 * @param request PEM
 * @returns the certificate in PEM
 */
export async function signKubeletRequest(api: ApiCaller, host: string, request: string, clock: Clock): Promise<string> {
    const name = `quorate-${host}-${createHash("sha256").update(request).digest("hex").slice(0, 16)}`;
    await createOrFind(api, name, request);
    const read = () =>
        api.call(k8s().CertificatesV1Api, (client, options) => client.readCertificateSigningRequest({ name }, options));
    await changeInTurn(async () => approve(api, await read()));
    const { certificate } = await until({
        what: `a certificate for the kubelet of ${host}`,
        deadline: DEADLINE,
        clock,
        observe: () => read().then(certificateOf, unanswered),
        satisfied: ({ certificate }) => certificate !== "",
        describe: ({ why }) => why,
    });
    // The cluster clears old requests by itself.
    const forget = (client: CertificatesV1Api, options: ConfigurationOptions) =>
        client.deleteCertificateSigningRequest({ name }, options);
    await api.call(k8s().CertificatesV1Api, forget).catch(unanswered);
    return Buffer.from(certificate, "base64").toString("utf8");
}

interface Answer {
    /** In base64; empty while there is none. */
    readonly certificate: string;
    /** What was seen instead. */
    readonly why: string;
}

/** @throws Error for a request that nobody will sign any more */
function certificateOf({ status }: V1CertificateSigningRequest): Answer {
    const refusal = status?.conditions?.find(({ type }) => type === "Denied" || type === "Failed");
    if (refusal !== undefined)
        throw new Error(`the certificate signing request was rejected: ${refusal.message ?? refusal.type}`);
    return { certificate: status?.certificate ?? "", why: "the controller-manager has not signed it yet" };
}

/** API servers come and go; a lost lock ends everything. */
function unanswered(error: unknown): Answer {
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
        await api.call(k8s().CertificatesV1Api, (client, options) =>
            client.createCertificateSigningRequest({ body }, options),
        );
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
    const name = found.metadata?.name ?? "";
    await api.call(k8s().CertificatesV1Api, (client, options) =>
        client.replaceCertificateSigningRequestApproval({ name, body }, options),
    );
}
