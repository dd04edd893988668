import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { sign } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import ts from "typescript";
import { parse, stringify } from "yaml";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { until } from "../../lab/wait";
import { keyHashes } from "../../maintenance/adapters/host/keyHashes";
import { openApiCaller } from "../../maintenance/adapters/kubernetes/client/apiCaller";
import { patchBody, readBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../maintenance/adapters/kubernetes/client/kubeconfig";
import { addUser } from "../../maintenance/adapters/users/addUser";
import { listBindings, roleOf } from "../../maintenance/adapters/users/listUsers";
import { revokeUser } from "../../maintenance/adapters/users/revokeUser";
import { run } from "../../maintenance/cli/main";
import { Duration } from "../../model/duration";
import { apiServerFiles } from "../../steps/controlPlane/componentFiles";
import { killAndWait } from "../contract/steps/killAndWait";
import { JAVASCRIPT, pulumiProject } from "../engine/support/pulumiProject";
import { CLUSTER_FILE } from "../fakes/existingCluster";
import { fakeIo } from "../fakes/fakeIo";
import { fenced } from "../unit/docs/manualText";
import { configWith } from "../unit/model/sampleConfig";
import { startApiServer } from "./startApiServer";

const DAY = 86_400_000;
const claimsOf = (token) => JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
const eventually = (what, observe, satisfied) =>
    until({ what, deadlineMs: 60_000, observe, satisfied, describe: (last) => String(last) });

describe("personal kubeconfigs, on a real API server with quorate's audit policy", function () {
    this.timeout(10 * 60_000);
    let directory, programs, server, controllers, admin;
    let files = 0;
    const tokens = [];

    const kubectlAs = async (kubeconfig, ...args) => {
        const options = ["--kubeconfig", kubeconfig, "--cache-dir", `${directory}/cache`];
        return (await promisify(execFile)(path.join(programs, "kubectl"), [...options, ...args])).stdout.trim();
    };
    const kubectl = (line) => kubectlAs(server.kubeconfig, ...line.split(" "));

    async function quorate(line, kubeconfig = server.kubeconfig) {
        const { io, printed } = fakeIo();
        const code = await run([...line.split(" "), "--kubeconfig", kubeconfig], io);
        assert.doesNotMatch(printed().err, /eyJ/, "a token on standard error");
        return { code, ...printed() };
    }

    function saved(text) {
        const file = path.join(directory, `${++files}.conf`);
        writeFileSync(file, text);
        return file;
    }

    async function add(line) {
        const { code, out, err } = await quorate(`users add ${line}`);
        assert.equal(code, 0, err);
        const { token } = parse(out).users[0].user;
        tokens.push(token);
        return { file: saved(out), config: parse(out), token, err };
    }

    async function refused(line, message, kubeconfig?) {
        const { code, out, err } = await quorate(line, kubeconfig);
        assert.deepEqual([code, out], [4, ""], err);
        assert.match(err, message);
        return err;
    }

    const listed = async (name) =>
        JSON.parse((await quorate("users list --json")).out).users.find((user) => user.name === name);

    function statusOf(token, resource = "namespaces/shop/pods") {
        const credentials = async () => ({
            ...(await admin.credentials()),
            headers: { authorization: `Bearer ${token}` },
        });
        const api = openApiCaller({ ...admin, credentials }, [admin.server], Duration.seconds(30));
        return readBody(api, { path: `/api/v1/${resource}` }).then(
            () => 200,
            (error) => error.code,
        );
    }

    const untilStatus = (status, token, resource?) =>
        eventually(
            `status ${status}`,
            () => statusOf(token, resource),
            (code) => code === status,
        );

    before(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-users-"));
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        programs = await ensureArtifact(kubernetes, new Progress());
        const policy = saved(apiServerFiles(configWith(() => undefined))["audit-policy-file"].content);
        server = await startApiServer([
            "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
            "--service-account-max-token-expiration=2400h",
            `--audit-policy-file=${policy}`,
            `--audit-log-path=${directory}/audit.log`,
        ]);
        admin = readKubeconfig({ subject: "test", text: readFileSync(server.kubeconfig, "utf8") });
        // The roles view and edit are empty, and a quota has no effect, without these controllers.
        const flags = [
            "--controllers=clusterrole-aggregation,resourcequota",
            "--leader-elect=false",
            "--secure-port=0",
        ];
        controllers = spawn(
            path.join(programs, "kube-controller-manager"),
            [`--kubeconfig=${server.kubeconfig}`, ...flags],
            { stdio: "ignore" },
        );
        await kubectl("create namespace shop");
        await eventually(
            "the roles",
            () => kubectl("get clusterrole edit -o json"),
            (text) => /pods\/log/.test(text),
        );
    });
    after(async () => {
        await killAndWait(controllers);
        await server?.stop();
        if (directory !== undefined) rmSync(directory, { recursive: true });
    });

    // The first test: no user has been added yet.
    it("leaves alone a namespace of its name that is not its own, until the printed command is run", async () => {
        assert.match((await quorate("users list")).out, /^There are no users/);
        await kubectl("create namespace quorate-users");
        await kubectl("create serviceaccount theirs -n quorate-users");
        const err = await refused("users add ann --role view", /quorate has not created it/);
        await refused("users revoke theirs", /there is no user theirs/);
        assert.equal(await listed("theirs"), undefined);
        assert.equal(await kubectl("get quota,serviceaccounts -n quorate-users -o name"), "serviceaccount/theirs");
        await kubectl(/`kubectl ([^`]+)`/.exec(err)[1]);
        await add("ann --role view");
        await refused("users add theirs --role view", /belongs to another tool/);

        // No controller deletes namespaces here.
        const namespace = "/api/v1/namespaces/quorate-users";
        for (const below of ["/resourcequotas", "/serviceaccounts"])
            await writeJson(server.api, "DELETE", { path: namespace + below });
        const deleted = await writeJson(server.api, "DELETE", { path: namespace });
        await writeJson(server.api, "PUT", { path: `${namespace}/finalize`, object: { ...deleted, spec: {} } });
        await assert.rejects(readBody(server.api, { path: namespace }), { code: 404 });
    });

    it("lets a viewer read pods but no Secrets, and names the user in the audit log", async () => {
        const { file, token, err } = await add("Ann@Example.org --role view");
        assert.match(err, /^quorate: ann@example.org has the role view in all namespaces until [^\n]* UTC\n$/);
        await untilStatus(200, token, "pods");
        await assert.rejects(kubectlAs(file, "get", "secrets", "-n", "shop"), /Forbidden.*ann-at-example\.org/);
        const { username, roles, expires } = await listed("ann@example.org");
        assert.deepEqual(roles, [{ role: "view" }]);
        assert.ok(Math.abs(Date.parse(expires) - Date.now() - 30 * DAY) < 600_000, expires);
        assert.equal(username, "system:serviceaccount:quorate-users:ann-at-example.org");
        await eventually(
            "the refused read in the audit log",
            async () => readFileSync(`${directory}/audit.log`, "utf8").split("\n"),
            (lines) =>
                lines.some((line) => line.includes(`"username":"${username}"`) && /secrets.*"code":403/.test(line)),
        );
    });

    it("admits no pod in the users' namespace", async () => {
        await add("pia --role view");
        const start = () => kubectl("run pod --image=none -n quorate-users --dry-run=server").catch(String);
        await eventually("the quota", start, (text) => /exceeded quota: no-pods/.test(text));
    });

    it("confines a role to one namespace, which kubectl uses by default", async () => {
        await kubectl("create namespace no");
        const { file, token } = await add("ci --role edit --namespace no");
        await untilStatus(200, token, "namespaces/no/secrets");
        assert.equal(await statusOf(token), 403);
        assert.match(await kubectlAs(file, "create", "configmap", "made", "-o", "json"), /"namespace": "no"/);
        await kubectl("create role reader --verb=list --resource=pods -n shop");
        await untilStatus(200, (await add("rex --role reader -n shop")).token);
    });

    it("rejects a revoked and a replaced token, and gives the new one only the smaller role", async () => {
        const [lost, large] = [await add("bob --role view"), await add("eve --role cluster-admin")];
        await Promise.all([lost, large].map(({ token }) => untilStatus(200, token)));
        assert.match((await quorate("users revoke BOB")).out, /^Revoked bob\./);
        assert.equal(await listed("bob"), undefined);
        assert.doesNotMatch(await kubectl("get clusterrolebindings -o name"), /:bob/);
        const [again, small] = [await add("bob --role view"), await add("eve --role view -n shop")];
        assert.match(small.err, /earlier kubeconfig \(cluster-admin in all namespaces\) is revoked/);
        await Promise.all([lost, large].map(({ token }) => untilStatus(401, token)));
        assert.deepEqual([await statusOf(again.token), await statusOf(small.token)], [200, 200]);
        assert.equal(await statusOf(small.token, "namespaces/shop/secrets"), 403);
        assert.match((await quorate("users list", lost.file)).err, /401.*may have been revoked/);
    });

    it("rejects an expired token", async () => {
        const { token, config } = await add("tim --role view --expires 10m");
        const claims = claimsOf(token);
        assert.equal(claims.exp - claims.iat, 600);
        // No token is issued for less than ten minutes, so the same one is backdated with this server's key.
        const issuedAgo = (seconds) => {
            const times = Object.fromEntries(["iat", "nbf", "exp"].map((name) => [name, claims[name] - seconds]));
            const text = `${token.split(".")[0]}.${Buffer.from(JSON.stringify({ ...claims, ...times })).toString("base64url")}`;
            const key = readFileSync(path.join(path.dirname(server.kubeconfig), "signing"));
            return `${text}.${sign("sha256", Buffer.from(text), key).toString("base64url")}`;
        };
        await untilStatus(200, issuedAgo(300));
        assert.equal(await statusOf(issuedAgo(700)), 401);
        config.users[0].user.token = issuedAgo(700);
        assert.match((await quorate("users list", saved(stringify(config)))).err, /401.*token .* expired at 20/);
    });

    it("lists a user as rejected once the key that signed the token is retired", async () => {
        const { token } = await add("bea --role view");
        assert.equal((await listed("bea")).keyRetired, undefined);
        const account = "-n quorate-users serviceaccount bea";
        const { kid } = JSON.parse(Buffer.from(token.split(".")[0], "base64url").toString());
        assert.equal(
            JSON.parse(await kubectl(`get ${account} -o json`)).metadata.annotations["quorate.dev/key-id"],
            kid,
        );
        await kubectl(`annotate --overwrite ${account} quorate.dev/key-id=retired`);
        assert.equal((await listed("bea")).keyRetired, true);
        assert.match((await quorate("users list")).out, /^ *bea .*rejected since a key rotation/m);
    });

    it("reports the expiry that the API server has shortened", async () => {
        const { token, err } = await add("sam --role view --expires 365d");
        assert.match(err, /warning: that is earlier than --expires/);
        const { exp, iat } = claimsOf(token);
        assert.equal((exp - iat) * 1000, 100 * DAY);
        assert.ok(Math.abs(Date.parse((await listed("sam")).expires) - exp * 1000) < 5000);
    });

    it("refuses a mistake before it changes anything", async () => {
        const { file } = await add("a_b --role cluster-admin");
        const state = () => kubectl("get serviceaccounts,clusterrolebindings,rolebindings -A -o json");
        const limited = await add("lim --role admin -n shop");
        const before = await state();
        await refused("users add a_b --role veiw", /there is no ClusterRole veiw/);
        await refused("users add a_b --role view -n shpo", /there is no namespace shpo/);
        await refused("users add a_b --role edit -n quorate-users", /could act as any user/);
        await refused("users add a+b --role view", /belongs to the user a_b/);
        await refused("users add a_b --role view", /you are using the kubeconfig of a_b/, file);
        await refused("users revoke a+b", /there is no user a\+b/);
        await refused("users revoke nobody", /nothing was revoked/);
        assert.match((await quorate("users add a_b --role cluster-admin", limited.file)).err, /403/);
        assert.equal(await state(), before);
    });

    it("shows a role on one line, whatever its name is", async () => {
        await add("lee --role view");
        await kubectl("create rolebinding odd -n shop --clusterrole=a\nquorate: --serviceaccount=quorate-users:lee");
        assert.doesNotMatch((await quorate("users revoke lee")).err, /^quorate: in shop/m);
    });

    it("shows and keeps a binding that another tool has created", async () => {
        await add("max --role view");
        await kubectl("create rolebinding extra -n shop --clusterrole=admin --serviceaccount=quorate-users:max");
        assert.match((await quorate("users list")).out, /max +view in all namespaces, admin in shop +20/);
        assert.match((await quorate("users revoke max")).err, /RoleBinding extra, .* a later user max the role admin/);
        assert.match((await add("max --role view")).err, /RoleBinding extra, .* also gives max the role admin in shop/);
    });

    it("leaves no more access than before when it is killed after any write, and finishes when repeated", async () => {
        const request = { user: "kim", lifetime: Duration.days(1) };
        const accepted = async () => undefined;
        const small = (api) => addUser(api, { ...request, role: "view", namespace: "shop" }, accepted);
        const bindings = async () =>
            (await listBindings(server.api)).filter(({ metadata }) => metadata.name.endsWith(":kim")).map(roleOf);
        for (const [change, left] of [
            [small, [{ role: "view", namespace: "shop" }]],
            [(api) => revokeUser(api, "kim"), []],
        ]) {
            for (let writes = 1, isKilled = true; isKilled; writes++) {
                const old = await addUser(server.api, { ...request, role: "cluster-admin" }, accepted);
                let count = 0;
                const call = async (sent, options) => {
                    if (count === writes) throw new Error("killed");
                    if (sent.method !== "GET") count++;
                    return server.api.call(sent, options);
                };
                isKilled = await change({ call }).then(
                    () => false,
                    (error) => (assert.equal(error.message, "killed"), true),
                );
                const roles = (await bindings()).map(({ role }) => role);
                const account = await readBody(server.api, {
                    path: "/api/v1/namespaces/quorate-users/serviceaccounts/kim",
                }).then(String, () => "");
                const isOld = account.includes(claimsOf(old.token)["kubernetes.io"].serviceaccount.uid);
                const forbidden = account && (isOld ? "view" : "cluster-admin");
                assert.ok(!roles.includes(forbidden), `after ${writes} writes: ${roles}`);
                if (change !== small) assert.ok(!isOld, "the first write revokes");
                if (isKilled) await change(server.api);
                assert.deepEqual(await bindings(), left);
            }
        }
    });

    it("works with a cluster file, and names the cluster's endpoint instead of loopback", async () => {
        const text = CLUSTER_FILE.replace(/sha256:\w+/, keyHashes(admin.certificateAuthority)[0]);
        const cluster = `--cluster ${saved(text.replaceAll("192.0.2.", "127.0.0."))}`;
        const { config } = await add(`joe --role view ${cluster}`);
        assert.equal(config["current-context"], "joe@prod");
        assert.equal(config.clusters[0].cluster.server, "https://api.example.org:6443");
        assert.match((await quorate(`users list ${cluster}`)).out, /^ {2}joe +view in all namespaces/m);
        assert.equal((await quorate(`users revoke joe ${cluster}`)).code, 0);
    });

    it("is left out of an export, whose import would bring back a revoked role", async () => {
        await add("zoe --role edit -n shop");
        const { code, out, err } = await quorate(`export ${directory}/objects`);
        assert.equal(code, 0, err);
        const names = readdirSync(`${directory}/objects`, { recursive: true }).join("\n");
        assert.match(names, /reader/);
        assert.doesNotMatch(names, /zoe|no-pods|ann-at/);
        assert.match(out, /personal kubeconfigs/);
    });

    it("leaves no token in the audit log or in an object", async () => {
        await add("una --role view");
        const stored = readFileSync(`${directory}/audit.log`, "utf8") + (await kubectl("get sa,secrets -A -o json"));
        assert.match(stored, /serviceaccounts\/una\/token/);
        assert.ok(tokens.every((token) => !stored.includes(token.split(".")[2])));
    });

    describe("in an application team's pipeline", () => {
        const { outputText } = ts.transpileModule(fenced("docs/guide/workloads.md", "team"), {
            compilerOptions: { module: ts.ModuleKind.CommonJS },
        });
        const components = JSON.stringify(path.resolve(__dirname, "../../dist/stacks/components"));
        const project = pulumiProject({
            ...JAVASCRIPT,
            "index.js": outputText.replace('"quorate/components"', components),
        });

        /** Stands in for the controllers and the kubelets. */
        async function rollOut(isOver) {
            const deployment = "/apis/apps/v1/namespaces/shop/deployments/shop";
            const read = () => readJson(server.api, deployment).catch(() => undefined);
            await until({
                what: "the Deployment",
                deadlineMs: 300_000,
                observe: read,
                satisfied: (found) => found !== undefined || isOver(),
                describe: () => "not found",
            });
            if (isOver()) return;
            const counts = { replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3 };
            const object = { status: { observedGeneration: 1, ...counts } };
            await patchBody(server.api, "merge", { path: `${deployment}/status`, object });
            await writeJson(server.api, "POST", {
                path: "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices",
                object: {
                    metadata: { name: "shop", labels: { "kubernetes.io/service-name": "shop" } },
                    addressType: "IPv4",
                    endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready: true } }],
                },
            });
        }

        it("deploys the guide's program, and changes nothing after a renewal", async () => {
            async function up(...options) {
                const { file, token } = await add("shop-ci --role edit --namespace shop --expires 90d");
                const words = ["up", "--yes", "--non-interactive", ...options];
                const { code, output } = await project().startProgram("pulumi", words, { KUBECONFIG: file }).end;
                assert.equal(code, 0, output);
                assert.ok(!project().stateText().includes(token));
            }
            let isOver = false;
            await Promise.all([up().finally(() => (isOver = true)), rollOut(() => isOver)]);
            assert.match(
                await kubectl("get deployments,services,pdb,ingresses -n shop -o name"),
                /^(\S+\/shop\n?){4}$/,
            );
            await up("--skip-preview", "--expect-no-changes");
        });
    });
});
