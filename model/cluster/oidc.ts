import { z } from "zod";
import { caSchema } from "../caCertificates";
import { urlLike } from "../fields";

const wordSchema = z.string().regex(/^\P{Cc}+$/u, { error: "write one line of text" });
const prefixSchema = z
    .string()
    .regex(/^(?!system:)\P{Cc}*$/u, { error: "write one line of text that does not start with `system:`" })
    .refine((prefix) => prefix !== "-", { error: 'would be taken literally; write "" for no prefix' })
    .default("oidc:");

const issuerSchema = z.strictObject({
    issuer: urlLike(
        /^https:\/\/[A-Za-z0-9.:-]+(\/[\w.~%/-]*)?$/,
        // Without the value: it may hold a password.
        () => "is not an HTTPS URL without user and query; write for example https://login.example.org/realms/main",
    )
        .refine((url) => !url.includes("/.well-known/"), {
            error: "is the discovery URL; omit /.well-known/ and the rest",
        })
        .meta({ description: "The issuer's URL, exactly as in the `iss` claim of its tokens.", later: "yes" }),
    audiences: z
        .array(wordSchema)
        .min(1, { error: "is empty; list the client ID" })
        .meta({ description: "Client IDs. A token's `aud` claim must have one of them.", later: "yes" }),
    ca: caSchema.optional().meta({
        description: "PEM certificates of the private CA that signed the issuer's certificate.",
        later: "yes",
    }),
    usernameClaim: wordSchema.default("sub").meta({ description: "The claim with the user name.", later: "yes" }),
    usernamePrefix: prefixSchema.meta({ description: "Put before each user name.", later: "yes" }),
    groupsClaim: wordSchema.optional().meta({ description: "The claim with the user's groups.", later: "yes" }),
    groupsPrefix: prefixSchema.meta({ description: "Put before each group.", later: "yes" }),
    requiredClaims: z
        .record(wordSchema, wordSchema)
        .default({})
        .meta({ description: "Claims that a token must have, with their values.", later: "yes" }),
});

/** The API server accepts no more. */
export const oidcSchema = z.array(issuerSchema).max(64);

/** One entry of `apiServer.oidc`. */
export type OidcIssuer = z.output<typeof issuerSchema>;
