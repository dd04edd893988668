import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { labClusterConfig } from "../../../../lab/cluster/stackConfig";
import { balancerScript } from "../../../../lab/kubeadm/balancers";
import { intermediateCaScript } from "../../../../lab/kubeadm/companyCa";
import { certificatesScript } from "../../../../lab/kubeadm/etcdUnits";
import { HISTORY, history, historyScript } from "../../../../lab/kubeadm/history";
import { cniScript, nodeScript } from "../../../../lab/kubeadm/nodes";
import { apiBalancers, variantConfig } from "../../../../lab/kubeadm/variants";
import { profiles } from "../../../../lab/profiles";
import { statePath } from "../../../../lab/settings";
import { labHosts } from "../../../../lab/topology";
import { hostsWithRole, parseClusterConfig } from "../../../../model/clusterConfig";
import { HOST_KEY } from "../../model/sampleConfig";
import { temporaryLab } from "../support";

const CERTIFICATE = { "tls.crt": "certificate\n", "tls.key": "key\n" };

describe("lab: a cluster that quorate has not created", () => {
    temporaryLab();
    const hosts = labHosts.map((host) => ({ ...host, hostKey: HOST_KEY }));
    const config = parseClusterConfig(labClusterConfig(hosts, "b".repeat(64), true, profiles.kubeadm));
    const balancers = hostsWithRole(config, "load-balancer").map((host) => balancerScript(config, host, CERTIFICATE));

    it("is set up by valid scripts that install nothing of quorate's", () => {
        for (const input of [...balancers, nodeScript("older"), cniScript("10.244.1.0/24")]) {
            const { status, stderr } = spawnSync("bash", ["-n"], { input, encoding: "utf8" });
            assert.deepEqual({ status, stderr }, { status: 0, stderr: "" });
            assert.doesNotMatch(input, /quorate(?!\/bundle)|etcdctl|stats socket|nopreempt/);
        }
        assert.deepEqual(
            balancers.map((script) => /state (\w+)/.exec(script)?.[1]),
            ["MASTER", "BACKUP"],
        );
    });

    for (const [name, profile] of Object.entries(profiles)) {
        if (!("variant" in profile)) continue;
        it(`names the load balancers of the profile ${name} to discovery only if they forward the API`, () => {
            const own = variantConfig(labClusterConfig(hosts, "b".repeat(64), true, profile), profile.variant);
            const forwarding = hostsWithRole(own, "load-balancer").filter((host) =>
                balancerScript(own, host, CERTIFICATE).includes(":6443"),
            );
            assert.deepEqual(
                apiBalancers(profile.variant, profile.hosts),
                forwarding.map((host) => host.name),
            );
        });
    }

    it("gets its history from valid scripts, on hosts that its profile has", () => {
        const scripts = config.hosts.map((host) => historyScript(host, ["10.89.0.0/24"]));
        for (const input of [...scripts, nodeScript("current", history.containerd)])
            assert.equal(spawnSync("bash", ["-n"], { input, encoding: "utf8" }).stderr, "");
        for (const host of Object.values(HISTORY).flat()) assert.ok(profiles.kubeadm.hosts.includes(host), host);
    });

    it("has a CA that is an intermediate, without its root", () => {
        execFileSync("bash", ["-ec", intermediateCaScript(statePath("pki"))], { stdio: "pipe" });
        const { ca, subject, issuer } = new X509Certificate(readFileSync(statePath("pki/ca.crt")));
        assert.deepEqual([ca, subject, issuer], [true, "CN=kubernetes", "CN=Lab Root CA"]);
    });

    it("gives Kubespray's members certificates for their addresses", () => {
        const directory = statePath("ssl");
        const script = certificatesScript(hostsWithRole(config, "control-plane").slice(1, 2));
        execFileSync("bash", ["-ec", script.replaceAll("/etc/ssl/etcd/ssl", directory)], { stdio: "pipe" });
        const read = (name: string) => new X509Certificate(readFileSync(`${directory}/${name}.pem`));
        const member = read("member-cp2.lab.test");
        assert.deepEqual([member.verify(read("ca").publicKey), member.ca], [true, false]);
        assert.equal(member.checkIP("10.89.0.22"), "10.89.0.22");
    });
});
