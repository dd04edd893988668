import assert from "node:assert/strict";
import type { PropertyMap } from "../../lab/engine/protocol/values";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { dial } from "../../maintenance/adapters/ssh/sshDial";
import { Duration } from "../../model/duration";
import { requireCliLogin } from "../../components/cluster/settings/cliLogin";
import { freePort } from "../contract/steps/freePort";
import { HOST_KEY_TYPES, OpenSshServer } from "../contract/steps/openSshServer";
import { SshAgent } from "../contract/steps/sshAgent";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";
import { commandSuite, urnOf } from "./support/commandSuite";

describe("logins to stock OpenSSH", function () {
    this.timeout(5 * 60_000);
    const suite = commandSuite();
    let agent: SshAgent;
    let sshd: OpenSshServer;
    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["ssh", "ssh-keygen"], new Progress());
        agent = await SshAgent.start();
        sshd = await OpenSshServer.start([agent.trustedCa]);
    });
    beforeEach(() => agent.removeAll());
    after(() => Promise.all([sshd?.stop(), agent?.stop()]));

    const login = (type: (typeof HOST_KEY_TYPES)[number] = "ed25519", server = sshd) => ({
        user: server.user,
        port: server.port,
        hostKey: server.hostKey(type),
    });

    async function cliLogin(ssh = login()): Promise<void> {
        const host = { name: "cp1", address: "127.0.0.1", ssh };
        (await dial(host, { agentSocket: agent.socket }, Duration.seconds(60))).end();
    }

    /** The user's shell is `nologin`, so its message shows that the login succeeded. */
    async function pluginLogin(ssh = login()): Promise<void> {
        const connection: PropertyMap = { host: "127.0.0.1", ...ssh, agentSocketPath: agent.socket, dialErrorLimit: 0 };
        await suite.create(urnOf("remote:Command", "login"), { connection, create: "true" }).catch((error: Error) => {
            if (!error.message.includes("account is currently not available")) throw error;
        });
    }

    describe("with a pinned host key", () => {
        beforeEach(() => agent.addKey(sshd.clientKey));

        for (const type of HOST_KEY_TYPES) it(`quorate accepts an ${type} key`, () => cliLogin(login(type)));

        for (const type of ["ed25519", "ecdsa"] as const)
            it(`the command plugin accepts an ${type} key`, () => pluginLogin(login(type)));

        it("the command plugin fails for an RSA key", () =>
            assert.rejects(pluginLogin(login("rsa")), /no (common algorithm for|matching) host key/));

        it("both accept an RSA key where sshd allows SHA-1 signatures", async () => {
            const legacy = await OpenSshServer.start(["HostKeyAlgorithms +ssh-rsa"]);
            try {
                agent.addKey(legacy.clientKey);
                await pluginLogin(login("rsa", legacy));
                await cliLogin(login("rsa", legacy));
            } finally {
                await legacy.stop();
            }
        });
    });

    describe("with a certificate in the agent", () => {
        beforeEach(() => agent.addCertificate(sshd.user));

        const check = (changes: object = {}, proxy?: ReturnType<typeof login>) => {
            const { user, port, hostKey } = login();
            const first = { name: "cp1", address: "127.0.0.1", hostKey };
            const ssh = { user, port, ...(proxy && { proxy: { host: "127.0.0.1", ...proxy } }) };
            return requireCliLogin({ ssh, hosts: [first, { ...first, name: "cp2", ...changes }] }, agent.socket);
        };

        // Only with the real plugin: the lab's substitute uses the same SSH library as quorate.
        if (process.env["QUORATE_COMMAND_PLUGIN"]) it("the command plugin logs in", () => pluginLogin());

        it("quorate fails, and reports that it needs a plain key", () =>
            assert.rejects(cliLogin(), /login as daemon .* refused: .*SSH certificates .* not supported/));

        it("a new cluster is refused, with the fix", () =>
            assert.rejects(check(), /SSH certificate.*the login to cp1 .* failed: .*authorized_keys/));

        it("a new cluster is accepted if the agent also has an authorized key", async () => {
            agent.addKey(sshd.clientKey);
            await check();
            await check({}, login());
            await cliLogin();
            await pluginLogin();
        });

        it("a new cluster is refused if any host rejects that key, is unreachable or has another host key", async () => {
            agent.addKey(sshd.clientKey);
            const hosts = [{ sshUser: "other" }, { sshPort: await freePort() }, { hostKey: sshd.hostKey("stranger") }];
            for (const host of hosts) {
                await assert.rejects(check(host), /the login to cp2 /);
                await assert.rejects(check(host, login()), /the login to cp2 /);
            }
        });

        it("no host is checked once the agent has only plain keys", async () => {
            agent.removeAll();
            agent.addKey(sshd.clientKey);
            await check({ sshPort: await freePort() });
        });
    });
});
