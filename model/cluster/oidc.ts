import { z } from "zod";
import { caSchema } from "../caCertificates";
import { type ConfigProblem, problem } from "../configError";
import { syntaxProblem } from "../expression";
import { issuerUrlSchema } from "../fields";
import { checkedWith } from "../refinements";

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
function nestedGroups(claim: string | undefined): string | undefined {
    return claim !== undefined && NESTED.test(claim) ? claimOr(claim.split("."), "[]") : undefined;
}

/** An entry of `claimValidationRules`. */
export type ClaimRule = z.output<typeof ruleSchema>;

/** A rule for a boolean or number, which `requiredValue` cannot express. Some issuers send these as text, which matches, too. */
function typedClaimRule(claim: string, value: boolean | number): ClaimRule {
    const found = claimOr([claim], '""');
    return { expression: `${found} == ${value} || ${found} == "${value}"`, message: `${claim} must be ${value}` };
}

const wordSchema = z.string().regex(/^\P{Cc}+$/u, { error: "write one line of text" });
const prefixSchema = z
    .string()
    .regex(/^(?!system:)\P{Cc}*$/u, { error: "write one line of text that does not start with `system:`" })
    .refine((prefix) => prefix !== "-", { error: 'would be taken literally; write "" for no prefix' })
    .default("oidc:");

const expressionSchema = z
    .string()
    .trim()
    .regex(/^\P{Cc}+$/u, { error: "write a CEL expression in one line, or folded after `>`", abort: true })
    .superRefine(checkedWith(syntaxProblem));

const ruleSchema = z.strictObject({
    expression: expressionSchema.meta({ description: "A CEL condition on `claims`.", later: "yes" }),
    message: wordSchema.optional().meta({ description: "What the API server logs if it is false.", later: "yes" }),
});

const issuerFields = z.strictObject({
    issuer: issuerUrlSchema.meta({
        description: "The issuer's URL, exactly as in the `iss` claim of its tokens.",
        later: "yes",
    }),
    audiences: z
        .array(wordSchema)
        .min(1, { error: "is empty; list the client ID" })
        .meta({ description: "Client IDs. A token's `aud` claim must have one of them.", later: "yes" }),
    ca: caSchema.optional().meta({
        description: "PEM certificates of the private CA that signed the issuer's certificate.",
        later: "yes",
    }),
    usernameClaim: wordSchema.default("sub").meta({ description: "The claim with the user name.", later: "yes" }),
    usernameExpression: expressionSchema.optional().meta({
        description: "A CEL expression over `claims` that returns the user name; replaces `usernameClaim`.",
        later: "yes",
    }),
    usernamePrefix: prefixSchema.meta({ description: "Put before each user name.", later: "yes" }),
    groupsClaim: wordSchema.optional().meta({
        description:
            "The top-level claim with the user's groups, or Keycloak's `realm_access.roles` or `resource_access.CLIENT.roles`.",
        later: "yes",
    }),
    groupsExpression: expressionSchema.optional().meta({
        description: "A CEL expression over `claims` that returns the list of groups; replaces `groupsClaim`.",
        later: "yes",
    }),
    groupsPrefix: prefixSchema.meta({ description: "Put before each group.", later: "yes" }),
    requiredClaims: z
        .record(
            wordSchema,
            z.union([wordSchema, z.boolean(), z.int()], {
                error: "write one line of text, true, false or a whole number; for other values, use claimValidationRules",
            }),
        )
        .default({})
        .meta({ description: "Claims that a token must have, with their values.", later: "yes" }),
    claimValidationRules: z
        .array(ruleSchema)
        .optional()
        .meta({ description: "Further conditions that a token must meet.", later: "yes" }),
});

/** Rewrites as CEL what the API server cannot do with a claim's name: compare a value that is not text, and read a nested claim. */
const issuerSchema = issuerFields.transform((issuer) => {
    const requiredClaims: Record<string, string> = {};
    const rules = [...(issuer.claimValidationRules ?? [])];
    for (const [claim, value] of Object.entries(issuer.requiredClaims)) {
        if (typeof value === "string") requiredClaims[claim] = value;
        else rules.push(typedClaimRule(claim, value));
    }
    const groupsExpression = issuer.groupsExpression ?? nestedGroups(issuer.groupsClaim);
    return {
        ...issuer,
        requiredClaims,
        ...(rules.length > 0 && { claimValidationRules: rules }),
        ...(groupsExpression !== undefined && { groupsExpression }),
    };
});

/** The API server accepts at most 64 issuers. */
export const oidcSchema = z.array(issuerSchema).max(64);

/** One entry of `apiServer.oidc`. */
export type OidcIssuer = z.output<typeof issuerSchema>;

/** The part of a cluster's configuration that lists the issuers. */
export interface OidcConfig {
    readonly apiServer: { readonly oidc?: readonly OidcIssuer[] | undefined };
}

/** Claims that the API server takes literally, although they look like a path or a boolean. */
export function claimWarnings({ apiServer }: OidcConfig): ConfigProblem[] {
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
