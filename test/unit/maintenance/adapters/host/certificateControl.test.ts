import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { V1CertificateSigningRequest } from "@kubernetes/client-node";
import { openCertificateControl } from "../../../../../maintenance/adapters/host/certificateControl";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import type { ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";
import { bashHost, type BashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const PKI = "/var/lib/kubelet/pki";
const CURRENT = `${PKI}/kubelet-client-current.pem`;
const SIGNED = "-----BEGIN CERTIFICATE-----\nnew\n-----END CERTIFICATE-----";

/** The API's certificate requests, signed once they are approved. */
class Signer {
    request: V1CertificateSigningRequest | undefined;
    readonly done: string[] = [];
    refuses = false;
    forgets = () => Promise.resolve({});

    readonly api: ApiCaller = {
        call: async ({ method, path, body = "{}" }) => {
            const name =
                method === "POST" ? "" : `/${this.request?.metadata?.name}${method === "PUT" ? "/approval" : ""}`;
            assert.equal(path, `/apis/certificates.k8s.io/v1/certificatesigningrequests${name}`);
            return Buffer.from(JSON.stringify(await this.client[method]({ body: JSON.parse(body) })));
        },
    };

    private readonly client = {
        POST: ({ body }: { readonly body: V1CertificateSigningRequest }) => {
            if (this.request !== undefined) return Promise.reject(new ApiError(409, "already exists", []));
            this.done.push("create");
            return Promise.resolve((this.request = body));
        },
        GET: () => Promise.resolve(this.request),
        PUT: ({ body }: { readonly body: V1CertificateSigningRequest }) => {
            this.done.push("approve");
            // The cluster's CSR approver has handled it concurrently.
            if (this.done.filter((what) => what === "approve").length === 1)
                return Promise.reject(new ApiError(409, "the object has been modified", []));
            const denied = [{ type: "Denied", status: "True", message: "not on my watch" }];
            const certificate = Buffer.from(SIGNED).toString("base64");
            const status = this.refuses ? { conditions: denied } : { ...body.status, certificate };
            return Promise.resolve((this.request = { ...body, status }));
        },
        DELETE: () => {
            this.done.push("delete");
            return this.forgets();
        },
    };
}

/** Writes the CA files that kubeadm keeps on a control plane. */
function writeAuthorities(host: BashHost): TestCa {
    const ca = testCa();
    for (const name of ["ca", "etcd/ca", "front-proxy-ca"]) {
        host.write(`/etc/kubernetes/pki/${name}.key`, ca.key);
        host.write(`/etc/kubernetes/pki/${name}.crt`, ca.pem);
    }
    return ca;
}

describe("a kubelet's new certificate", () => {
    const host = bashHost();
    const remote = bashRemote(host);
    const open = ({ api }: Signer) =>
        openCertificateControl(new DetachedHost(remote), { inventory: sampleInventory(), api, clock: fakeClock() });

    beforeEach(() => {
        host().write(`${PKI}/kubelet-client-old.pem`, "old");
        host().run(`ln -s kubelet-client-old.pem ${CURRENT}`);
        host().write(`${PKI}/kubelet.crt`, "its own");
        host().fake("systemctl");
        for (const name of ["kubectl", "curl", "sleep"]) host().fake(name);
    });

    it("is requested for a key that stays on the host, approved, and used after a kubelet restart", async () => {
        const signer = new Signer();
        await open(signer).prepare("w1");
        assert.equal(host().read(CURRENT), "old");
        assert.deepEqual(host().calls(), []);
        await open(signer).renewKubelet("w1");
        assert.deepEqual(signer.done, ["create", "approve", "approve", "delete"]);
        const { request, signerName, usages } = signer.request!.spec;
        assert.equal(signerName, "kubernetes.io/kube-apiserver-client-kubelet");
        assert.deepEqual(usages, ["digital signature", "client auth"]);
        host().write("/request", Buffer.from(request, "base64").toString("utf8"));
        const shown = host().run(`openssl req -in ${host().at("/request")} -noout -verify -subject`);
        assert.match(shown.stdout, /O ?= ?system:nodes, CN ?= ?system:node:w1/);
        assert.match(host().read(CURRENT), /^-+BEGIN CERTIFICATE-+\nnew\n[^]*-BEGIN EC PRIVATE KEY-/);
        assert.equal(host().mode(CURRENT), "0600");
        assert.ok(!host().exists(`${PKI}/kubelet.crt`) && !host().exists(`${PKI}/quorate-renewal.key`));
        assert.ok(host().calls().includes("systemctl restart kubelet"));
    });

    for (const [what, program] of [
        ["the API does not accept it", "kubectl"],
        ["kubelet does not come up with it", "curl"],
    ] as const) {
        it(`is rolled back when ${what}`, async () => {
            host().fake(program, "exit 1");
            // Each read of the clock advances it.
            host().fake("date", `echo $(($(wc -l <"${host().at("/calls")}") * 100))`);
            const certificates = open(new Signer());
            await certificates.prepare("w1");
            await assert.rejects(certificates.renewKubelet("w1"), /is not healthy, or the API does not accept its new/);
            assert.equal(host().read(CURRENT), "old");
            const restarts = host()
                .calls()
                .filter((call) => call === "systemctl restart kubelet");
            assert.equal(restarts.length, 2);
        });
    }

    it("is not installed if the request is denied, and the old one stays", async () => {
        const signer = new Signer();
        signer.refuses = true;
        await assert.rejects(
            open(signer).prepare("w1"),
            /the certificate signing request was rejected: not on my watch/,
        );
        assert.equal(host().read(CURRENT), "old");
    });

    it("does not need its request to be deleted", async () => {
        const signer = new Signer();
        signer.forgets = () => Promise.reject(new ApiError(404, "not found", []));
        await open(signer).prepare("w1");
        await open(signer).renewKubelet("w1");
        assert.match(host().read(CURRENT), /\nnew\n/);
    });

    it("is installed by a retry after a failed restart", async () => {
        const certificates = open(new Signer());
        await certificates.prepare("w1");
        host().fake("systemctl", '[ "$1" != restart ]');
        await assert.rejects(certificates.renewKubelet("w1"));
        host().fake("systemctl");
        await certificates.renewKubelet("w1");
        assert.match(host().read(CURRENT), /\nnew\n/);
    });

    it("starts kubelet if it is stopped", async () => {
        host().fake("systemctl", '[ "$1" != is-active ]');
        const certificates = open(new Signer());
        await certificates.prepare("w1");
        await certificates.renewKubelet("w1");
        assert.match(host().read(CURRENT), /\nnew\n/);
        assert.ok(!host().calls().includes("systemctl restart kubelet"));
    });

    it("is signed by a control plane itself, with no API", async () => {
        const ca = writeAuthorities(host());
        const signer = new Signer();
        await open(signer).prepare("cp1");
        assert.deepEqual(signer.done, []);
        host().fake("systemctl", '[ "$1" != is-active ]');
        await open(signer).renewKubelet("cp1");
        const certificate = new X509Certificate(host().read(CURRENT));
        assert.ok(certificate.verify(new X509Certificate(ca.pem).publicKey));
        assert.equal(certificate.subject, "O=system:nodes\nCN=system:node:cp1");
        assert.deepEqual(certificate.keyUsage, ["1.3.6.1.5.5.7.3.2"]);
        assert.ok(certificate.checkPrivateKey(createPrivateKey(host().read(CURRENT))));
    });
});

describe("certificates of an external CA", () => {
    const host = bashHost();

    it("are not renewed, and the error names the host", async () => {
        const remote = bashRemote(host);
        const options = { inventory: sampleInventory(), api: new Signer().api, clock: fakeClock() };
        const certificates = openCertificateControl(remote, options);
        await assert.rejects(
            certificates.prepare("cp1"),
            /no \/etc\/kubernetes\/pki\/ca\.key: this cluster uses an external CA/,
        );
    });
});

describe("a control plane's new certificates", () => {
    const host = bashHost();
    const remote = bashRemote(host);
    const renew = () => {
        const options = { inventory: sampleInventory(), api: new Signer().api, clock: fakeClock() };
        return openCertificateControl(new DetachedHost(remote), options).renewServers("cp1");
    };

    it("are renewed by kubeadm, and stop its etcd member, while kubelet is stopped", async () => {
        host().fake("systemctl", "exit 3");
        for (const name of ["kubeadm", "kill"]) host().fake(name);
        host().fake("pgrep", `! grep -q "^kill" "${host().at("/calls")}" && echo 77`);
        host().fake("ps", "echo 0::/kubepods/pod0b1c2d3e4f5061728394a5b6c7d8e9f0/1");
        await renew();
        const calls = host().calls();
        assert.equal(calls[1], "kubeadm certs renew all --config /etc/kubernetes/quorate/cluster.yaml");
        assert.deepEqual(calls.slice(2, 5), ["pgrep -f ^(etcd) ", calls[3], "kill -TERM 77"]);
    });

    it("are not renewed while kubelet runs, which would start servers with half of them", async () => {
        host().fake("systemctl");
        host().fake("kubeadm");
        await assert.rejects(renew(), /kubelet is running; expected it to be stopped/);
        assert.deepEqual(host().calls(), ["systemctl is-active --quiet kubelet"]);
    });
});

describe("a renewal in place", () => {
    const host = bashHost();
    const remote = bashRemote(host);
    const open = () => {
        const options = { inventory: sampleInventory(), api: new Signer().api, clock: fakeClock() };
        return openCertificateControl(new DetachedHost(remote), options);
    };

    beforeEach(() => {
        writeAuthorities(host());
        host().write(CURRENT, "ended");
        // kubelet runs until it is stopped. Its servers exist at the first poll, and are gone at the second.
        const calls = host().at("/calls");
        host().fake("systemctl", `[ "$1" != is-active ] || ! grep -q "^systemctl stop kubelet" "${calls}"`);
        host().fake("pgrep", `[ "$(grep -cF "pgrep $*" "${calls}")" -lt 2 ] && echo 77`);
        host().fake("ps", "echo 0::/kubepods/pod0b1c2d3e4f5061728394a5b6c7d8e9f0/1");
        host().fake("curl", "echo 200");
        for (const name of ["kubeadm", "kill", "systemd-run", "sleep"]) host().fake(name);
    });
    const changes = () =>
        host()
            .calls()
            .filter((call) => /^(kubeadm|kill|systemctl (stop|start) kubelet)/.test(call));

    it("stops a control plane, renews everything and starts it again, with no API", async () => {
        await open().prepare("cp1");
        await open().renewInPlace("cp1");
        const [stop, ...rest] = changes();
        assert.equal(stop, "systemctl stop kubelet");
        assert.deepEqual(rest.slice(-3), [
            "kubeadm certs renew all --config /etc/kubernetes/quorate/cluster.yaml",
            "kill -TERM 77",
            "systemctl start kubelet",
        ]);
        assert.match(host().read(CURRENT), /^-+BEGIN CERTIFICATE-/);
    });

    it("restarts its servers even if the renewal fails, and reports why", async () => {
        host().fake("kubeadm", "echo 'no such configuration' >&2; exit 1");
        await open().prepare("cp1");
        await assert.rejects(open().renewInPlace("cp1"), /exit status 1:\n[^]*no such configuration/);
        assert.equal(changes().at(-1), "systemctl start kubelet");
    });
});

describe("new certificates of an external etcd member", () => {
    const host = bashHost();
    const remote = bashRemote(host);
    const open = () => {
        const options = { inventory: inventoryWithExternalEtcd(), api: new Signer().api, clock: fakeClock() };
        return openCertificateControl(new DetachedHost(remote), options);
    };
    beforeEach(() => {
        host().fake("systemctl");
        host().fake("kubeadm");
    });

    for (const how of ["renewServers", "renewInPlace"] as const)
        it(`are renewed by kubeadm, and the member restarts with them (${how})`, async () => {
            host().write("/etc/kubernetes/pki/etcd/ca.key", "key");
            await open().prepare("e1");
            await open()[how]("e1");
            assert.deepEqual(host().calls(), [
                "kubeadm certs renew all --config /etc/kubernetes/quorate/etcd.yaml",
                "systemctl restart quorate-etcd",
            ]);
        });

    it("are refused if the host lacks the key of etcd's CA", async () => {
        await assert.rejects(
            open().prepare("e1"),
            /no \/etc\/kubernetes\/pki\/etcd\/ca\.key: this cluster uses an external CA/,
        );
        assert.deepEqual(host().calls(), []);
    });
});
