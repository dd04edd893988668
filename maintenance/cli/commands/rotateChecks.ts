import { z } from "zod";
import type { PlannedStage } from "../../actions/rotate/rotate";
import { PUBLISH_KEYS } from "../../actions/rotate/rotationText";
import { pulumiErrorText, unidentifiedProviders } from "../../adapters/pulumi/stackOutputs";
import { parseJson } from "../../base/attempt";
import { type Finding, findingsOf } from "../../base/check";
import { errorLine } from "../../base/errors";
import { httpGet } from "../../setup/versions/httpGet";
import type { ClusterOptions } from "../options/commonOptions";

// What this machine checks outside the cluster before a stage of a rotation.

/** The reasons against a stage, and a warning for what could not be checked. */
export async function outsideFindings(
    { pass, issuers, newKeyId }: PlannedStage,
    { stack, cwd }: Pick<ClusterOptions, "stack" | "cwd">,
): Promise<Finding[]> {
    if (pass?.scope !== "all") return [];
    if (pass.stage === "trust" && stack !== undefined) return providerFindings(stack, cwd);
    if (pass.stage !== "switch") return [];
    return (await Promise.all(issuers.map((issuer) => issuerFindings(issuer, newKeyId)))).flat();
}

async function providerFindings(stack: string, cwd: string): Promise<Finding[]> {
    try {
        const problems = (await unidentifiedProviders({ stack, cwd })).map(
            (name) =>
                `the Kubernetes provider ${name} of stack ${stack} has no clusterIdentifier, so the new CA would make Pulumi replace its objects: add one, and run \`pulumi up\``,
        );
        return findingsOf("problem", problems);
    } catch (error) {
        return findingsOf("warning", [`the providers of stack ${stack} were not checked: ${pulumiErrorText(error)}`]);
    }
}

/** Reads the keys as a verifier does, through OpenID Connect discovery. */
async function issuerFindings(issuer: string, newKeyId: string | undefined): Promise<Finding[]> {
    try {
        const discovery = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
        const { jwks_uri: url } = await getJson(discovery, z.object({ jwks_uri: z.url() }));
        const { keys } = await getJson(url, z.object({ keys: z.array(z.object({ kid: z.string() })) }));
        if (keys.some(({ kid }) => kid === newKeyId)) return [];
        return findingsOf("problem", [`${url} lacks the new key, so new tokens would be rejected: ${PUBLISH_KEYS}`]);
    } catch (error) {
        const found = `the keys at ${issuer} were not checked (${errorLine(error)})`;
        return findingsOf("warning", [`${found}; new tokens are rejected until you ${PUBLISH_KEYS}`]);
    }
}

async function getJson<T>(url: string, schema: z.ZodType<T>): Promise<T> {
    const { status, body } = await httpGet(url);
    const document = parseJson(schema, body.toString());
    if (document === undefined) throw new Error(`${url}: HTTP ${status}, and not the expected JSON`);
    return document;
}
