// The program of the lab's profile `cilium`: examples/cilium, with the rendered chart in place of the Helm release.
import { readFileSync } from "node:fs";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "quorate/components";
import { ciliumManifestPath } from "../../../lab/cilium/manifest";

const isWorkload = (document: string) => /^kind: (DaemonSet|Deployment)$/m.test(document);

function clusterWithCilium() {
    const { inventory, kubeconfig, clusterIdentifier } = new HaCluster("lab");
    const provider = new kubernetes.Provider("lab", { kubeconfig, clusterIdentifier });
    // Workloads come last, as with Helm: an agent that starts before its ConfigMap exists never reads it.
    const documents = readFileSync(ciliumManifestPath(), "utf8").split(/^(?=---$)/m);
    const others = documents.filter((document) => !isWorkload(document)).join("");
    const { resources } = new kubernetes.yaml.ConfigGroup("cilium-setup", { yaml: others }, { provider });
    const dependsOn = resources.apply((byName) => Object.values(byName));
    new kubernetes.yaml.ConfigGroup("cilium", { yaml: documents.filter(isWorkload).join("") }, { provider, dependsOn });
    return { inventory, kubeconfig };
}

/** The workloads' stack belongs to the same project, and runs the usual program. */
async function program() {
    if (new pulumi.Config("quorate").get("layer") === "cilium") return clusterWithCilium();
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- The cluster's stack need not load it.
    return (require("quorate/stacks") as () => Promise<object>)();
}

export = program;
