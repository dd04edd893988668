import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applyObjects } from "./pods";

/** The output of a command that must succeed. */
export async function succeeds(command): Promise<string> {
    const { status, stdout, stderr } = await command;
    assert.equal(status, 0, stderr + stdout);
    return stdout;
}

/** Test cases for a new cluster with the `hardened` preset and metrics-server. */
export function hardenedPresetCases(lab: ClusterLab): void {
    it("has a signed serving certificate on every kubelet, and metrics of every node", async () => {
        const verify =
            "openssl verify -CAfile /etc/kubernetes/pki/ca.crt -verify_ip 10.89.0.31 /var/lib/kubelet/pki/kubelet-server-current.pem";
        assert.match(await lab.on("w1", verify), /OK$/);
        const top = () => lab.kubectl("top", "nodes", "--no-headers");
        await untilPrinted("metrics of six nodes", 90_000, top, /^(\S+ +\d+m .*\n){6}$/);
    });

    it("rejects a pod on the host's network, and confines an ordinary one", async () => {
        const overrides = JSON.stringify({ spec: { hostNetwork: true } });
        const rejected = await lab.kubectl(
            "run",
            "outside",
            "--image",
            imageReference("agnhost"),
            "--overrides",
            overrides,
        );
        assert.match(rejected.stderr, /violates PodSecurity "baseline:latest"/);
        // The host itself runs under the lab's seccomp filters.
        const filters = (pid) => `$(awk '/^Seccomp_filters/ { print $2 }' /proc/${pid}/status)`;
        const added = `echo $((${filters("$(pgrep -n -f '^/agnhost netexec')")} - ${filters("self")}))`;
        assert.equal(await lab.on("w1", added), "1");
        const limits = "find /sys/fs/cgroup/ -regex '.*pod[0-9a-f_-]+[.slice]*/pids.max' | xargs cat | sort -u";
        assert.equal(await lab.on("w1", limits), "4096");
    });

    it("logs a node's read of a Secret", async () => {
        await lab.on("w1", "kubectl --kubeconfig /etc/kubernetes/kubelet.conf get secret audited || true");
        const find = `grep -h '"name":"audited"' /var/log/kubernetes/audit/audit.log || true`;
        await until({
            what: "the read to be in an audit log",
            deadlineMs: 20_000,
            observe: async () => (await Promise.all(["cp1", "cp2", "cp3"].map((host) => lab.on(host, find)))).join(),
            satisfied: (lines) => lines.includes('"username":"system:node:w1"'),
            describe: (lines) => lines,
        });
    });
}

/** A client and a server on one node: a deny-all policy separates them, and a second policy allows the client again. */
export async function assertNetworkPolicyEnforced(
    lab: ClusterLab,
    nodeName: string,
    deadlineMs: number,
): Promise<void> {
    const namespace = "isolated";
    const pod = (name, args) => ({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace, labels: { app: name } },
        spec: {
            nodeName,
            terminationGracePeriodSeconds: 1,
            containers: [{ name, image: imageReference("agnhost"), args }],
        },
    });
    const policy = (name, ingress) => ({
        apiVersion: "networking.k8s.io/v1",
        kind: "NetworkPolicy",
        metadata: { name, namespace },
        spec: { podSelector: {}, policyTypes: ["Ingress"], ingress },
    });
    const kubectl = (...args) => lab.kubectl("--request-timeout=2m", "--namespace", namespace, ...args);
    await succeeds(kubectl("create", "namespace", namespace));
    await untilPrinted("the default ServiceAccount", deadlineMs, () => kubectl("get", "serviceaccounts"), /default/);
    await applyObjects(lab, [pod("server", ["netexec", "--http-port=8080"]), pod("client", ["pause"])]);
    const address = () => kubectl("get", "pod", "server", "-o", "jsonpath={.status.podIP}");
    const { stdout: server } = await untilPrinted("the server's address", deadlineMs, address, /\d/);
    const untilConnection = (result: string) =>
        until({
            what: `the connection to be ${result}`,
            deadlineMs,
            intervalMs: 1000,
            observe: () => kubectl("exec", "client", "--", "/agnhost", "connect", "--timeout=5s", `${server}:8080`),
            satisfied: ({ status, stderr }) => (result === "accepted" ? status === 0 : stderr.includes("TIMEOUT")),
            describe: ({ stderr }) => stderr,
        });
    await untilConnection("accepted");
    await applyObjects(lab, [policy("deny-all", [])]);
    await untilConnection("dropped");
    await applyObjects(lab, [policy("client", [{ from: [{ podSelector: { matchLabels: { app: "client" } } }] }])]);
    await untilConnection("accepted");
    await succeeds(kubectl("delete", "namespace", namespace));
}
