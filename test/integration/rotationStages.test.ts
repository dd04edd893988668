import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { request } from "node:https";
import { untilSucceeds } from "../../lab/wait";
import { certificatesIn } from "../../maintenance/adapters/host/certificateFiles";
import { kubeletRequestScript } from "../../steps/certificates/certificateScripts";
import { keysOnlyScript, renewSecretsScript, writeOwnObjectsScript } from "../../steps/restore/otherClusterScripts";
import { settleScript } from "../../steps/restore/restoreScripts";
import { loadScript } from "../../steps/hostScript";
import { ENCRYPTION, KeyedCluster, PKI } from "./rotation/keyedCluster";
import { LoopbackServers } from "./rotation/loopbackServers";

const ID = "first";
const WAIT = 10 * 60_000;
const ADMIN = "/etc/kubernetes/admin.conf";
const AUTHENTICATION = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";
const CLUSTER_INFO = "/api/v1/namespaces/kube-public/configmaps/cluster-info";
const SECRETS = "/api/v1/namespaces/default/secrets";
const decoded = (text: string) => Buffer.from(text, "base64").toString();
const encoded = (text: string) => Buffer.from(text).toString("base64");

describe("the stages of a key rotation, with a real etcd, API server and controller manager", function () {
    this.timeout(60 * 60_000);
    this.bail(true);
    let cluster: KeyedCluster;
    let servers: LoopbackServers;
    /** What a client or a thief had before the rotation. */
    let old;

    const read = (file: string) => cluster.on("cp1").read(file);
    const pair = (name: string) => ({ cert: read(`${PKI}/${name}.crt`), key: read(`${PKI}/${name}.key`) });
    const userOf = (file: string) => {
        const field = (name: string) => decoded(new RegExp(`${name}-data: (\\S+)`).exec(read(file))[1]);
        return { ca: field("certificate-authority"), cert: field("client-certificate"), key: field("client-key") };
    };
    const call = (options, body?: object): Promise<{ status: number; text: string }> =>
        new Promise((resolve, reject) => {
            const headers = { "content-type": "application/json", ...options.headers };
            request({ host: "127.0.0.1", port: servers.api, agent: false, ...options, headers }, (response) =>
                resolve(
                    response
                        .toArray()
                        .then((chunks) => ({ status: response.statusCode, text: Buffer.concat(chunks).toString() })),
                ),
            )
                .on("error", reject)
                .end(body && JSON.stringify(body));
        });
    const api = async (path: string, body?: object, method = body ? "POST" : "GET") => {
        const { status, text } = await call({ ...userOf("/etc/kubernetes/super-admin.conf"), path, method }, body);
        assert.ok(status < 300, text);
        return JSON.parse(text);
    };
    const etcdctl = (words: string) =>
        cluster.run(
            "cp1",
            `etcdctl --endpoints https://127.0.0.1:2379 --command-timeout 60s --dial-timeout 60s --cacert ${PKI}/etcd/ca.crt --cert ${PKI}/etcd/healthcheck-client.crt --key ${PKI}/etcd/healthcheck-client.key ${words}`,
        );
    const storedKeys = () => [
        ...new Set(etcdctl("get /registry/secrets/ --prefix").match(/(?<=k8s:enc:secretbox:v1:)[\w-]+/g)),
    ];
    const legacyToken = () =>
        untilSucceeds("a token", WAIT, async () => decoded((await api(`${SECRETS}/robot`)).data.token));
    const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

    /** Which of the old credentials are accepted. Their client trusts only the old CA, like a pod that has read it once. */
    async function accepted(): Promise<string[]> {
        const results = await Promise.all(
            Object.entries(old.users).map(async ([name, user]) => {
                const path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
                const { status, text } = await call({ ...user, ca: old.ca, path, method: "POST" }, {});
                assert.ok([201, 401].includes(status), text);
                return status === 201 ? [name] : [];
            }),
        );
        const etcd = (name, ca) =>
            call({ ...old.etcd, ca, port: servers.etcd, path: "/version" }).then(
                () => [name],
                () => [],
            );
        return [...results, await etcd("etcd", read(`${PKI}/etcd/ca.crt`)), await etcd("scraper", old.etcd.ca)].flat();
    }
    const ALL = ["admin", "front proxy", "token", "token Secret", "etcd", "scraper"];

    async function restartAt(stage): Promise<void> {
        await servers.stop();
        await cluster.change("cp1", ID, stage);
        await servers.start();
    }

    /** The issuer of a certificate that the controller manager signs for a kubelet. */
    async function signer(name: string): Promise<string> {
        const requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        const pem = cluster.run("cp1", `mkdir -p /var/lib/kubelet/pki\n${kubeletRequestScript("w1")}`);
        const spec = {
            request: encoded(pem),
            signerName: "kubernetes.io/kube-apiserver-client-kubelet",
            usages: ["digital signature", "client auth"],
        };
        const created = await api(requests, { metadata: { name }, spec });
        await api(
            `${requests}/${name}/approval`,
            { ...created, status: { conditions: [{ type: "Approved", status: "True" }] } },
            "PUT",
        );
        return untilSucceeds("a certificate", WAIT, async () => {
            if (servers.crashes().length > 0) return servers.crashes().join();
            return new X509Certificate(decoded((await api(`${requests}/${name}`)).status.certificate)).issuer;
        });
    }

    /** The names of the CAs that aggregated API servers and joining nodes trust. */
    async function published(): Promise<string[]> {
        const { data } = await api(AUTHENTICATION);
        const joining = decoded(/certificate-authority-data: (\S+)/.exec((await api(CLUSTER_INFO)).data.kubeconfig)[1]);
        return [data["client-ca-file"], data["requestheader-client-ca-file"], joining].flatMap((pem) =>
            certificatesIn(pem).map(({ subject }) => subject),
        );
    }
    const ONLY_NEW = ["kubernetes", "front-proxy-ca", "kubernetes"].map((name) => `CN=${name}-generation-1`);

    before(async () => {
        cluster = await KeyedCluster.create("quorate", "cp1");
        servers = new LoopbackServers(cluster);
        await servers.start();
        const group = "rbac.authorization.k8s.io";
        await api(`/apis/${group}/v1/clusterrolebindings`, {
            metadata: { name: "admins" },
            roleRef: { apiGroup: group, kind: "ClusterRole", name: "cluster-admin" },
            subjects: [{ apiGroup: group, kind: "Group", name: "kubeadm:cluster-admins" }],
        });
        const ca = read(`${PKI}/ca.crt`);
        const kubeconfig = `clusters:\n- cluster:\n    certificate-authority-data: ${encoded(ca)}\n    server: https://x\n`;
        await api("/api/v1/namespaces/kube-public/configmaps", {
            metadata: { name: "cluster-info" },
            data: { kubeconfig },
        });
        await api("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "robot" } });
        const annotations = { "kubernetes.io/service-account.name": "robot" };
        await api(SECRETS, { metadata: { name: "robot", annotations }, type: "kubernetes.io/service-account-token" });
        await api(SECRETS, { metadata: { name: "sealed" }, immutable: true, stringData: { word: "kept" } });
        const secret = await api(SECRETS, { metadata: { name: "kept" }, stringData: { word: "kept" } });
        const { status } = await api("/api/v1/namespaces/default/serviceaccounts/robot/token", {
            spec: { expirationSeconds: 36_000 },
        });
        const users = {
            admin: userOf(ADMIN),
            "front proxy": { ...pair("front-proxy-client"), headers: { "x-remote-user": "anybody" } },
            token: bearer(status.token),
            "token Secret": bearer(await legacyToken()),
        };
        old = {
            ca,
            users,
            secret,
            token: status.token,
            etcd: { ...pair("apiserver-etcd-client"), ca: read(`${PKI}/etcd/ca.crt`) },
            encryption: read(ENCRYPTION),
        };
        etcdctl("snapshot save /var/lib/before.db");
    });
    after(async () => {
        await servers?.stop();
        cluster?.remove();
    });

    it("trust: the old keys keep working, and the controller manager signs with the old CA", async () => {
        await cluster.rotation().create("cp1", ID, "all");
        await restartAt("trust");
        assert.deepEqual(await accepted(), ALL);
        assert.equal(await signer("trust"), "CN=kubernetes");
        await cluster.rotation().publish("cp1", ID, true);
        assert.equal((await published()).length, 6);
    });

    it("switch: the new keys are used, the old ones keep working, and what still has them is found", async () => {
        await restartAt("switch");
        assert.deepEqual(await accepted(), ALL);
        assert.equal(await signer("switch"), "CN=kubernetes-generation-1");
        await api(SECRETS, { metadata: { name: "later" }, stringData: { word: "later" } });
        assert.deepEqual(storedKeys().sort(), ["founding", "quorate-first"]);

        const { token } = (await api("/api/v1/namespaces/default/serviceaccounts/robot/token", { spec: {} })).status;
        const fileOf = (pod: string) => `/var/lib/kubelet/pods/${pod}/volumes/kubernetes.io~projected/api/token`;
        cluster.on("cp1").write(fileOf("old"), old.token);
        cluster.on("cp1").write(fileOf("new"), token);
        // No kubelet runs here, which would replace its certificate.
        assert.deepEqual((await cluster.rotation().inspect("cp1", "all")).old, [
            "/etc/kubernetes/kubelet.conf",
            fileOf("old"),
        ]);
        const operators = [
            ...[old.users.admin, userOf(ADMIN)].map(({ cert }) => ({ clientCertificate: cert })),
            ...[old.token, token].map((each) => ({ credentials: async () => bearer(each) })),
        ];
        const areOld = await Promise.all(operators.map((user) => cluster.rotation(user).isOwnCredentialOld("cp1")));
        assert.deepEqual(areOld, [true, false, true, false]);
    });

    it("retire: every old credential is rejected, and no Secret has the old key or another value", async () => {
        assert.deepEqual(await cluster.rotation().leaveOldKeys("cp1", ID), ["default/robot"]);
        const reissued = await legacyToken();
        assert.deepEqual(await cluster.rotation().leaveOldKeys("cp1", ID), []);
        await restartAt("retire");
        assert.notDeepEqual(await published(), ONLY_NEW);
        await cluster.rotation().publish("cp1", ID, false);
        await cluster.rotation().forget("cp1", ID);

        assert.deepEqual(await accepted(), []);
        assert.deepEqual(await published(), ONLY_NEW);
        assert.deepEqual(storedKeys(), ["quorate-first"]);
        assert.equal((await call({ ...bearer(reissued), ca: old.ca, path: "/api" })).status, 200);
        const { metadata, ...kept } = await api(`${SECRETS}/kept`);
        assert.deepEqual(
            { ...kept, metadata: { ...metadata, resourceVersion: old.secret.metadata.resourceVersion } },
            old.secret,
        );
        const earlier = `${SECRETS}?resourceVersion=${old.secret.metadata.resourceVersion}&resourceVersionMatch=Exact`;
        assert.equal((await call({ ...userOf(ADMIN), path: earlier })).status, 410);
    });

    it("a snapshot from before is restored with its encryption key, and revives no credential", async () => {
        const { inventory } = cluster;
        const host = cluster.on("cp1");
        await servers.stop();
        host.write("/var/lib/before.yaml", old.encryption);
        const peer = `https://127.0.0.1:${servers.etcd}`;
        cluster.run(
            "cp1",
            `set -e; rm -r /var/lib/etcd
            etcdutl snapshot restore /var/lib/before.db --data-dir /var/lib/etcd --name cp1 --initial-cluster cp1=${peer} --initial-advertise-peer-urls ${peer}
            ${loadScript(`${__dirname}/../../steps/snapshot`, "restoreKeys.sh")}
            cp ${ENCRYPTION} ${ENCRYPTION}.own; with_keys /var/lib/before.yaml ${ENCRYPTION}.own >${ENCRYPTION}`,
        );
        cluster.run("cp1", keysOnlyScript("r1"));
        cluster.run("cp1", writeOwnObjectsScript(inventory, "r1", 1));
        await servers.start();
        assert.ok((await published()).includes("CN=front-proxy-ca"));
        // A Secret that already has the current key is not written again.
        await api(SECRETS, { metadata: { name: "current" }, stringData: { word: "current" } });
        const settle = settleScript(inventory, "r1", 1);
        cluster.run("cp1", settle.slice(0, settle.indexOf("# On a control plane whose API server is ready again")));
        cluster.run("cp1", renewSecretsScript(inventory, 1_000_000, "r1"));

        assert.deepEqual(await accepted(), []);
        assert.deepEqual(await published(), ONLY_NEW);
        assert.deepEqual(storedKeys(), ["quorate-first"]);
        assert.equal((await call({ ...bearer(await legacyToken()), ca: old.ca, path: "/api" })).status, 200);
        assert.deepEqual((await api(`${SECRETS}/kept`)).data, old.secret.data);
    });
});
