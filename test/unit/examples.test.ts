import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { clusterInventory } from "../../steps/cluster/inventory";
import {
    type ClusterConfig,
    balancerHosts,
    hostsWithRole,
    ingressHosts,
    parseClusterConfig,
} from "../../model/clusterConfig";
import { type WorkloadsConfig, parseWorkloadsConfig } from "../../model/workloadsConfig";
import { applicationArgs } from "../../stacks/application";
import { proxyWarnings } from "../../stacks/onCluster";
import { withRecipient } from "../fakes/ageKeys";
import { parseWorkload } from "./components/workload/parsed";

const directory = path.resolve(__dirname, "../../examples");
const files = readdirSync(directory).filter((name) => name.endsWith(".yaml"));

interface StackFile {
    readonly config: Readonly<Record<string, unknown>>;
}

function text(file: string): string {
    return readFileSync(path.join(directory, file), "utf8");
}

function stackConfig(file: string): StackFile["config"] {
    return (parse(withRecipient(text(file))) as StackFile).config;
}

function example(file: string): ClusterConfig {
    return parseClusterConfig(stackConfig(file)["quorate:cluster"], file);
}

function workloadsExample(): WorkloadsConfig {
    return parseWorkloadsConfig(stackConfig("Pulumi.workloads.yaml")["quorate:workloads"]);
}

function counts(config: ClusterConfig): Record<string, number> {
    const roles = ["load-balancer", "control-plane", "worker"] as const;
    return Object.fromEntries(roles.map((role) => [role, hostsWithRole(config, role).length]));
}

describe("examples", () => {
    const clusters = ["Pulumi.compact.yaml", "Pulumi.site.yaml", "Pulumi.small.yaml"];

    it("cover three machines, a small site, a bigger site and workloads", () => {
        assert.deepEqual(files.sort(), [...clusters, "Pulumi.workloads.yaml", "alerts.yaml"]);
    });

    for (const file of clusters) {
        it(`${file} is a configuration that a stack accepts`, () => {
            assert.ok(example(file).hosts.length > 0);
        });

        it(`${file} is refused until it has the user's own snapshot key`, () => {
            assert.throws(
                () => parseClusterConfig(parse(text(file)).config["quorate:cluster"]),
                /snapshots\.recipients/,
            );
        });

        it(`${file} gives each host a distinct placeholder key`, () => {
            const keys = example(file).hosts.map((host) => host.hostKey);
            assert.equal(new Set(keys).size, keys.length);
        });
    }

    it("the small example has two load balancers, three control planes and workers", () => {
        assert.deepEqual(counts(example("Pulumi.small.yaml")), {
            "load-balancer": 2,
            "control-plane": 3,
            worker: 3,
        });
    });

    it("the three-machine example has load balancers and pods on its control planes", () => {
        const compact = example("Pulumi.compact.yaml");
        assert.deepEqual(counts(compact), { "load-balancer": 0, "control-plane": 3, worker: 0 });
        assert.equal(balancerHosts(compact).length, 3);
        assert.ok(compact.schedulePodsOnControlPlanes);
        const workloads = workloadsExample();
        const ingress = { ...workloads.ingress, port: 8080 };
        assert.deepEqual(proxyWarnings({ ...workloads, ingress }, clusterInventory(compact, "")), []);
    });

    it("the bigger example shows five control planes, zones, pools, a bastion, a mirror, vxlan and ingress hosts", () => {
        const site = example("Pulumi.site.yaml");
        assert.equal(counts(site)["control-plane"], 5);
        assert.ok(site.hosts.every((host) => host.zone !== undefined));
        assert.deepEqual(
            site.pools.map((pool) => pool.name),
            ["ingress", "gpu"],
        );
        assert.ok(site.ssh.proxy !== undefined);
        assert.equal(site.artifacts.source, "mirror");
        assert.equal(site.network.mode, "vxlan");
        assert.equal(site.endpoint.ingress.length, 3);
        assert.deepEqual(
            ingressHosts(site).map((host) => host.pool),
            ["ingress", "ingress", "ingress"],
        );
    });

    it("the workloads example names its layer and shows every key", () => {
        assert.equal(stackConfig("Pulumi.workloads.yaml")["quorate:layer"], "workloads");
        const { ingress, applications } = workloadsExample();
        assert.equal(ingress.controller, "skipper");
        assert.deepEqual(
            applications.map(({ user }) => user),
            [1000, undefined],
        );
        const [, backups = ""] = /^ +# (backups: .*)$/m.exec(text("Pulumi.workloads.yaml")) ?? [];
        const shown = { ...(parse(backups) as object), cluster: "prod", ingress: { controller: "none" } };
        assert.equal(parseWorkloadsConfig(shown).backups?.store, "offsite");
    });

    it("the workloads example has applications that HaWorkload accepts", () => {
        const { applications, ingressClass } = workloadsExample();
        for (const application of applications) {
            const workload = applicationArgs(application, ingressClass);
            assert.equal(parseWorkload(application.name, workload).replicas, 3);
        }
    });

    it("the workloads example fits the small site: every port has an ingress controller and a health check", () => {
        const cluster = clusterInventory(example("Pulumi.small.yaml"), "");
        assert.deepEqual(proxyWarnings(workloadsExample(), cluster), []);
        const [, line] = /#\s+- (\{ name: ingress-http.*\})/.exec(text("Pulumi.workloads.yaml")) ?? [];
        const small = stackConfig("Pulumi.small.yaml")["quorate:cluster"] as { endpoint: { ingress: unknown } };
        assert.deepEqual(small.endpoint.ingress, [parse(line ?? "")]);
    });

    it("the bigger site has its own ingress controllers, so the workloads example gets a warning there", () => {
        assert.match(text("Pulumi.site.yaml"), /`ingress: \{ controller: none \}`/);
        const cluster = clusterInventory(example("Pulumi.site.yaml"), "");
        assert.throws(
            () => proxyWarnings(workloadsExample(), cluster),
            /ingress\.port: 80, but the load balancers forward to port 8080/,
        );
    });
});
