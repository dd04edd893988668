import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { loadScript } from "../../../../steps/hostScript";
import { type BashHost, bashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";

const DIRECTORY = `${__dirname}/../../../../steps/controlPlane`;
const step = {
    step: "member",
    bringsLibrary: true,
    settings: { address: "10.89.0.21" },
    body: `${["secrets.sh", "../keys/chain.sh", "servingCertificate.sh"].map((name) => loadScript(DIRECTORY, name)).join("\n")}
open_private
renew_serving_certificate`,
};
const CERTIFICATE = "/etc/kubernetes/pki/apiserver.crt";

/** Writes a certificate with these names, as kubeadm would. The key pair is generated once. */
function certificate(host: BashHost, names: string, target = CERTIFICATE): void {
    const key = host.at("/tmp/any.key");
    const args = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "1"];
    const subject = ["-subj", "/CN=kube-apiserver", "-addext", `subjectAltName=${names}`];
    host.write(target, "");
    host.write("/tmp/any.key", "");
    execFileSync("openssl", [...args, ...subject, "-keyout", key, "-out", host.at(target)], { stdio: "pipe" });
}

describe("the certificate of an API server", () => {
    const host = bashHost();
    beforeEach(() => {
        for (const file of ["ca.crt", "ca.key", "apiserver.key"]) host().write(`/etc/kubernetes/pki/${file}`, file);
        host().write(
            "/etc/kubernetes/quorate/cluster.yaml",
            "kind: ClusterConfiguration\ncontrolPlaneEndpoint: 10.89.0.10:6443\n",
        );
        certificate(host(), "DNS:lb1,DNS:lb3,IP:10.89.0.10,IP:10.89.0.11", "/made/apiserver.crt");
        const template = host().at("/made/apiserver.crt");
        host().fake(
            "kubeadm",
            `folder=$(sed -n 's/^certificatesDir: //p' "\${!#}"); [ -e "$folder/ca.key" ] || exit 1
            cp "${template}" "$folder/apiserver.crt"; echo new >"$folder/apiserver.key"`,
        );
        const openssl = execFileSync("bash", ["-c", "type -P openssl"], { encoding: "utf8" }).trim();
        host().fake("openssl", `[ "$1" = s_client ] && exec cat "${host().at(CERTIFICATE)}"; exec ${openssl} "$@"`);
    });

    it("is reissued if it lacks a load balancer that clients may connect to", () => {
        certificate(host(), "DNS:lb1,IP:10.89.0.10,IP:10.89.0.11");
        assert.deepEqual(host().changes(step), ["certificate of the API server"]);
        assert.equal(host().read(CERTIFICATE), host().read("/made/apiserver.crt"));
        assert.equal(host().read("/etc/kubernetes/pki/apiserver.key"), "new\n");
        assert.equal(host().mode("/etc/kubernetes/pki/apiserver.key"), "0600");
        assert.equal(host().exists("/run/quorate-private"), false);
    });

    it("is reissued if the endpoint gets another name", () => {
        certificate(host(), "DNS:lb1,DNS:lb3,DNS:old.example.org,IP:10.89.0.10,IP:10.89.0.11");
        certificate(host(), "DNS:lb1,DNS:lb3,DNS:k8s.example.org,IP:10.89.0.10,IP:10.89.0.11", "/made/apiserver.crt");
        assert.deepEqual(host().changes(step), ["certificate of the API server"]);
        assert.equal(host().read(CERTIFICATE), host().read("/made/apiserver.crt"));
        assert.deepEqual(host().changes(step), []);
    });

    it("is reissued when a name is removed", () => {
        certificate(host(), "DNS:lb1,DNS:lb3,DNS:old.example.org,IP:10.89.0.10,IP:10.89.0.11");
        assert.deepEqual(host().changes(step), ["certificate of the API server"]);
    });

    it("stays when it has the same names in another order", () => {
        certificate(host(), "DNS:lb3,IP:10.89.0.11,DNS:lb1,IP:10.89.0.10");
        assert.deepEqual(host().changes(step), []);
    });

    it("reaches the same end state when the step is killed at any line @simulation", () => {
        certificate(host(), "DNS:lb1,IP:10.89.0.10");
        assertSameStateAfterKills(host(), step, { ignore: /^\/(made|tmp)/ });
    }).timeout(KILL_TIMEOUT_MS);
});
