import assert from "node:assert/strict";
import type { CertificateList } from "../../../maintenance/report/certificateList";
import type { ClusterLab } from "../clusterLab";
import { countedText, underLoad } from "../probing";
import { bootIds, nodeTimeouts, assertNoLeftovers, assertStayedReady } from "./traces";

/** Expires within a week, so that the cluster is unhealthy until it is renewed. */
const SHORT_LIVED = `
sed '/^kind: ClusterConfiguration/a certificateValidityPeriod: 96h' /etc/kubernetes/quorate/cluster.yaml >/root/short.yaml
kubeadm certs renew scheduler.conf --config /root/short.yaml >/dev/null && rm /root/short.yaml`;

/**
 * Test cases for `quorate certs renew`.
 * @param rate requests per second to the application
 */
export function renewalCases(lab: ClusterLab, rate: number): void {
    it(`fails no request, of ${rate} a second to the application and those to the API, while every certificate is renewed`, async () => {
        const [before, boots, timeouts] = [await certificates(lab), await bootIds(lab), await nodeTimeouts(lab)];
        const { status, stdout, stderr } = await lab.quorate("certs", "renew", ...underLoad(rate));
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        const after = await certificates(lab);
        const old = [...before].filter(([name, notAfter]) => after.get(name) === notAfter).map(([name]) => name);
        assert.deepEqual(old, []);
        assert.deepEqual(await bootIds(lab), boots);
        await assertStayedReady(lab, timeouts);
        await assertNoLeftovers(lab);
    });

    it("finds a certificate that expires soon, and renews only that one", async () => {
        await lab.on("cp2", SHORT_LIVED);
        const { status, stdout } = await lab.quorate("status");
        assert.equal(status, 4);
        assert.match(
            stdout,
            /PROBLEM cp2: \/etc\/kubernetes\/scheduler\.conf expires in \d days, .*quorate certs renew --within 30d/,
        );
        const before = await certificates(lab);
        const renewal = await lab.quorate("certs", "renew", "--within", "30d", "--no-probe");
        assert.equal(renewal.status, 0, renewal.stderr);
        const after = await certificates(lab);
        const changed = [...before].filter(([name, notAfter]) => after.get(name) !== notAfter).map(([name]) => name);
        assert.deepEqual([...new Set(changed.map((name) => name.split(" ")[0]))], ["cp2"]);
        await assertNoLeftovers(lab);
    });
}

/** The expiry of each renewable certificate, by host and file. */
async function certificates(lab: ClusterLab): Promise<ReadonlyMap<string, string>> {
    const { status, stdout, stderr } = await lab.quorate("certs", "list", "--json");
    assert.equal(status, 0, stderr);
    const list = JSON.parse(stdout) as CertificateList;
    const own = list.certificates.filter(({ renewedBy }) => renewedBy !== "not renewable" && renewedBy !== "pulumi up");
    assert.ok(own.length >= 3 * 10, stdout);
    return new Map(own.map(({ host, path, notAfter }) => [`${host} ${path}`, notAfter]));
}
