import assert from "node:assert/strict";
import { Environment } from "@marcbachmann/cel-js";
import { parse } from "yaml";
import { clusterWarnings } from "../../../../model/clusterWarnings";
import { apiServerFiles } from "../../../../steps/controlPlane/componentFiles";
import { configWith } from "../../model/sampleConfig";

const configOf = (keys) =>
    configWith((input) => (input.apiServer = { oidc: [{ issuer: "https://a.example", audiences: ["k"], ...keys }] }));
const fileOf = (keys) => apiServerFiles(configOf(keys))["authentication-config"]!;
const jwtOf = (keys) => parse(fileOf(keys).content).jwt[0];

const cel = new Environment({ enableOptionalTypes: true }).registerVariable("claims", "map");
const evaluate = ({ expression }, claims) => cel.evaluate(expression, { claims });

describe("an OIDC issuer", () => {
    it("with plain claims keeps the released file, so that no API server restarts", () => {
        const keys = { groupsClaim: "https://a.example/groups", requiredClaims: { hd: "a.example", b: "true" } };
        assert.equal(fileOf(keys).path, "/etc/kubernetes/quorate/authentication-3cd171380008.yaml");
    });

    for (const [claim, value, other] of [
        ["email_verified", true, false],
        ['https://a.example/"level"', 2, 3],
        ["in", false, true],
    ] as const) {
        it(`can require ${claim}: ${value}, which a token may also have as text`, () => {
            const [text, typed] = jwtOf({ requiredClaims: { [claim]: value, hd: "a" } }).claimValidationRules;
            assert.deepEqual(text, { claim: "hd", requiredValue: "a" });
            const tokens = [{ [claim]: value }, { [claim]: String(value) }, { [claim]: other }, {}];
            assert.deepEqual(
                tokens.map((claims) => evaluate(typed, claims)),
                [true, true, false, false],
            );
        });
    }

    it("reads Keycloak's nested roles, and gives a token without roles no groups", () => {
        const groupsOf = (groupsClaim, claims) => evaluate(jwtOf({ groupsClaim }).claimMappings.groups, claims);
        assert.deepEqual(groupsOf("realm_access.roles", { realm_access: { roles: ["a"] } }), ["oidc:a"]);
        assert.deepEqual(groupsOf("realm_access.roles", {}), []);
        const claims = { resource_access: { "my-client": { roles: ["b"] } } };
        assert.deepEqual(groupsOf("resource_access.my-client.roles", claims), ["oidc:b"]);
    });

    it("takes CEL expressions, and keeps the prefixes", () => {
        const rule = { expression: "claims.level > 1", message: "too low" };
        const { claimMappings, claimValidationRules } = jwtOf({
            usernameExpression: "has(claims.a) ? claims.a.name : claims.sub",
            groupsExpression: "claims.a.teams",
            groupsPrefix: 'x"\\',
            claimValidationRules: [rule],
        });
        const claims = { a: { name: "ann", teams: ["t"] } };
        assert.deepEqual(claimValidationRules, [rule]);
        assert.equal(evaluate(claimMappings.username, claims), "oidc:ann");
        assert.deepEqual(evaluate(claimMappings.groups, claims), ['x"\\t']);
        assert.deepEqual(Object.values(claimMappings).flatMap(Object.keys), ["expression", "expression"]);
    });

    it("is refused with an expression that is not CEL", () => {
        for (const groupsExpression of ["claims.", "a) + (b", "a // b"])
            assert.throws(() => configOf({ groupsExpression }), /groupsExpression: .*write a CEL expression/);
    });

    it("gets a warning for a claim that is probably not meant literally", () => {
        const keys = { usernameClaim: "user.name", groupsClaim: "a.b", requiredClaims: { email_verified: "true" } };
        assert.deepEqual(
            clusterWarnings(configOf(keys)).map(({ path }) => path.replace("apiServer.oidc[0].", "")),
            ["usernameClaim", "groupsClaim", "requiredClaims.email_verified"],
        );
        for (const groupsClaim of ["realm_access.roles", "https://a.example/groups"])
            assert.deepEqual(clusterWarnings(configOf({ groupsClaim, requiredClaims: { a: true } })), []);
    });
});
