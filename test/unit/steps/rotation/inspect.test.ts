import assert from "node:assert/strict";
import { createPublicKey, hash } from "node:crypto";
import { intermediateCaScript } from "../../../../lab/kubeadm/companyCa";
import { parseHostKeys } from "../../../../maintenance/adapters/host/rotationControl";
import { applyScript, createScript, inspectScript } from "../../../../steps/rotation/rotationScripts";
import { bashHost } from "../bashHost";

const PKI = "/etc/kubernetes/pki";
const HOST = { role: "control-plane", address: "192.0.2.1" } as const;
const REQUEST = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30";
const issue = (name: string, options = "") =>
    `${REQUEST} -subj /CN=${name.replace("/", "-")} -keyout ${PKI}/${name}.key -out ${PKI}/${name}.crt ${options}`;
const ISSUE_SERVER = issue("apiserver", `-CA ${PKI}/ca.crt -CAkey ${PKI}/ca.key`);

describe("the rotation of an intermediate CA", function () {
    this.timeout(60_000);
    const host = bashHost();
    function run(script: string, stdin?: string): string {
        const { code, stdout, stderr } = host().run(script, stdin);
        assert.equal(code, 0, stderr);
        return stdout;
    }
    const inspect = () => parseHostKeys(run(inspectScript(HOST, true)), "cp1");
    /** This host has no manifests, so its flags are problems, too. */
    const problems = () => inspect().problems.filter((problem) => problem.startsWith(PKI));

    beforeEach(() => {
        run(`set -e; ${intermediateCaScript(PKI)}; mkdir etcd
            ${issue("etcd/ca")}; ${issue("front-proxy-ca")}; ${ISSUE_SERVER}
            cp apiserver.key sa.key; openssl pkey -in sa.key -pubout -out sa.pub`);
    });

    it("is allowed if the key is on the host, unless the CA may sign no other", () => {
        assert.deepEqual([problems(), inspect().intermediates], [[], [`${PKI}/ca.crt`]]);
        const limit = "-config /dev/null -addext basicConstraints=CA:TRUE,pathlen:0";
        run(issue("ca", `${limit} -CA ${PKI}/etcd/ca.crt -CAkey ${PKI}/etcd/ca.key`));
        assert.match(problems().join(), /ca.crt has pathlen:0/);
        run(`rm ${PKI}/ca.key`);
        assert.match(problems().join(), /ca.key is missing/);
    });

    it("names the issuer of new tokens if it is outside the cluster, and their new key", () => {
        const [outside, inside] = ["https://oidc.example.org/prod", "https://kubernetes.default.svc.cluster.local"];
        const external = (...issuers) => {
            const flags = issuers.map((url) => `    - --service-account-issuer=${url}\n`).join("");
            host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", flags);
            return inspect().externalIssuers;
        };
        assert.deepEqual([external(outside, inside), external(inside, outside), external("api")], [[outside], [], []]);
        run(createScript(HOST, "first", "all"), "\n\n\n");
        const key = createPublicKey(host().read("/var/lib/quorate/rotation/retire/pki/sa.pub"));
        assert.equal(inspect().newKeyId, hash("sha256", key.export({ type: "spki", format: "der" }), "base64url"));
    });

    it("finds what the old CA has signed, and keeps serving a client that trusts only that CA", () => {
        run(`cp ${PKI}/ca.crt /etc/old.crt`);
        run(createScript(HOST, "first", "all"), "\n\n\n");
        assert.deepEqual(inspect().old, [`${PKI}/apiserver.crt`]);
        run(applyScript(HOST, "first", "switch"));
        run(ISSUE_SERVER);
        assert.deepEqual(inspect().old, []);
        run(`openssl verify -partial_chain -trusted /etc/old.crt -untrusted ${PKI}/cross.pem ${PKI}/apiserver.crt`);
    });
});
