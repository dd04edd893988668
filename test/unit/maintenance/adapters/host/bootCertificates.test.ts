import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { openCertificateControl } from "../../../../../maintenance/adapters/host/certificateControl";
import { openHostControl } from "../../../../../maintenance/adapters/host/hostControl";
import { expiresBy } from "../../../../../maintenance/ports/certificates";
import { Duration } from "../../../../../model/duration";
import { installKubeletScript, keepCertificateScript } from "../../../../../steps/certificates/certificateScripts";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { testCa } from "../../../../fakes/testCertificates";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const PKI = "/etc/kubernetes/pki";
const KUBELET_CONF = "/etc/kubernetes/kubelet.conf";
const ROTATED = "/var/lib/kubelet/pki/kubelet-client-current.pem";
const RENEW = /`quorate certs renew --host cp1`/;

describe("the certificates that a boot needs @slow", () => {
    const host = bashHost();
    let ca, expired, valid;
    before(() => {
        ca = testCa();
        expired = ca.issue("10.0.0.1", new Date("2020-02-03"));
        valid = ca.issue("10.0.0.1", new Date(Date.now() + 86_400_000));
    });
    const base64 = (text) => Buffer.from(text).toString("base64");
    const embedding = ({ cert, key }) =>
        `users:\n- user:\n    client-certificate-data: ${base64(cert)}\n    client-key-data: ${base64(key)}\n`;
    const write = (path, text) => host().write(path, host().moved(text), 0o600);
    const manifest = (name, text) => write(`/etc/kubernetes/manifests/${name}.yaml`, text);

    beforeEach(() => {
        for (const name of ["ca", "front-proxy-ca"]) {
            write(`${PKI}/${name}.crt`, ca.pem);
            write(`${PKI}/${name}.key`, ca.key);
        }
        write(ROTATED, valid.cert + valid.key);
        write(KUBELET_CONF, `    client-certificate: ${ROTATED}\n`);
        manifest("kube-apiserver", `- --client-ca-file=${PKI}/ca.crt\n`);
        host().fake("systemctl", '[ "$1" != is-active ]');
        host().fake("kubeadm", "echo v1.34.3");
    });

    const inventory = (layout = {}) => kubeadmInventory(layout);
    async function problems(boots = false, layout = {}) {
        const options = { inventory: inventory(layout), timeout: Duration.seconds(10) };
        const found = await openHostControl(bashRemote(host), options).rebootObstacles("cp1", boots);
        return found.problems.filter((line) => /expire/.test(line)).join("\n");
    }
    const certificates = () =>
        openCertificateControl(new DetachedHost(bashRemote(host)), { inventory: inventory(), clock: fakeClock() });

    it("refuse a reboot and a restart for one that kubelet.conf embeds, until the advised renewal", async () => {
        write(KUBELET_CONF, embedding(expired));
        for (const boots of [true, false])
            assert.match(await problems(boots), /kubelet\.conf expired on 2020-02-03.*certs renew --host cp1/);
        assert.ok(expiresBy(await certificates().onHost("cp1"), new Date()));
        // A rollback after this phase starts the stopped kubelet again.
        await certificates().prepare("cp1");
        assert.equal(await problems(), "");
        await certificates().renewKubelet("cp1");
        assert.equal(
            host().read(KUBELET_CONF),
            `users:\n- user:\n    client-certificate: ${ROTATED}\n    client-key: ${ROTATED}\n`,
        );
        assert.equal(host().mode(KUBELET_CONF), "0600");
    });

    for (const isAccepted of [true, false])
        it(`are ${isAccepted ? "renewed" : "rolled back"} on a worker whose kubelet has never rotated`, () => {
            rmSync(host().at(ROTATED));
            write(KUBELET_CONF, embedding(valid));
            write("/var/lib/kubelet/pki/quorate-renewal.key", valid.key);
            host().run(keepCertificateScript(valid.cert));
            for (const name of ["systemctl", "kubectl"]) host().fake(name);
            host().fake("curl", `exit ${Number(!isAccepted)}`);
            const script = installKubeletScript("w1", inventory().hosts[0].layout).replace(
                /seconds='?60'?/,
                "seconds=0",
            );
            assert.equal(host().run(script).code, Number(!isAccepted));
            assert.equal(host().read(KUBELET_CONF).includes(ROTATED), isAccepted);
        });

    for (const [what, path, line, advice] of [
        ["the scheduler's", "/etc/kubernetes/scheduler.conf", "- --kubeconfig=PATH", RENEW],
        ["kube-vip's", "/etc/kubernetes/super-admin.conf", "path: PATH", RENEW],
        ["one for aggregated APIs", `${PKI}/front-proxy-client.crt`, "- --proxy-client-cert-file=PATH", RENEW],
        ["another tool's", "/etc/ssl/etcd/ssl/node-cp1.pem", "- --etcd-certfile=PATH", /tool that issued it/],
    ])
        it(`include ${what}, once a static pod uses it`, async () => {
            write(path, path.endsWith(".conf") ? embedding(expired) : expired.cert);
            manifest("other", `# ${line.replace("PATH", path)}\n`);
            assert.equal(await problems(), "");
            manifest("other", `    ${line.replace("PATH", path)}\n`);
            assert.ok((await problems()).includes(`${path} expired`));
            assert.match(await problems(), advice);
        });

    it("include those of an etcd unit, and one that expires within the hour", async () => {
        const path = "/etc/ssl/etcd/ssl/member-cp1.pem";
        write(path, ca.issue("10.0.0.1", new Date(Date.now() + 600_000)).cert);
        write("/etc/etcd.env", `ETCD_PEER_CERT_FILE=${path}\n`);
        host().fake("systemctl", `[[ $* != *EnvironmentFiles*etcd ]] || echo "${host().at("/etc/etcd.env")} (x)"`);
        assert.match(await problems(false, { etcdUnit: "etcd" }), /member-cp1\.pem expires within an hour/);
    });

    it("exclude an expired CA that has a successor in its file", async () => {
        write(`${PKI}/ca.crt`, expired.cert + ca.pem);
        assert.equal(await problems(), "");
        write(`${PKI}/ca.crt`, expired.cert);
        assert.match(await problems(), /ca\.crt expired .*rotate the CA/);
    });
});
