import type { ClusterConfig } from "../clusterConfig";
import type { ConfigProblem } from "../configError";
import { problem } from "../rule";

/** Keycloak nests its roles in these claims. Any other name with dots may be that of a top-level claim. */
const NESTED = /^(realm|resource)_access\./;

/** CEL for a possibly nested claim, with a value for tokens that lack it. The API server cannot iterate over a claim without `dyn`. */
function claimOr(path: readonly string[], fallback: string): string {
    // The API server recognizes a rule for `email_verified` only as a field selection.
    const isField = (name: string): boolean => /^(?!(in|null|true|false)$)[a-z]+(_[a-z]+)*$/.test(name);
    const selections = path.map((name) => (isField(name) ? `.?${name}` : `[?${JSON.stringify(name)}]`));
    return `dyn(claims${selections.join("")}.orValue(${fallback}))`;
}

/** CEL for the groups in a claim that is known to be nested; undefined for any other claim. */
export function nestedGroups(claim: string | undefined): string | undefined {
    return claim !== undefined && NESTED.test(claim) ? claimOr(claim.split("."), "[]") : undefined;
}

/** An entry of `claimValidationRules`. */
export interface ClaimRule {
    readonly expression: string;
    readonly message?: string | undefined;
}

/** A rule for a boolean or number, which `requiredValue` cannot express. Some issuers send these as text, which matches, too. */
export function typedClaimRule(claim: string, value: boolean | number): ClaimRule {
    const found = claimOr([claim], '""');
    return { expression: `${found} == ${value} || ${found} == "${value}"`, message: `${claim} must be ${value}` };
}

/** Claims that the API server takes literally, although they look like a path or a boolean. */
export function claimWarnings({ apiServer }: ClusterConfig): ConfigProblem[] {
    return (apiServer.oidc ?? []).flatMap((issuer, index) => {
        const at = (key: string, message: string): ConfigProblem[] => [
            problem(`apiServer.oidc[${index}].${key}`, message),
        ];
        const dotted = (key: string, claim: string | undefined, instead: string): ConfigProblem[] =>
            /^[\w-]+(\.[\w-]+)+$/.test(claim ?? "")
                ? at(key, `names a top-level claim with a dot in its name; for a nested claim, use ${instead}`)
                : [];
        const quoted = "matches only a claim that is text; remove the quotes to match a boolean, too";
        return [
            ...(issuer.usernameExpression ? [] : dotted("usernameClaim", issuer.usernameClaim, "usernameExpression")),
            ...(issuer.groupsExpression ? [] : dotted("groupsClaim", issuer.groupsClaim, "groupsExpression")),
            ...Object.entries(issuer.requiredClaims).flatMap(([claim, value]) => [
                ...dotted(`requiredClaims.${claim}`, claim, "claimValidationRules"),
                ...(value === "true" || value === "false" ? at(`requiredClaims.${claim}`, quoted) : []),
            ]),
        ];
    });
}
