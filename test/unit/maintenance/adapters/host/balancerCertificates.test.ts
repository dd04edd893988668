import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { openCertificateControl } from "../../../../../maintenance/adapters/host/certificateControl";
import { CERTIFICATE_FILES, CERTIFICATE_FOLDER } from "../../../../../steps/loadBalancer/behindPound";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { inventoryWithPound } from "../../../../fakes/sampleCluster";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const PKI = "/etc/kubernetes/pki";
const IN_A_YEAR = new Date(Date.now() + 365 * 86_400_000);

/** One directory serves as both the signing control plane and the load balancer. */
describe("new certificates of a load balancer that terminates TLS", () => {
    const host = bashHost();
    let authorities: Readonly<Record<"ca" | "front-proxy-ca", TestCa>>;
    const open = () => {
        const api = { call: () => Promise.reject(new Error("nobody asks the API")) };
        const options = { inventory: inventoryWithPound(), api, clock: fakeClock() };
        return openCertificateControl(new DetachedHost(bashRemote(host)), options);
    };
    const files = () => [host().read(CERTIFICATE_FILES.endpoint), host().read(CERTIFICATE_FILES.frontProxyClient)];

    beforeEach(() => {
        authorities = { ca: testCa(), "front-proxy-ca": testCa() };
        for (const [name, { pem, key }] of Object.entries(authorities)) {
            host().write(`${PKI}/${name}.crt`, pem);
            host().write(`${PKI}/${name}.key`, key);
        }
        host().write(`${PKI}/apiserver.crt`, authorities.ca.issue("10.89.0.10", IN_A_YEAR).cert);
        host().write(CERTIFICATE_FILES.endpoint, "old endpoint");
        host().write(CERTIFICATE_FILES.frontProxyClient, "old client");
        for (const name of ["systemctl", "curl", "sleep"]) host().fake(name);
        host().fake("socat", 'echo "Pid: $$"');
    });

    it("are signed by a control plane for keys generated on the host, and loaded by Pound and HAProxy", async () => {
        await open().prepare("lb1");
        assert.deepEqual(files(), ["old endpoint", "old client"]);
        assert.deepEqual(host().calls(), []);
        await open().renewBalancer("lb1");
        const [endpoint = "", client = ""] = files();
        for (const [text, ca] of [
            [endpoint, authorities.ca],
            [client, authorities["front-proxy-ca"]],
        ] as const) {
            const certificate = new X509Certificate(text);
            assert.ok(certificate.verify(new X509Certificate(ca.pem).publicKey));
            assert.ok(certificate.checkPrivateKey(createPrivateKey(text)));
        }
        assert.equal(new X509Certificate(endpoint).checkIP("10.89.0.10"), "10.89.0.10");
        // API servers accept no other name from a front proxy (kubeadm's --requestheader-allowed-names).
        assert.equal(new X509Certificate(client).subject, "CN=front-proxy-client");
        assert.equal(host().mode(CERTIFICATE_FILES.endpoint), "0600");
        assert.deepEqual(
            host()
                .calls()
                .filter((call) => call.startsWith("systemctl")),
            ["systemctl restart pound", "systemctl reload haproxy"],
        );
        assert.equal(host().run(`ls ${CERTIFICATE_FOLDER}`).stdout, "endpoint.pem\nfront-proxy-client.pem\n");
    });

    it("are listed with their expiry, and without a key", async () => {
        await open().prepare("lb1");
        await open().renewBalancer("lb1");
        const paths = (await open().onHost("lb1")).map(({ path }) => path);
        assert.deepEqual(paths.slice(-2), [CERTIFICATE_FILES.endpoint, CERTIFICATE_FILES.frontProxyClient]);
    });

    it("are rolled back if the API is not served with them", async () => {
        host().fake("curl", "exit 7");
        // Each read of the clock advances it.
        host().fake("date", `echo $(($(wc -l <"${host().at("/calls")}") * 100))`);
        await open().prepare("lb1");
        await assert.rejects(open().renewBalancer("lb1"), /does not serve .* with its new certificates within 60 s/);
        assert.deepEqual(files(), ["old endpoint", "old client"]);
    });

    it("are rolled back if HAProxy keeps its old process", async () => {
        host().fake("socat", "echo 'Pid: 7'");
        host().fake("journalctl", "echo '[ALERT] unable to load certificate'");
        host().fake("date", `echo $(($(wc -l <"${host().at("/calls")}") * 100))`);
        await open().prepare("lb1");
        await assert.rejects(open().renewBalancer("lb1"), /HAProxy did not load .*unable to load certificate/);
        assert.deepEqual(files(), ["old endpoint", "old client"]);
    });

    it("are not created with an external CA", async () => {
        host().run(`rm ${PKI}/front-proxy-ca.key`);
        await assert.rejects(
            open().prepare("lb1"),
            /no \/etc\/kubernetes\/pki\/front-proxy-ca\.key: this cluster uses an external CA/,
        );
        assert.deepEqual(files(), ["old endpoint", "old client"]);
    });
});
