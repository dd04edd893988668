import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "../../../../components/cluster/haCluster";
import { type ClusterConfigInput, hostsWithRole } from "../../../../model/clusterConfig";
import type { ClusterInventory } from "../../../../model/inventory";
import type { SnapshotSecrets } from "../../../../model/snapshotSecrets";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { framed } from "../../../fakes/remoteHost";
import { configWith } from "../../../unit/model/sampleConfig";
import { RecordedProgram, plain, settled } from "./recordedProgram";

const PRIVATE_KEY = "-----BEGIN OPENSSH PRIVATE KEY-----";
/** The bootstrap token that the mocks return. */
export const TOKEN = "abcdef.0123456789abcdef";
/** The CA keys and certificates that the control planes receive. */
export const IDENTITY = "H4sIAidentity";
const CLIENT_KEY = "client-key-data: a2V5";
/** The admin kubeconfig that the mocks return. */
export const KUBECONFIG = `    server: https://10.89.0.10:6443\n    ${CLIENT_KEY}`;
/** All secret values. */
export const SECRETS = [PRIVATE_KEY, TOKEN, IDENTITY, CLIENT_KEY, Buffer.from(KUBECONFIG).toString("base64")];

/** The resource type of a step that runs on a host. */
export const REMOTE = "command:remote:Command";
/** The resource type of a step that runs on the operator's machine. */
export const LOCAL = "command:local:Command";

/** The cluster ID that the mocks return. */
export const FOUNDING = "0f1e2d3c4b5a6978";

/** The mocked output of each step. */
export const outputs = {
    "sample-founding": { stdout: `${FOUNDING}\n` },
    "sample-control-plane-pki": {
        stdout: framed(`founding cp1=x\netcd-token quorate-x\nca-hash sha256:0a\nidentity ${IDENTITY}\n`),
    },
    "sample-join-token": { stdout: framed(`token ${TOKEN}\nauthority Y2E=\n`) },
    "sample-control-plane-initialise": { stdout: framed(Buffer.from(KUBECONFIG).toString("base64")) },
};

/** The SSH connection input of a step. */
export interface Connection {
    readonly host: string;
    readonly user: string;
    readonly hostKey?: string;
    readonly privateKey?: string;
    readonly dialErrorLimit: number;
    readonly perDialTimeout: number;
    readonly proxy?: { readonly host: string; readonly hostKey?: string };
}

export interface RecordOptions {
    readonly preview?: boolean;
    readonly agent?: boolean;
    /** The hosts that have yet to join; in a new cluster, every node. */
    readonly joining?: readonly string[];
    readonly recorded?: ClusterInventory;
    readonly snapshotSecrets?: SnapshotSecrets;
}

/** The inventory that a successful `pulumi up` of the sample cluster has exported. */
export const RECORDED = clusterInventory(configWith(), "sha256:0a", FOUNDING);

/** Runs the sample cluster's program under mocks, with a test's changes, and records its resources. */
export async function record(change?: (input: ClusterConfigInput) => void, options: RecordOptions = {}) {
    const config = configWith(change);
    const nodes = config.hosts.filter(({ role }) => role !== "load-balancer").map(({ name }) => name);
    const [first] = hostsWithRole(config, "control-plane");
    assert.ok(first);
    let cluster: HaCluster | undefined;
    const program = await RecordedProgram.of(
        (recording) => {
            const access = {
                cluster: config.name,
                ssh: config.ssh,
                ...(!options.agent && { privateKey: pulumi.secret(PRIVATE_KEY) }),
            };
            const joining = new Set(options.joining ?? nodes);
            const { recorded, snapshotSecrets } = options;
            const args = { config, access, first, recorded, joining, snapshotSecrets };
            cluster = new HaCluster(config.name, args, recording);
            return settled(cluster.clusterIdentifier);
        },
        { outputs, preview: options.preview ?? false },
    );
    assert.ok(cluster);
    return { program, cluster };
}

const bastion = (input: ClusterConfigInput) =>
    (input.ssh = { proxy: { host: "bastion.example", hostKey: input.hosts[0]?.hostKey ?? "" } });
const asAdmin = (input: ClusterConfigInput) => (input.ssh = { user: "admin" });

/** Records a program lazily, and only once. */
function once<T>(make: () => Promise<T>): () => Promise<T> {
    let cached: Promise<T> | undefined;
    return () => (cached ??= make());
}
/** The recorded resources of the unmodified sample cluster. */
export const defaultCluster = once(() => record());
/** The recorded resources of the sample cluster after all its hosts have joined. */
export const joinedCluster = once(() => record(undefined, { joining: [], recorded: RECORDED }));
/** The sample cluster whose hosts are reached through a bastion. */
export const clusterBehindBastion = once(() => record(bastion));
/** The sample cluster with a login user who is not root. */
export const withSudoUser = once(() => record(asAdmin));

/** All command resources, local and remote. */
export const commands = (program: RecordedProgram) => [...program.ofType(REMOTE), ...program.ofType(LOCAL)];
/** The connections of all steps on hosts. */
export const connections = (program: RecordedProgram) =>
    program.ofType(REMOTE).map(({ inputs }) => plain<Connection>(inputs["connection"]));
