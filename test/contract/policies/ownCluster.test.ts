import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "../../../components/cluster/haCluster";
import { type ClusterConfigInput, hostsWithRole } from "../../../model/clusterConfig";
import { hostTexts } from "../../../policies/graph/commands";
import { initialMembers, shutdownDelay } from "../../../policies/graph/controlPlane";
import { detectionTime } from "../../../policies/graph/haproxy";
import type { GraphResource } from "../../../policies/graph/resource";
import type { Value } from "../../../policies/graph/value";
import { apiBackends } from "../../../policies/graph/haproxy";
import { RULES } from "../../../policies/rules/rules";
import { framed } from "../../fakes/remoteHost";
import { configWith, onControlPlanes, withExternalEtcd } from "../../unit/model/sampleConfig";
import { findingsOf } from "../../unit/policies/sample";
import { RecordedProgram, settled } from "../components/support/recordedProgram";
import { graphResources } from "./graphResources";

const outputs = {
    "sample-control-plane-pki": {
        stdout: framed("founding none\netcd-token none\nca-hash sha256:0a\nauthority Y2E=\nidentity H4sI\n"),
    },
    "sample-control-plane-initialise": { stdout: framed("a3ViZWNvbmZpZw==") },
};

/** The resources of a cluster, as the policy rules see them. */
async function cluster(change?: (input: ClusterConfigInput) => void): Promise<readonly GraphResource[]> {
    const config = configWith(change);
    const [first] = hostsWithRole(config, "control-plane");
    assert.ok(first);
    const program = await RecordedProgram.of(
        (recording) => {
            const access = {
                cluster: config.name,
                ssh: config.ssh,
                privateKey: pulumi.secret("-----BEGIN OPENSSH PRIVATE KEY-----"),
            };
            const joining = new Set(config.hosts.map((host) => host.name));
            return settled(new HaCluster(config.name, { config, access, first, joining }, recording).clusterIdentifier);
        },
        { outputs },
    );
    assert.ok(program.resources.has("cp1-member"));
    return graphResources(program);
}

function findings(resources: readonly GraphResource[]): readonly string[] {
    return RULES.flatMap((rule) => findingsOf(rule, resources).map(({ message }) => `${rule.name}: ${message}`));
}

/** The resources, with a string replaced in the scripts for their hosts. */
function rewritten(resources: readonly GraphResource[], from: string, to: string): readonly GraphResource[] {
    const text = (value: Value): Value => (typeof value === "string" ? value.replaceAll(from, to) : value);
    return resources.map((resource) => {
        const properties = Object.entries(resource.properties as Record<string, Value>);
        return { ...resource, properties: Object.fromEntries(properties.map(([key, value]) => [key, text(value)])) };
    });
}

const bastion = (input: ClusterConfigInput) =>
    (input.ssh = { user: "admin", proxy: { host: "bastion.example", hostKey: input.hosts[0]?.hostKey ?? "" } });

describe("policy rules on quorate's own cluster", () => {
    for (const [title, change] of Object.entries({ "as root": undefined, "with sudo, through a bastion": bastion })) {
        describe(title, () => {
            let resources: readonly GraphResource[];
            before(async () => {
                resources = await cluster(change);
            });

            it("report no finding", () => {
                assert.deepEqual(findings(resources), []);
            });

            it("read the etcd members, load balancer backends and timings from the hosts' scripts", () => {
                const texts = resources.flatMap(hostTexts);
                const members = texts.map(initialMembers).filter((names) => names.length > 0);
                const delays = texts.map(shutdownDelay).filter((delay) => delay !== undefined);
                const backends = apiBackends(resources);
                assert.deepEqual(members, [["cp1", "cp2", "cp3"]]);
                assert.deepEqual(new Set(delays.map(String)), new Set(["10s"]));
                assert.deepEqual(
                    backends.map((backend) => [backend.name, String(detectionTime(backend))]),
                    [
                        ["k8s-api", "4s"],
                        ["k8s-api", "4s"],
                    ],
                );
            });

            it("report faults that are planted in the scripts", () => {
                const found = (from: string, to: string) =>
                    new Set(findings(rewritten(resources, from, to)).map((finding) => finding.split(":")[0]));
                assert.deepEqual(found("GET /readyz", "GET /livez"), new Set(["api-readiness-check"]));
                assert.deepEqual(found("value: 10s", "value: 3s"), new Set(["shutdown-outlasts-checks"]));
                assert.deepEqual(found("cp3=https://10.89.0.23:2380", ""), new Set(["odd-etcd"]));
            });
        });
    }

    it("report no finding with fast failure detection, because the kubelets' timeouts match", async () => {
        const fast = await cluster((input) => (input.failureDetection = { preset: "fast" }));
        assert.deepEqual(findings(fast), []);
        const kubeletsAsUsual = rewritten(fast, "HTTP2_", "OTHER_");
        assert.deepEqual(
            new Set(findings(kubeletsAsUsual).map((finding) => finding.split(":")[0])),
            new Set(["node-patience"]),
        );
    });

    it("report no finding with external etcd, and count the members on the etcd hosts", async () => {
        const external = await cluster(withExternalEtcd);
        assert.deepEqual(findings(external), []);
        const even = findings(rewritten(external, "e3=https://10.89.0.17:2380", ""));
        assert.equal(even.length, 1);
        assert.match(even[0] ?? "", /^odd-etcd: .* bootstraps etcd with 2 members \(e1, e2\)/);
    });

    it("report no finding with load balancers on the control planes, and read their health checks", async () => {
        const compact = await cluster(onControlPlanes);
        assert.deepEqual(findings(compact), []);
        assert.equal(apiBackends(compact).length, 3);
    });

    it("report no finding with node-local load balancers", async () => {
        assert.deepEqual(findings(await cluster((input) => (input.endpoint.localBalancer = true))), []);
    });

    it("report no finding with Pound", async () => {
        assert.deepEqual(findings(await cluster((input) => (input.endpoint.kind = "pound"))), []);
    });

    it("report an unprotected PKI resource", async () => {
        const unprotected = await cluster((input) => (input.protect = false));
        assert.equal(findings(unprotected).length, 1);
        assert.match(findings(unprotected)[0] ?? "", /^etcd-protected: Command sample-control-plane-pki: creates the/);
    });
});
