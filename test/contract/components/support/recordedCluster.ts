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
/** The bootstrap token that a recorded cluster is given. */
export const TOKEN = "abcdef.0123456789abcdef";
/** The keys that it hands to its control planes. */
export const IDENTITY = "H4sIAidentity";
const CLIENT_KEY = "client-key-data: a2V5";
/** The kubeconfig of its administrator. */
export const KUBECONFIG = `    server: https://10.89.0.10:6443\n    ${CLIENT_KEY}`;
/** All secret values. */
export const SECRETS = [PRIVATE_KEY, TOKEN, IDENTITY, CLIENT_KEY, Buffer.from(KUBECONFIG).toString("base64")];

/** Type of the steps on hosts. */
export const REMOTE = "command:remote:Command";
/** Type of the steps on the operator's machine. */
export const LOCAL = "command:local:Command";

/** The recorded cluster's own id. */
export const FOUNDING = "0f1e2d3c4b5a6978";

/** What its steps print. */
export const outputs = {
    "sample-founding": { stdout: `${FOUNDING}\n` },
    "sample-control-plane-pki": {
        stdout: framed(
            `founding cp1=x\netcd-token quorate-x\nca-hash sha256:0a\nauthority Y2E=\nidentity ${IDENTITY}\n`,
        ),
    },
    "sample-join-token": { stdout: framed(`token ${TOKEN}\n`) },
    "sample-control-plane-initialise": { stdout: framed(Buffer.from(KUBECONFIG).toString("base64")) },
};

/** A connection as a step has it. */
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

/** What a successful `up` of the sample cluster has recorded. */
export const RECORDED = clusterInventory(configWith(), "sha256:0a", FOUNDING);

/** Records the creation of the sample cluster, changed as a test needs it. */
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
    let made: Promise<T> | undefined;
    return () => (made ??= make());
}
/** The sample cluster as it is. */
export const usual = once(() => record());
/** The existing sample cluster, which no host has yet to join. */
export const settledCluster = once(() => record(undefined, { joining: [], recorded: RECORDED }));
/** The sample cluster whose hosts are reached through a bastion. */
export const behindBastion = once(() => record(bastion));
/** The sample cluster with a login user who is not root. */
export const forAdmin = once(() => record(asAdmin));

/** All steps, wherever they run. */
export const commands = (program: RecordedProgram) => [...program.ofType(REMOTE), ...program.ofType(LOCAL)];
/** The connections of all steps on hosts. */
export const connections = (program: RecordedProgram) =>
    program.ofType(REMOTE).map(({ inputs }) => plain<Connection>(inputs["connection"]));
