import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import { issuerUrlSchema } from "../fields";
import type { OidcConfig } from "./oidc";

/** The keys of `apiServer` for service account tokens. */
export const serviceAccountFields = {
    serviceAccountIssuer: issuerUrlSchema.optional().meta({
        description:
            "The `iss` claim of new service account tokens; `https://kubernetes.default.svc.` and `network.domain` " +
            "by default. On a running cluster, list the URL in `acceptedIssuers` for one `pulumi up` first.",
        later: "yes",
    }),
    acceptedIssuers: z
        .array(issuerUrlSchema)
        .optional()
        .meta({
            description:
                "Previous and future values of `serviceAccountIssuer`, whose tokens are also valid. The default " +
                "issuer is always accepted.",
            later: "yes",
        }),
    apiAudiences: z
        .array(
            z.string().regex(/^\w[\w.~%:/-]*$/, {
                error: "is not an audience; write one name or URL without spaces and commas, for example https://api.example.org",
            }),
        )
        .optional()
        .meta({
            description:
                "Audiences that the API accepts in a token, in addition to the default issuer's URL. A token that " +
                "requests no audience gets all of them.",
            later: "yes",
        }),
};

interface TokenConfig {
    readonly apiServer: z.output<z.ZodObject<typeof serviceAccountFields>> & OidcConfig["apiServer"];
    readonly network: { readonly domain: string };
}

/** What the inventory of a running cluster has of {@link issuersOf}. */
interface RecordedIssuers {
    readonly serviceAccountIssuers?: readonly string[] | undefined;
}

/** kubeadm's default issuer. */
const defaultIssuer = ({ network }: TokenConfig): string => `https://kubernetes.default.svc.${network.domain}`;

/** The issuer of new tokens, then the other accepted ones. The default is always among them. */
export function issuersOf(config: TokenConfig): readonly [string, ...string[]] {
    const { serviceAccountIssuer: signing = defaultIssuer(config), acceptedIssuers = [] } = config.apiServer;
    const others = new Set([defaultIssuer(config), ...acceptedIssuers].filter((issuer) => issuer !== signing));
    return [signing, ...[...others].sort()];
}

/** The API's audiences. The default is always the first, so API servers with different lists accept each other's tokens. */
export function audiencesOf(config: TokenConfig): readonly string[] {
    return [...new Set([defaultIssuer(config), ...(config.apiServer.apiAudiences ?? [])])];
}

/** Warns about the audience of AWS STS, which pods can request without `apiAudiences`. */
export function audienceWarnings({ apiServer }: TokenConfig): ConfigProblem[] {
    const message =
        "makes the API accept the tokens that pods send to AWS, and pods can request that audience without it; remove it";
    return (apiServer.apiAudiences ?? []).flatMap((audience, index) =>
        audience === "sts.amazonaws.com" ? [problem(`apiServer.apiAudiences[${index}]`, message)] : [],
    );
}

/** The API server does not start if an OIDC issuer is also a service account issuer. */
export function separateIssuers(config: TokenConfig): ConfigProblem[] {
    const own = issuersOf(config);
    const message = "is also an issuer of this cluster's service account tokens; use another URL for one of them";
    return (config.apiServer.oidc ?? []).flatMap(({ issuer }, index) =>
        own.includes(issuer) ? [problem(`apiServer.oidc[${index}].issuer`, message)] : [],
    );
}

/** API servers restart one at a time, so those with the previous and with the new settings must accept each other's tokens. */
export function issuerChangeProblems(config: TokenConfig, recorded: RecordedIssuers): ConfigProblem[] {
    const now = issuersOf(config);
    const before = recorded.serviceAccountIssuers ?? [defaultIssuer(config)];
    const [next] = now;
    const [current = next] = before;
    if (!before.includes(next)) {
        const message =
            `the API servers do not accept ${next} yet, so they would reject its tokens during the change. First ` +
            `keep the previous value, add ${next} to apiServer.acceptedIssuers and run \`pulumi up\`; then set this key`;
        return [problem("apiServer.serviceAccountIssuer", message)];
    }
    if (now.includes(current)) return [];
    const message = `lacks ${current}, the issuer of the tokens that pods have now; list it until they have expired`;
    return [problem("apiServer.acceptedIssuers", message)];
}

/** A warning for each issuer that a running cluster stops accepting. */
export function removedIssuerNotices(config: TokenConfig, recorded: RecordedIssuers | undefined): string[] {
    return (recorded?.serviceAccountIssuers ?? [])
        .filter((issuer) => !issuersOf(config).includes(issuer))
        .map((issuer) => `apiServer.acceptedIssuers: no longer has ${issuer}, so its remaining tokens become invalid`);
}
