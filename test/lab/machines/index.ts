import { readFileSync } from "node:fs";
import { local } from "@pulumi/command";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster, HaWorkload } from "quorate/components";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { privateKeyPath } from "../../../lab/hosts/keys";
import { stateDirectory } from "../../../lab/settings";
import { type BootedMachine, type Plan, type PlannedHost, planFile } from "./plan";

/** The lab's lock refuses a second command, so flock queues them. Without `--close`, a booted host could inherit its lock. */
const DRIVER = 'flock --close "$QUORATE_LAB_STATE.queue" node --require tsx/cjs driver.ts';

function bootMachine(name: string, { machine, generation, deleteBeforeReplace = false }: PlannedHost) {
    const id = `${name}-${generation}`;
    const { stdout } = new local.Command(
        `${name}-machine`,
        {
            create: `${DRIVER} create ${machine} ${id}`,
            delete: `${DRIVER} delete ${machine} ${id}`,
            triggers: [machine, id],
        },
        { deleteBeforeReplace },
    );
    return stdout.apply((text) => JSON.parse(text) as BootedMachine);
}

const plan = JSON.parse(readFileSync(planFile(stateDirectory()), "utf8")) as Plan;

const cluster = new HaCluster("lab", {
    ...plan.settings,
    hosts: Object.entries(plan.hosts).map(([name, host]) => {
        const vm = bootMachine(name, host);
        return { name, role: host.role, address: vm.address, hostKey: vm.hostKey };
    }),
    sshPrivateKey: pulumi.secret(readFileSync(privateKeyPath(), "utf8")),
});

const provider = new kubernetes.Provider("lab", {
    kubeconfig: cluster.kubeconfig,
    clusterIdentifier: cluster.clusterIdentifier,
});
const ns = new kubernetes.core.v1.Namespace("shop", {}, { provider });
new HaWorkload(
    "web",
    {
        namespace: ns.metadata.name,
        image: imageReference("agnhost"),
        args: ["netexec", "--http-port=8080"],
        replicas: 2,
        ports: [{ name: "http", containerPort: 8080 }],
        probes: { readiness: { path: "/healthz" } },
        resources: { qos: "burstable", requests: { cpu: "20m", memory: "16Mi" }, limits: { memory: "128Mi" } },
        security: { user: 65534 },
    },
    { provider },
);

/** The inventory: nothing may depend on the name of this output. */
export const description = cluster.inventory;
/** The admin kubeconfig. */
export const kubeconfig = cluster.kubeconfig;
/** A namespace with a generated name, which is unknown in the first preview. */
export const namespace = ns.metadata.name;
