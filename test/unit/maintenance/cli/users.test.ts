import assert from "node:assert/strict";
import { closeSync, mkdtempSync, openSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readKubeconfig } from "../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { addUser } from "../../../../maintenance/adapters/users/addUser";
import { clusterEntry } from "../../../../maintenance/adapters/users/personalKubeconfig";
import { accountName, parseUserName } from "../../../../maintenance/base/userName";
import { run } from "../../../../maintenance/cli/main";
import { watchedOutput } from "../../../../maintenance/cli/processIo";
import { restorePlanText } from "../../../../maintenance/report/restoreText";
import { Duration } from "../../../../model/duration";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";

const kubeconfig = (cluster = {}, user = {}) =>
    JSON.stringify({
        clusters: [{ name: "c", cluster: { server: "https://127.0.0.1:1", ...cluster } }],
        contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
        users: [{ name: "u", user }],
        "current-context": "x",
    });
const accessOf = (cluster, user = {}) => readKubeconfig({ subject: "test", text: kubeconfig(cluster, user) });

describe("personal kubeconfigs", function () {
    this.timeout(60_000);
    let directory;
    before(() => void (directory = mkdtempSync(join(tmpdir(), "quorate-users-"))));
    after(() => rmSync(directory, { recursive: true }));

    it("name a ServiceAccount after a name or an e-mail address", () => {
        assert.deepEqual(
            ["ann", "Shop_CI", "Pat.O'Neil+k8s@Example.org"].map((name) => accountName(parseUserName(name))),
            ["ann", "shop-ci", "pat.o-neil-k8s-at-example.org"],
        );
        for (const name of ["", "Default", "a b", "../x", "a/b", "a@", "a@b@c", "a..b", "jörg", "a\n", "a".repeat(129)])
            assert.throws(() => parseUserName(name), RangeError, name);
    });

    for (const [words, message] of [
        [["ann"], /required option '--role/],
        [["", "--role", "view"], /expected a name or an e-mail address/],
        [["ann", "--role", ""], /expected the name of a role/],
        [["ann", "--role", ".."], /expected the name of a role/],
        [["ann", "--role", "edit", "-n", ""], /expected the name of one namespace/],
        [["ann", "--role", "edit", "-n", "a,b"], /expected the name of one namespace/],
        [["ann", "--role", "edit"], /could become an administrator.*--namespace.*cluster-admin/],
        [["ann", "--role", "admin"], /could become an administrator/],
        [["ann", "--role", "view", "--expires", "9m"], /expected 10m to 3650d/],
        [["ann", "--role", "view", "--expires", "3651d"], /expected 10m to 3650d/],
    ])
        it(`are refused for ${JSON.stringify(words)}`, async () => {
            const { io, printed } = fakeIo();
            assert.equal(await run(["users", "add", ...words], io), 2);
            assert.match(printed().err, message);
        });

    it("have the administrator's server, but not the proxy, and verify the server", () => {
        const cluster = { server: "https://api.example.org", "tls-server-name": "kubernetes" };
        const entry = clusterEntry(accessOf({ ...cluster, "proxy-url": "http://me:secret@proxy" }), sampleInventory());
        assert.deepEqual(entry.cluster, cluster);
        for (const unverified of [{ "insecure-skip-tls-verify": true }, { server: "http://127.0.0.1:1" }])
            assert.throws(() => clusterEntry(accessOf(unverified), undefined), /does not verify the API server/);
    });

    it("make their output file private, or are not issued", async () => {
        const file = join(directory, "ann.conf");
        const fd = openSync(file, "w", 0o644);
        watchedOutput({ fd }).output.makePrivate();
        closeSync(fd);
        assert.equal(statSync(file).mode & 0o777, 0o600);

        writeFileSync(file, kubeconfig());
        const { io, printed } = fakeIo({ stdout: watchedOutput({ fd: -1 }).output });
        assert.equal(await run(["users", "add", "ann", "--role", "view", "--kubeconfig", file], io), 4);
        assert.match(printed().err, /other users could read the output file/);
    });

    it("quote no damaged response, which may have a token", async () => {
        const metadata = { name: "ann", labels: { "quorate.dev/users": "true" } };
        const object = JSON.stringify({ apiVersion: "v1", kind: "List", metadata, items: [] });
        const call = async ({ path }) => Buffer.from(path.endsWith("/token") ? "eyJsecret" : object);
        const request = { user: "ann", role: "view", lifetime: Duration.days(1) };
        await assert.rejects(addUser({ call }, request, assert.fail), {
            message: /^the API server's response to a token request has no token; run the command again$/,
        });
    });

    it("have an expiry that is read only from a token which nothing renews", () => {
        const jwt = (claims) => `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.c2ln`;
        const sub = "system:serviceaccount:quorate-users:ann";
        const token = jwt({ sub, exp: 2000 });
        assert.deepEqual(accessOf({}, { token }).tokenExpiry, new Date(2_000_000));
        const login = jwt({ sub: "ann", exp: 4e9 });
        for (const user of [{ token: login }, { "auth-provider": { name: "oidc", config: { "id-token": login } } }])
            assert.deepEqual(accessOf({}, user).tokenExpiry, new Date(4e12));
        const tokenFile = join(directory, "token");
        writeFileSync(tokenFile, token);
        const others = ["opaque", jwt(null), jwt({ sub }), jwt({ sub, exp: 1e99 })];
        for (const user of [{ token, tokenFile }, ...others.map((other) => ({ token: other }))])
            assert.equal(accessOf({}, user).tokenExpiry, undefined);
    });

    it("that were revoked are named in the plan of a restore", () => {
        const snapshot = { name: "s", takenAt: new Date().toISOString(), database: { revision: 1 } };
        const text = restorePlanText({ snapshot, hosts: ["cp1"], objects: [] }, new Date(), "up");
        assert.match(text, /Revoked users stay revoked/);
    });
});
