import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { installEngine } from "../../../lab/engine/install";
import { run } from "../../../lab/process";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { pulumiProgram } from "../../engine/support/pulumiProgram";
import { testKey } from "../../fakes/sshServer";
import { fenced, root } from "../../unit/docs/manualText";
import { COLD_BUILD_MS } from "../clusterLab";

const GUIDE = "docs/guide/package.md";
const INIT = fenced("docs/reference/hosts.md", "init");
const ADDRESSES = INIT.match(/\d+\.\d+\.\d+\.\d+/g) ?? [];
const AMONG_HOSTS = ["--require", require.resolve("tsx/cjs"), require.resolve("../amongSshHosts")];

/** A new shell: without the variables of the `npm run` that started the test, or the developer's stack and SSH agent. */
const NEW_SHELL = {
    ...Object.fromEntries(
        Object.keys(process.env)
            .filter((name) => /^(npm_(?!config_registry)|PULUMI_|QUORATE_|SSH_AUTH_SOCK$)/.test(name))
            .map((name) => [name, undefined]),
    ),
    PATH: (process.env["PATH"] ?? "")
        .split(":")
        .filter((directory) => !directory.includes("node_modules"))
        .join(":"),
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
};

/** Replaces a placeholder of the manual. */
function filled(commands: string, placeholder: string, value: string): string {
    assert.ok(commands.includes(placeholder), `no ${placeholder} in:\n${commands}`);
    return commands.replaceAll(placeholder, value);
}

/** Commits the working tree to a new repository, so that uncommitted changes are tested too. */
async function copyCheckout(to: string): Promise<void> {
    const files = await run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
    for (const file of files.split("\0")) {
        if (file === "" || file === "node_modules" || !existsSync(path.join(root, file))) continue;
        cpSync(path.join(root, file), path.join(to, file));
    }
    const commit = "git -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign --message test";
    await run("sh", ["-ec", `git init --quiet; git add --all; ${commit}`], { cwd: to });
    symlinkSync(path.join(root, "node_modules"), path.join(to, "node_modules"));
}

/** Needs root for a network namespace, and the npm registry, but no lab hosts. */
describe("a new user who follows the manual in an empty directory", function () {
    this.timeout(30 * 60_000);
    let base: string;
    let checkout: string;
    let pulumiBinary: string;

    before(async function () {
        this.timeout(COLD_BUILD_MS);
        base = mkdtempSync(path.join(os.tmpdir(), "quorate-install-"));
        checkout = path.join(base, "checkout");
        const pulumi = await pulumiProgram();
        if ("missing" in pulumi) {
            console.log(`    skipped: ${pulumi.missing}`);
            return this.skip();
        }
        pulumiBinary = pulumi.path;
        await ensurePrograms(["ip", "unshare"], new Progress());
        await copyCheckout(checkout);
    });
    after(() => rmSync(base, { recursive: true, force: true }));

    async function installAndPreview(name: string, install: string): Promise<void> {
        const [cwd, home] = [path.join(base, name, "shop"), path.join(base, name, "home")];
        for (const directory of [cwd, path.join(home, ".ssh")]) mkdirSync(directory, { recursive: true });
        await run("bash", ["-ec", install + fenced(GUIDE, "project")], { cwd, env: NEW_SHELL });
        writeFileSync(path.join(cwd, "index.ts"), fenced(GUIDE, "program"));
        writeFileSync(path.join(home, ".ssh/id_ed25519"), testKey().privateKey, { mode: 0o600 });

        const directory = path.join(base, name, "engine");
        const engine = await installEngine({ pulumiBinary, directory });
        const env = { ...NEW_SHELL, ...engine, PATH: `${directory}/bin:${NEW_SHELL.PATH}`, HOME: home };
        const runIsolated = (commands: string) => {
            const args = ["--net", process.execPath, ...AMONG_HOSTS, ADDRESSES.join(), "bash", "-ec", commands];
            return run("unshare", args, { cwd, env });
        };

        const printed = await runIsolated(fenced(GUIDE, "path") + INIT);
        const [, commands] = /^( +mkdir [^]*?^ +pulumi preview .*)$/m.exec(printed) ?? [];
        assert.ok(commands, printed);
        const preview = await runIsolated(commands);
        for (const created of [
            /quorate:index:HaCluster\s+prod\s+create/,
            /command:local:Command\s+cp3-accept\s+create/,
            /quorate:index:HaWorkload\s+shop\s+create/,
            /kubernetes:apps\/v1:Deployment\s+shop-deployment\s+create/,
        ]) {
            assert.match(preview, created);
        }
    }

    it("previews HaCluster and HaWorkload, installed from the tarball", async () => {
        await run("npm", ["pack"], { cwd: checkout, env: NEW_SHELL });
        await installAndPreview("tarball", filled(fenced(GUIDE, "tarball"), "/path/to", checkout));
    });

    it("previews HaCluster and HaWorkload, installed from a git URL", async () => {
        const url = pathToFileURL(checkout).href;
        await installAndPreview("git", filled(fenced(GUIDE, "git"), "https://git.example.org/quorate.git", url));
    });
});
