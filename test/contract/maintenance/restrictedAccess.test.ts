import assert from "node:assert/strict";
import { readReadiness } from "../../../maintenance/adapters/kubernetes/apiServer";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readJson, writeJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { accessTo } from "../../../maintenance/cli/clusterAccess";
import { openRemote } from "../../../maintenance/cli/openRemote";
import { Duration } from "../../../model/duration";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { fakeIo } from "../../fakes/fakeIo";
import { testCa } from "../../fakes/testCertificates";
import { missingForLab } from "../../runner/steps";
import { freePort } from "../steps/freePort";
import { LoginServer } from "./loginServer";

const timeout = Duration.seconds(100);

describe("a real sshd with restrictions", function () {
    this.timeout(4 * timeout.milliseconds);
    let sshd, api, authority, remote;

    before(async function () {
        if (missingForLab() !== undefined) return this.skip();
        sshd = await LoginServer.start({ sshd: "MaxSessions 2", sudoers: "Defaults:deploy requiretty" });
        authority = testCa();
        api = await startApiServer(authority, {
            "/readyz": { body: "ok" },
            "/large": { body: { items: ["x".repeat(3e6)] } },
        });
    });
    after(() => Promise.all([sshd?.stop(), api?.close()]));

    const host = (user = "root") => ({
        name: "cp1",
        role: "control-plane",
        address: "127.0.0.1",
        ssh: { user, port: sshd.port, hostKey: sshd.read("host.pub") },
    });

    /** An unreachable proxy simulates the missing route to the API. */
    async function withoutRoute(ca = authority.pem) {
        const kubeconfig = kubeconfigOf(api.url, ca, { "proxy-url": `http://127.0.0.1:${await freePort()}` });
        const inventory = { caHash: "", hosts: [host()], endpoint: { address: "127.0.0.1", port: api.port } };
        return accessTo({ inventory, kubeconfig }, {}, {}, remote);
    }

    for (const ssh of ["openssh", "builtin"]) {
        describe(`with --ssh ${ssh}`, () => {
            before(async () => {
                const options = {
                    ssh,
                    sshConfig: "/dev/null",
                    identity: sshd.file("client"),
                    explicitTimeout: timeout,
                };
                remote = await openRemote(options, fakeIo({ environment: { PATH: process.env.PATH } }).io);
            });
            after(() => remote?.close());

            it("runs more commands than MaxSessions, each once", async () => {
                const numbers = ["1", "2", "3", "4", "5", "6"];
                await Promise.all(numbers.map((n) => remote.exec(host(), `echo ${n} >>${sshd.file(ssh)}; sleep 0.3`)));
                assert.deepEqual(sshd.read(ssh).split("\n").sort(), numbers);
            });

            it("names the sudoers line that lifts requiretty", () =>
                assert.rejects(remote.exec(host("deploy"), "true"), /Defaults:deploy !requiretty/));

            it("carries API reads, writes and readiness checks", async () => {
                const access = await withoutRoute();
                const caller = openApiCaller(access, [api.url], timeout);
                for (let round = 0; round < 2; round++)
                    assert.equal((await readJson(caller, "/large")).items[0].length, 3e6);
                assert.equal((await writeJson(caller, "POST", { path: "/large", object: {} })).items.length, 1);
                const path = { address: "127.0.0.1", port: api.port, identity: "127.0.0.1" };
                const { status, certificateProblem } = await readReadiness(access, timeout, path);
                assert.deepEqual([status, certificateProblem], [200, undefined]);
            });

            it("verifies the API server's certificate through the tunnel", async () => {
                const caller = openApiCaller(await withoutRoute(testCa().pem), [api.url], timeout);
                await assert.rejects(readJson(caller, "/large"), /certificate/);
            });

            it("reports both routes if neither works", async () => {
                const caller = openApiCaller(await withoutRoute(), [`https://127.0.0.1:${await freePort()}`], timeout);
                await assert.rejects(readJson(caller, "/large"), /ECONNREFUSED.*cp1: .*AllowTcpForwarding/);
            });

            it("opens no tunnel once it is closed, which would keep the process alive", async () => {
                remote.close();
                await assert.rejects(remote.connect(host(), api.port), /closed/);
            });
        });
    }
});
