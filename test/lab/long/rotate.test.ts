import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { labNetwork } from "../../../lab/topology";
import { rotationCases } from "../cluster/rotated";
import { kubeadmSite, stackSite } from "../cluster/rotationSites";
import { deadWebhook, etcdScraper, plans, prefixedSecrets, staticIssuer } from "../cluster/rotationWitnesses";
import { healthy } from "../cluster/healthy";
import { describeProfile, suiteCluster } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { API, APPLICATION, whileProbing } from "../probing";

const HOUR = 60 * 60_000;

for (const profile of ["default", "external-etcd"] as const)
    describeProfile(profile, HOUR, () => {
        const lab = suiteCluster("--profile", profile);
        const witnesses =
            profile === "default" ? [deadWebhook(lab), etcdScraper(lab), plans(labNetwork.gateway)] : [plans()];
        rotationCases(lab, profiles[profile].hosts, () => stackSite(lab), witnesses);
    });

describeProfile("kubeadm-flags", HOUR, () => {
    const lab = suiteCluster("--profile", "kubeadm-flags");
    let operator: Operator;
    before(async () => {
        operator = new Operator(lab, "kubeadm-flags");
        await closeGaps(operator);
    });
    after(() => operator?.remove());

    const witnesses = [staticIssuer(lab, () => operator), prefixedSecrets(lab), plans()];
    rotationCases(lab, profiles["kubeadm-flags"].hosts, () => kubeadmSite(operator), witnesses);
});

describeProfile("pound", HOUR, () => {
    const lab = suiteCluster("--profile", "pound");

    it("pound: the CAs are refused before any change, and the encryption key alone is rotated", async () => {
        const refused = await lab.quorate("rotate", "--yes", "--no-snapshot");
        assert.equal(refused.status, 4, refused.stderr);
        assert.match(refused.stderr, /the load balancers terminate TLS.*--only-encryption/);
        await lab.on("cp1", "test ! -e /var/lib/quorate/rotation");
        const rotate = async () => {
            for (const option of ["--only-encryption", "--finish"]) {
                const { status, stderr } = await lab.quorate("rotate", option, "--yes", "--no-snapshot", "--no-probe");
                assert.equal(status, 0, stderr);
            }
        };
        await whileProbing(lab, "encryption", rotate, [...APPLICATION, ...API]);
        assert.match(
            await lab.on("cp2", "grep name: /etc/kubernetes/quorate/encryption.yaml"),
            /^- name: quorate-\S+$/,
        );
        await healthy(lab);
    });
});
