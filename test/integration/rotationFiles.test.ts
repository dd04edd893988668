import assert from "node:assert/strict";
import { createPublicKey, X509Certificate } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { parse } from "yaml";
import { certificatesIn } from "../../maintenance/adapters/host/certificateFiles";
import { keyHashes } from "../../maintenance/adapters/host/keyHashes";
import { loadScript, RELEASE_LIBRARY } from "../../steps/hostScript";
import { MANIFESTS } from "../../steps/manifests/manifestScripts";
import { STAGES } from "../../steps/rotation/rotationScripts";
import { ENCRYPTION, KeyedCluster, PKI } from "./rotation/keyedCluster";
import { signingKeyScript } from "../../steps/controlPlane/signingKeyScript";

const ID = "first";
const ROTATION = "/var/lib/quorate/rotation";
const MANAGER = "/etc/kubernetes/manifests/kube-controller-manager.yaml";
/** The certificates that each CA signs. */
const SIGNED = {
    ca: ["apiserver", "apiserver-kubelet-client"],
    "front-proxy-ca": ["front-proxy-client"],
    "etcd/ca": ["apiserver-etcd-client", "etcd/server", "etcd/peer", "etcd/healthcheck-client"],
};
const KUBECONFIGS = ["admin", "super-admin", "controller-manager", "scheduler", "kubelet"].map(
    (name) => `/etc/kubernetes/${name}.conf`,
);

describe("the files of a key rotation, with the real openssl and kubeadm", function () {
    this.timeout(20 * 60_000);
    let cluster: KeyedCluster;
    afterEach(() => cluster?.remove());

    const read = (name: string, file: string) => (cluster.on(name).exists(file) ? cluster.on(name).read(file) : "");
    const embedded = (name: string, file: string, field: string) =>
        Buffer.from(new RegExp(`${field}-data: (\\S+)`).exec(read(name, file))?.[1] ?? "", "base64").toString();
    const keysOf = (name: string) => parse(read(name, ENCRYPTION)).resources[0].providers[0].secretbox.keys;
    const isSigned = (pem: string, trusted: string) =>
        certificatesIn(trusted).some(({ publicKey }) => new X509Certificate(pem).verify(publicKey));

    /** What one host presents and another does not trust. kubelet's certificate is renewed by another script. */
    function distrusted(): string[] {
        const names = [...cluster.hosts.keys()];
        return names.flatMap((from) =>
            names.flatMap((to) => {
                const clients = KUBECONFIGS.slice(0, -1).map((file) => [
                    file,
                    embedded(from, file, "client-certificate"),
                    read(to, `${PKI}/ca.crt`),
                ]);
                const servers = KUBECONFIGS.map((file) => [
                    file,
                    read(from, `${PKI}/apiserver.crt`),
                    embedded(to, file, "certificate-authority"),
                ]);
                const files = Object.entries(SIGNED).flatMap(([ca, signed]) =>
                    signed.map((file) => [file, read(from, `${PKI}/${file}.crt`), read(to, `${PKI}/${ca}.crt`)]),
                );
                const found = [...clients, ...servers, ...files].flatMap(([what, pem, trusted]) =>
                    pem && trusted && !isSigned(pem, trusted) ? [what] : [],
                );
                if (from.startsWith("cp") && to.startsWith("cp")) {
                    const signer = createPublicKey(read(from, `${PKI}/sa.key`)).export({ type: "spki", format: "pem" });
                    if (!read(to, `${PKI}/sa.pub`).includes(signer)) found.push("tokens");
                    if (!keysOf(to).some(({ secret }) => secret === keysOf(from)[0].secret)) found.push("Secrets");
                }
                return found.map((what) => `${from} to ${to}: ${what}`);
            }),
        );
    }

    async function prepare(id = ID, scope = "all") {
        await cluster.rotation().create("cp1", id, scope);
        await cluster.rotation().distribute("cp1", [...cluster.hosts.keys()], id);
    }

    async function rotate(id: string, afterChange = (_stage, _name): unknown => undefined) {
        await prepare(id);
        for (const stage of STAGES)
            for (const name of cluster.hosts.keys()) {
                await cluster.change(name, id, stage);
                await afterChange(stage, name);
            }
        for (const name of cluster.hosts.keys()) await cluster.rotation().forget(name, id);
    }

    /** Whether OpenSSL verifies cp1's API server with only this CA. */
    const verifies = (authority: string) =>
        cluster
            .on("cp1")
            .run(
                `openssl verify -x509_strict -partial_chain -trusted <(cat) -untrusted ${PKI}/apiserver.crt ${PKI}/apiserver.crt`,
                authority,
            ).code === 0;

    for (const installer of ["quorate", "kubeadm"] as const)
        it(`never let a host present what another does not trust, and replace every key (${installer})`, async () => {
            cluster = await KeyedCluster.create(installer, "cp1", "cp2", "w1");
            const files = ["ca", "front-proxy-ca", "etcd/ca", "sa"].map((name) => `${PKI}/${name}.key`);
            const before = Object.fromEntries(
                [...files, `${PKI}/ca.crt`, MANAGER].map((file) => [file, read("cp1", file)]),
            );
            const [{ secret }] = keysOf("cp1");
            assert.deepEqual((await cluster.rotation().inspect("cp1", "all")).problems, []);

            await rotate(ID, async (stage, name) => {
                assert.deepEqual(distrusted(), [], `after ${stage} on ${name}`);
                assert.ok(verifies(before[`${PKI}/ca.crt`]), `a pod's old CA after ${stage} on ${name}`);
                const signer = /signing-cert-file=(\S+)/.exec(read("cp1", MANAGER))[1];
                const [only, ...others] = certificatesIn(read("cp1", signer));
                assert.deepEqual(
                    [only.publicKey.equals(createPublicKey(read("cp1", `${PKI}/ca.key`))), others],
                    [true, []],
                );
                assert.equal(cluster.run("cp1", signingKeyScript({})), cluster.run("cp2", signingKeyScript({})));
                const { old } = await cluster.rotation().inspect("cp1", "all");
                assert.equal(old.includes(`${PKI}/etcd/peer.crt`), stage === "trust");
                assert.equal(old.includes(KUBECONFIGS[0]), stage === "trust");
            });

            assert.equal(read("cp1", MANAGER), before[MANAGER]);
            for (const file of files) {
                assert.notEqual(read("cp1", file), before[file]);
                assert.equal(read("cp2", file), read("cp1", file));
                assert.equal(cluster.on("cp2").mode(file), "0600");
                assert.equal(
                    createPublicKey(read("cp1", file)).asymmetricKeyType,
                    createPublicKey(before[file]).asymmetricKeyType,
                );
            }
            assert.equal(certificatesIn(read("w1", `${PKI}/ca.crt`)).length, 1);
            assert.equal(embedded("w1", KUBECONFIGS.at(-1), "certificate-authority"), read("cp1", `${PKI}/ca.crt`));
            const secrets = [secret, ...files.map((file) => before[file].split("\n")[1])];
            for (const name of cluster.hosts.keys())
                assert.equal(
                    cluster.on(name).run("grep -rlFf - /etc/kubernetes /var/lib/", secrets.join("\n")).stdout,
                    "",
                );
            const current = [keysOf("cp1")[0].secret, ...files.map((file) => read("cp1", file).split("\n")[2])];
            const logged = [...cluster.sent, ...cluster.on("cp1").calls()].join("\n");
            assert.deepEqual(
                [...secrets, ...current].filter((text) => logged.includes(text)),
                [],
            );
        });

    it("keep serving pods from before two rotations, also after a renewal", async () => {
        cluster = await KeyedCluster.create("quorate", "cp1");
        const authorities = [read("cp1", `${PKI}/ca.crt`)];
        for (const id of ["first", "second"]) {
            await rotate(id);
            authorities.push(read("cp1", `${PKI}/ca.crt`));
        }
        await cluster.renew("cp1");
        assert.deepEqual(authorities.map(verifies), [true, true, true]);
        assert.match(new X509Certificate(authorities[2]).subject, /generation-2$/);
        const take = loadScript(`${__dirname}/../../steps/snapshot`, "take.sh");
        const installed = `kubernetes=/etc/kubernetes ca_hash=declared; digest() { sha256sum | cut -d' ' -f1; }\n${take}`;
        assert.equal(cluster.run("cp1", `${installed}signing_ca`), keyHashes(authorities[2])[0], "a snapshot's CA");
    });

    it("give a worker no private key, and an etcd host only that of etcd", async () => {
        cluster = await KeyedCluster.create("quorate", "cp1", "w1", "e1");
        await prepare();
        const secretsOn = (name: string) =>
            cluster.on(name).run(`grep -rlE 'PRIVATE KEY|secret:' ${ROTATION} | sort`).stdout;
        assert.equal(secretsOn("w1"), "");
        assert.equal(
            secretsOn("e1"),
            ["retire", "switch", "trust"].map((stage) => `${ROTATION}/${stage}/pki/etcd/ca.key\n`).join(""),
        );
        assert.equal(cluster.on("e1").mode(ROTATION), "0700");
        await cluster.rotation().apply("e1", ID, "retire");
        assert.deepEqual(readdirSync(cluster.on("e1").at(PKI)), ["etcd"]);
        assert.equal(read("e1", `${PKI}/etcd/ca.crt`), read("cp1", `${ROTATION}/retire/pki/etcd/ca.crt`));
    });

    it("are created once, and refuse an earlier stage, another rotation, and an edited encryption file", async () => {
        cluster = await KeyedCluster.create("quorate", "cp1");
        const rotation = cluster.rotation();
        await prepare();
        const created = read("cp1", `${ROTATION}/retire/pki/ca.crt`);
        await prepare();
        const progress = await rotation.progress("cp1");
        assert.deepEqual([progress.generation, progress.newCaHash], [1, keyHashes(created)[0]]);
        await assert.rejects(prepare("other"), /does not take part in rotation other/);
        await assert.rejects(rotation.apply("cp1", "other", "trust"), /does not take part in rotation other/);
        await assert.rejects(rotation.forget("cp1", "other"), /does not take part in rotation other/);
        await rotation.apply("cp1", ID, "switch");
        await assert.rejects(rotation.apply("cp1", ID, "trust"), /already at the stage switch/);
        assert.deepEqual((await rotation.inspect("cp1", "all")).problems, []);
        cluster.run("cp1", `echo '# mine' >>${ENCRYPTION}`);
        assert.match((await rotation.inspect("cp1", "all")).problems.join(), /was edited during the rotation/);
    });

    it("change only the encryption file if only that key is rotated", async () => {
        cluster = await KeyedCluster.create("quorate", "cp1");
        const sums = () =>
            cluster.run("cp1", "find /etc/kubernetes -type f ! -name encryption.yaml -exec sha256sum {} + | sort");
        const before = sums();
        await prepare(ID, "encryption");
        const names = [];
        for (const stage of STAGES) {
            await cluster.rotation().apply("cp1", ID, stage);
            names.push(
                keysOf("cp1")
                    .map(({ name }) => name)
                    .join(),
            );
        }
        assert.deepEqual(names, ["founding,quorate-first", "quorate-first,founding", "quorate-first"]);
        assert.equal(sums(), before);
    });

    it("keep the signer's file when `pulumi up` renders the manifests between the commands", async () => {
        cluster = await KeyedCluster.create("quorate", "cp1");
        await prepare();
        await cluster.rotation().apply("cp1", ID, "trust");
        cluster.run(
            "cp1",
            `${RELEASE_LIBRARY}\n${MANIFESTS}\nwith_release() { cat; }\nrender_manifests "$rendered" declared none kubeadm`,
        );
        assert.match(
            read("cp1", "/run/quorate-manifests/kube-controller-manager.yaml"),
            /signing-cert-file=\S+\/signer\.pem\n/,
        );
    });

    it("name each reason against a rotation", async () => {
        cluster = await KeyedCluster.create("kubeadm", "cp1");
        const restore = cluster.on("cp1").save();
        const selfSigned = (options: string) =>
            `openssl req -x509 -key ${PKI}/ca.key -subj /CN=kubernetes ${options} -out ${PKI}/ca.crt`;
        for (const [damage, expected] of [
            [`rm ${PKI}/etcd/ca.key`, /etcd\/ca.key is missing: an external CA/],
            [`cat ${PKI}/etcd/ca.crt >>${PKI}/ca.crt`, /holds several certificates/],
            [selfSigned("-days 1"), /expires within a day/],
            [selfSigned("-config /dev/null -addext basicConstraints=CA:TRUE,pathlen:0"), /pathlen:0/],
            [`sed -i 's/--root-ca-file=.*/--root-ca-file=other.crt/' ${MANAGER}`, /has --root-ca-file=other.crt/],
            [
                "mkdir -p /usr/local/lib/quorate; echo ca_hash=old >/usr/local/lib/quorate/snapshot",
                /run pulumi up with this version/,
            ],
        ] as const) {
            cluster.run("cp1", damage);
            assert.match((await cluster.rotation().inspect("cp1", "all")).problems.join("\n"), expected);
            restore();
        }
        rmSync(cluster.on("cp1").at(`${PKI}/ca.key`));
        assert.deepEqual((await cluster.rotation().inspect("cp1", "encryption")).problems, []);
    });
});
