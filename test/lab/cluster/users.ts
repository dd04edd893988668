import assert from "node:assert/strict";
import { sign } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { succeeds } from "./hardened";

const USER = "ann@example.org";
const USERNAME = "system:serviceaccount:quorate-users:ann-at-example.org";

/** A personal kubeconfig, used through the cluster's endpoint. */
export function personalKubeconfigCases(lab: ClusterLab): void {
    /** The same token, issued earlier: Kubernetes issues none for less than ten minutes. */
    async function backdated(token, seconds) {
        const [header, payload] = token.split(".");
        const claims = JSON.parse(Buffer.from(payload, "base64url").toString());
        for (const name of ["iat", "nbf", "exp"]) claims[name] -= seconds;
        const text = `${header}.${Buffer.from(JSON.stringify(claims)).toString("base64url")}`;
        const key = await lab.on("cp1", "cat /etc/kubernetes/pki/sa.key");
        // A JWT has an ECDSA signature as two numbers, not in DER.
        return `${text}.${sign("sha256", Buffer.from(text), { key, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
    }

    it("audits a personal kubeconfig, and rejects it once it has expired or is revoked", async () => {
        const file = path.join(lab.state, "ann.conf");
        const text = await succeeds(lab.quorate("users", "add", USER, "--role", "view", "--expires", "10m"));
        writeFileSync(file, text, { mode: 0o600 });
        const { token } = parse(text).users[0].user;
        const get = async (...args) => {
            const { status, stderr } = await lab.kubectl("--kubeconfig", file, "get", ...args);
            return status === 0 ? "allowed" : stderr;
        };
        const eventually = (what, observe, expected) =>
            until({ what, deadlineMs: 20_000, observe, satisfied: (seen) => expected.test(seen), describe: String });
        const UNAUTHORIZED = /Unauthorized|must be logged in/;

        await eventually("the role", () => get("pods"), /^allowed$/);
        assert.match(await get("secrets"), /Forbidden/);
        const find = `grep -hF '"username":"${USERNAME}"' /var/log/kubernetes/audit/audit.log || true`;
        const audited = async () => (await Promise.all(["cp1", "cp2", "cp3"].map((cp) => lab.on(cp, find)))).join("\n");
        await eventually("the refused read in an audit log", audited, /"resource":"secrets".*"code":403/);

        assert.equal(await get("pods", "--token", await backdated(token, 120)), "allowed");
        assert.match(await get("pods", "--token", await backdated(token, 700)), UNAUTHORIZED);

        assert.match(await succeeds(lab.quorate("users", "list")), /ann@example\.org +view in all namespaces/);
        await succeeds(lab.quorate("users", "revoke", USER));
        await eventually("the revoked token to be rejected", () => get("pods"), UNAUTHORIZED);
        rmSync(file);
    });
}
