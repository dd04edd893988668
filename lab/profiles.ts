import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import type { ClusterConfigInput } from "../model/clusterConfig";
import { LabError, exitCode } from "./errors";
import { claimState } from "./hosts/claim";
import { statePath } from "./settings";
import { defaultHostNames } from "./topology";

/** One way to lay out a cluster on the lab's hosts. */
export interface Profile {
    /** In a few words, for help. */
    readonly about: string;
    /** Names of its hosts. */
    readonly hosts: readonly string[];
    /** What its configuration has otherwise than the default profile's. */
    readonly configure?: (cluster: ClusterConfigInput) => ClusterConfigInput;
}

export const profiles = {
    default: { about: "two load balancers, three control planes, three workers", hosts: defaultHostNames },
    five: { about: "the same with five control planes", hosts: [...defaultHostNames, "cp4", "cp5"] },
    "local-balancer": {
        about: "the default hosts, with a node-local load balancer on every node",
        hosts: defaultHostNames,
        configure: (cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, localBalancer: true } }),
    },
    compact: {
        about: "three control planes that also run the load balancers and all pods",
        hosts: ["cp1", "cp2", "cp3"],
        configure: ({ endpoint, ...cluster }) => ({
            ...cluster,
            schedulePodsOnControlPlanes: true,
            endpoint: {
                ...endpoint,
                placement: "control-planes",
                port: 8443,
                ingress: (endpoint.ingress ?? []).map((frontend) => ({ ...frontend, targetPort: 8080 })),
            },
        }),
    },
    "external-etcd": {
        about: "two load balancers, two control planes, three external etcd hosts, two workers",
        hosts: ["lb1", "lb2", "cp1", "cp2", "e1", "e2", "e3", "w1", "w2"],
        configure: (cluster) => ({ ...cluster, etcd: { ...cluster.etcd, topology: "external" } }),
    },
    pound: {
        about: "the default hosts, with Pound on the load balancers",
        hosts: defaultHostNames,
        configure: (cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, kind: "pound" } }),
    },
} as const satisfies Readonly<Record<string, Profile>>;

export type ProfileName = keyof typeof profiles;

const recordPath = () => statePath("profile");

/** The one that the lab was made with; the default one for a lab that is not there yet. */
export async function labProfile(): Promise<Profile> {
    return profiles[await labProfileName()];
}

/**
 * Notes which profile the lab is made with.
 * @param name as typed; the one it has when left out
 * @throws LabError when there is none of that name, or the lab has hosts of another one
 */
export async function chooseProfile(name: string | undefined): Promise<void> {
    if (name === undefined) return;
    if (!isProfile(name)) {
        const known = Object.entries(profiles).map(([known, { about }]) => `  ${known}: ${about}`);
        throw new LabError(`unknown profile ${name}; expected one of\n${known.join("\n")}`, exitCode.usage);
    }
    const present = await labProfileName();
    if (name === present) return;
    if (existsSync(statePath("hosts"))) {
        throw new LabError(`the lab has the profile ${present}; npm run lab -- down, then up --profile ${name}`);
    }
    await claimState();
    await writeFile(recordPath(), name);
}

/** Name of {@link labProfile}. */
export async function labProfileName(): Promise<ProfileName> {
    const name = await readFile(recordPath(), "utf8").catch(() => "");
    return isProfile(name) ? name : "default";
}

function isProfile(name: string): name is ProfileName {
    return Object.hasOwn(profiles, name);
}
