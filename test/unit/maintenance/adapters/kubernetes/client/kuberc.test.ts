import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { readKubeconfig } from "../../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { kubeconfigOf } from "../../../../../fakes/apiServer";

const HEAD = "apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\n";
const DENY = `${HEAD}credentialPluginPolicy: DenyAll\n`;
const allowing = (entries) => `${HEAD}credentialPluginPolicy: Allowlist\ncredentialPluginAllowlist: [${entries}]\n`;

describe("the credential plugin policy of a kuberc", () => {
    const original = process.env;
    let home;
    beforeEach(() => {
        home = mkdtempSync(join(tmpdir(), "quorate-kuberc-"));
        for (const name of [".kube", "bin", "other"]) mkdirSync(join(home, name));
        for (const name of ["bin", "other"]) {
            const script = `#!/bin/sh\n: >"$1/ran"\necho '{"status":{"token":"${name}"}}'`;
            writeFileSync(join(home, name, "login"), script, { mode: 0o755 });
        }
        process.env = { HOME: home, PATH: join(home, "bin") };
    });
    afterEach(() => {
        process.env = original;
        mock.restoreAll();
        rmSync(home, { recursive: true });
    });

    /** Returns the token, which names the directory of the plugin that ran. `~` is the home directory. */
    async function logIn(kuberc, { command = "login", env = [], user = {} } = {}) {
        if (kuberc !== undefined) writeFileSync(join(home, ".kube/kuberc"), kuberc.replaceAll("~", home));
        const exec = { command: command.replace("~", home), args: [home], env };
        const text = kubeconfigOf("https://127.0.0.1:1", "", {}, { exec, ...user });
        const { headers } = await readKubeconfig({ subject: "test", text }).credentials();
        return headers.authorization.replace("Bearer ", "");
    }

    for (const [name, kuberc, command] of [
        ["no file", undefined],
        ["an empty file", ""],
        ["no policy", `${HEAD}aliases: []`],
        ["AllowAll", `${HEAD}credentialPluginPolicy: AllowAll`],
        ["its name", allowing("{ command: aws }, { command: login }")],
        ["its name, under the key of kubectl 1.35", allowing("{ name: login }")],
        ["the path that its name resolves to", allowing("{ command: ~/bin/login }")],
        ["the name that resolves to its path", allowing("{ command: login }"), "~/bin/login"],
    ])
        it(`lets a plugin run with ${name}`, async () => assert.equal(await logIn(kuberc, { command }), "bin"));

    for (const [name, kuberc, message, command] of [
        ["DenyAll", DENY, /kuberc[^]*DenyAll.*login/],
        ["DenyAll in a later document", `kind: Other\n---\n${DENY}`, /DenyAll/],
        ["another name", allowing("{ command: aws }"), /does not list.*login/],
        ["its name in another directory", allowing("{ command: login }"), /does not list/, "~/other/login"],
        ["a mistyped policy", `${HEAD}credentialPluginPolicy: denyall`, /AllowAll, DenyAll or Allowlist/],
        ["an empty allowlist", allowing(""), /does not list/],
        ["an allowlist without its policy", `${HEAD}credentialPluginAllowlist: [{ command: aws }]`, /Allowlist/],
    ])
        it(`keeps a plugin from running with ${name}`, async () => {
            await assert.rejects(logIn(kuberc, { command }), { name: "ConfigError", message });
            assert.ok(!existsSync(join(home, "ran")));
        });

    it("cannot be bypassed with a PATH in the kubeconfig", async () => {
        const env = [{ name: "PATH", value: join(home, "other") }];
        assert.equal(await logIn(allowing("{ command: login }"), { env }), "bin");
    });

    it("does not concern a user whose plugin is not needed", async () =>
        assert.equal(await logIn(DENY, { user: { token: "own" } }), "own"));

    for (const variable of [{ KUBERC: "off" }, { KUBECTL_KUBERC: "false" }])
        it(`is off with ${JSON.stringify(variable)}`, async () => {
            Object.assign(process.env, variable);
            assert.equal(await logIn(DENY), "bin");
        });

    it("is read from $KUBERC, which must be valid", async () => {
        process.env.KUBERC = join(home, "named");
        await assert.rejects(logIn(HEAD), /named.*cannot be read/);
        writeFileSync(process.env.KUBERC, "{");
        await assert.rejects(logIn(HEAD), /no valid Preference/);
        writeFileSync(process.env.KUBERC, DENY);
        await assert.rejects(logIn(HEAD), /DenyAll/);
    });

    it("is ignored with a warning if the default file is invalid", async () => {
        const write = mock.method(process.stderr, "write", () => true);
        assert.equal(await logIn("{"), "bin");
        assert.match(write.mock.calls[0].arguments[0], /warning: .*kuberc.*no valid Preference/);
    });
});
