import assert from "node:assert/strict";
import { copyFileSync, mkdirSync } from "node:fs";
import { PREFERENCE_FILE } from "../../../../model/preferenceFile";
import { CERTIFICATE_FILES, CERTIFICATE_FOLDER } from "../../../../steps/loadBalancer/behindPound";
import { renderMakeCertificates, renderTakeCertificates } from "../../../../steps/loadBalancer/balancerCertificates";
import { UserCertificates } from "../../../contract/steps/userCertificates";
import { configWith } from "../../model/sampleConfig";
import { type BashHost, bashHost } from "../bashHost";
import { fakeBalancer } from "./fakeBalancer";

const PKI = "/etc/kubernetes/pki";
const RESTART = "systemctl try-restart pound.service";

const pound = configWith((input) => (input.endpoint.kind = "pound"));
const take = renderTakeCertificates(pound);

/** A control plane with both CAs, where kubeadm signs for a year. */
function controlPlane(host: BashHost): void {
    mkdirSync(host.at("/made"));
    const certificates = new UserCertificates(host.at("/made"));
    for (const name of ["ca", "front-proxy-ca"]) {
        certificates.authority(name, name);
        for (const kind of ["crt", "key"]) {
            host.write(`${PKI}/${name}.${kind}`, "");
            copyFileSync(host.at(`/made/${name}.${kind}`), host.at(`${PKI}/${name}.${kind}`));
        }
    }
    certificates.sign("apiserver", "ca", "/CN=kube-apiserver", "serverAuth", 365);
    certificates.sign("front-proxy-client", "front-proxy-ca", "/CN=front-proxy-client", "clientAuth", 365);
    host.write("/etc/kubernetes/quorate/cluster.yaml", "controlPlaneEndpoint: 10.89.0.10:6443\n");
    host.fake(
        "kubeadm",
        `folder=$(sed -n 's/^certificatesDir: //p' "\${!#}"); cp "${host.at("/made")}/$4".* "$folder"`,
    );
}

describe("the certificates of load balancers that terminate TLS @slow", () => {
    const host = bashHost();
    beforeEach(() => controlPlane(host()));

    /** Runs the signing step for these host names. */
    const issue = (names: readonly string[] = ["localhost"]) => {
        const script = renderMakeCertificates(pound, 0);
        const { code, stdout, stderr } = host().step({ ...script, settings: { certificate_names: names } });
        assert.equal(code, 0, stderr);
        return stdout;
    };
    const signingCount = () =>
        host()
            .calls()
            .filter((call) => call.startsWith("kubeadm")).length;

    it("are created once, and reissued if they lack a name", () => {
        const first = issue();
        assert.equal(issue(), first);
        assert.equal(signingCount(), 2);
        issue(["another"]);
        assert.equal(signingCount(), 4);
        assert.equal(host().exists("/run/quorate-private"), false);
    });

    it("are reissued when a name is removed", () => {
        issue();
        issue([]);
        assert.equal(signingCount(), 4);
        issue([]);
        assert.equal(signingCount(), 4);
    });

    it("reach a load balancer with their keys, readable only by root", () => {
        host().fake("systemctl");
        const secret = issue();
        const { authority, ...secrets } = CERTIFICATE_FILES;
        assert.deepEqual([...host().changes(take, secret)].sort(), Object.values(CERTIFICATE_FILES).sort());
        assert.deepEqual(host().changes(take, secret), []);
        assert.equal(host().read(authority), host().read(`${PKI}/ca.crt`));
        assert.equal(
            host().read(secrets.endpoint),
            host().read("/made/apiserver.crt") + host().read("/made/apiserver.key"),
        );
        for (const file of Object.values(secrets)) assert.equal(host().mode(file), "0600", file);
        assert.match(host().read(secrets.seal), /^[0-9a-f]{64}\n$/);
        assert.equal(
            host().read(secrets.sealForPound),
            `SetHeader "X-Quorate-Seal: ${host().read(secrets.seal).trim()}"\n`,
        );
        assert.deepEqual(
            host()
                .calls()
                .filter((call) => call.startsWith("systemctl")),
            [],
        );
    });

    it("are loaded by the running proxies, and keep their seal when they are reissued", () => {
        fakeBalancer(host());
        host().changes(take, issue());
        host().run("systemctl start pound.service; systemctl start haproxy.service");
        const seal = host().read(CERTIFICATE_FILES.seal);
        host().write("/etc/haproxy/quorate/pound.cfg", "");
        rotateSignedCertificates(host());
        host().changes(take, issue(["another"]));
        assert.equal(host().read(CERTIFICATE_FILES.seal), seal);
        assert.deepEqual(
            host()
                .calls()
                .filter((call) => / (try-restart|reload) /.test(call)),
            ["systemctl reload haproxy.service", RESTART],
        );
    });

    it("are rolled back, before Pound restarts, if HAProxy keeps its old process", () => {
        fakeBalancer(host());
        host().changes(take, issue());
        host().run("systemctl start pound.service; systemctl start haproxy.service");
        host().write("/etc/haproxy/quorate/pound.cfg", "");
        const working = host().read(CERTIFICATE_FILES.endpoint);
        rotateSignedCertificates(host());
        const secret = issue(["another"]);
        host().fake("socat", "cat >/dev/null; echo 'Pid: 7'");
        host().fake("journalctl", "echo '[ALERT] unable to load certificate'");
        const { code, stderr } = host().step({ ...take, body: take.body.replace("retry 30", "retry 0") }, secret);
        assert.equal(code, 1);
        assert.match(stderr, /HAProxy did not load its new configuration.*unable to load certificate/);
        assert.deepEqual([host().read(CERTIFICATE_FILES.endpoint), host().calls().includes(RESTART)], [working, false]);
        host().fake("socat", 'cat >/dev/null; echo "Pid: $$"');
        host().changes(take, secret);
        assert.notEqual(host().read(CERTIFICATE_FILES.endpoint), working);
        assert.doesNotMatch(host().run(`ls -A ${CERTIFICATE_FOLDER}`).stdout, /^\./m);
    });

    it("are loaded once another load balancer has taken the VIP", () => {
        fakeBalancer(host());
        host().write(PREFERENCE_FILE, "0\n");
        host().write("/etc/haproxy/quorate/pound.cfg", "");
        // keepalived releases it at the second poll.
        const moved = `grep -q -- -1 "${host().at(PREFERENCE_FILE)}" && [ "$(grep -c ^ip "${host().at("/calls")}")" -gt 2 ]`;
        host().fake("ip", `${moved} || echo "2: eth0    inet 10.89.0.10/32 scope global eth0"`);
        host().changes(take, issue());
        const calls = host().calls();
        assert.equal(calls.filter((call) => call.startsWith("ip ")).length, 3);
        assert.ok(calls.findLastIndex((call) => call.startsWith("ip ")) < calls.indexOf(RESTART));
        assert.equal(host().read(PREFERENCE_FILE), "0\n");
    });

    it("stay when `quorate certs renew` has made newer ones", () => {
        host().fake("systemctl");
        const secret = issue();
        host().changes(take, secret);
        const { cert, key } = new UserCertificates(host().at("/made")).sign(
            "renewed",
            "ca",
            "/CN=endpoint",
            "serverAuth",
            366,
        );
        host().write(CERTIFICATE_FILES.endpoint, cert + key, 0o600);
        assert.deepEqual(host().changes(take, secret), []);
        assert.equal(host().read(CERTIFICATE_FILES.endpoint), cert + key);
    });

    it("are reissued if they may expire before the next check", () => {
        const certificates = new UserCertificates(host().at("/made"));
        certificates.sign("apiserver", "ca", "/CN=kube-apiserver", "serverAuth", 304);
        const first = issue();
        certificates.sign("apiserver", "ca", "/CN=kube-apiserver", "serverAuth", 365);
        const second = issue();
        assert.notEqual(second, first);
        assert.equal(issue(), second);
    });

    it("are reported missing if a step was skipped", () => {
        const { code, stderr } = host().step(take, "");
        assert.equal(code, 1);
        assert.match(stderr, /certificates did not come with this step; run pulumi up again without --target/);
    });
});

/** kubeadm signs different certificates from now on. */
function rotateSignedCertificates(host: BashHost): void {
    new UserCertificates(host.at("/made")).sign("apiserver", "ca", "/CN=kube-apiserver", "serverAuth", 365);
}
