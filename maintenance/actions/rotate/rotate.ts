import pLimit from "p-limit";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import type { RotationScope } from "../../../steps/rotation/rotationScripts";
import { NAME_ANNOTATION, USERS_NAMESPACE } from "../../adapters/users/userObjects";
import { errorLine } from "../../base/errors";
import type { Io } from "../../base/io";
import { type Finding, findingsOf } from "../../base/check";
import { qualifiedName } from "../../drain/objects/podView";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { HostKeys, RotationProgress } from "../../ports/rotation";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { type RunSettings, writeSettings } from "../../phases/runSettings";
import { leaseJob, type RolePlanner } from "../../rolling/jobs";
import { type RollingAction, rollingAction } from "../../rolling/rolling";
import { nextStage, type Pass, readRotationSettings, type RotatedHost, rotatedHosts } from "./settings";
import { rotationSequences } from "./phases";
import {
    absentProblems,
    finishProblems,
    snapshotProblems,
    startProblems,
    strayProblems,
    undeclaredProblems,
} from "./problems";
import { intermediateText, issuerText, passSteps, passText, rotationWords } from "./rotationText";

/** Hosts that are inspected concurrently. */
const PARALLEL = 20;

/** One stage of `quorate rotate`, built on the action of a certificate renewal. */
export function rotationAction({ summary: _, ...renewal }: RollingAction): RollingAction {
    return rollingAction({
        ...renewal,
        name: renewal.name.replace("certs", "rotate"),
        noun: "key rotation",
        command: "quorate rotate",
        sequences: rotationSequences(renewal.sequences),
        words: rotationWords(renewal.words),
        isOrdered: () => true,
        journal: { write: writeSettings, read: readRotationSettings },
    });
}

/** The options of `quorate rotate` that a renewal does not have. */
export interface RotateRequest {
    readonly finish?: boolean;
    readonly onlyEncryption?: boolean;
    readonly snapshot: boolean;
    readonly strict?: boolean | undefined;
}

/** How a stage restarts the hosts. */
export interface Renewal {
    /** A result of {@link rotationAction}. */
    readonly action: RollingAction;
    readonly settings: RunSettings;
    /** @param hosts empty for all */
    readonly planner: (hosts: readonly string[]) => RolePlanner;
}

/** The rotation that the control planes take part in, with their progress in it. @throws if none responds */
export async function currentRotation(
    inventory: ClusterInventory,
    { rotation }: ClusterPorts,
): Promise<RotationProgress | undefined> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const found = await Promise.allSettled(hosts.map(({ name }) => rotation.progress(name)));
    // If any responds, the inspection reports the others.
    const failures = found.filter((result) => result.status === "rejected");
    if (failures.length === found.length) throw failures[0]?.reason;
    return found.flatMap((result) => (result.status === "fulfilled" ? (result.value ?? []) : []))[0];
}

/** Inspects the hosts of a rotation. `problems` has those that cannot be read, and the hosts' own. @throws StoredFormatError */
export async function inspectHosts(inventory: ClusterInventory, { rotation }: ClusterPorts, scope: RotationScope) {
    const limit = pLimit(PARALLEL);
    const unread = (error: unknown): HostKeys & { readonly isUnread?: true } => {
        if (error instanceof StoredFormatError) throw error;
        const problem = `its keys cannot be read (${errorLine(error)}): bring it back, or remove it from the cluster`;
        return { intermediates: [], problems: [problem], old: [], isUnread: true };
    };
    const found: (RotatedHost & ReturnType<typeof unread>)[] = await Promise.all(
        rotatedHosts(inventory, scope).map(({ name, role }) =>
            limit(async () => ({ name, role, ...(await rotation.inspect(name, scope).catch(unread)) })),
        ),
    );
    const problems = found.flatMap(({ name, problems }) => problems.map((problem) => `${name}: ${problem}`));
    return { found, problems, isComplete: !found.some(({ isUnread }) => isUnread) };
}

const wantedScope = ({ onlyEncryption }: RotateRequest): RotationScope => (onlyEncryption ? "encryption" : "all");

/** The stage that the command runs next. */
export interface PlannedStage extends Pick<HostKeys, "newKeyId"> {
    /** Missing if the command has nothing to do. */
    readonly pass?: Pass | undefined;
    /** Those outside the cluster. */
    readonly issuers: readonly string[];
}

/** A stage, and the reasons against it. */
async function choosePass(declared: ClusterInventory, context: RollingContext, request: RotateRequest, runId: string) {
    const { inventory, ports } = context;
    const current = await currentRotation(inventory, ports);
    const wanted = wantedScope(request);
    const { id, scope } = current ?? ({ id: runId, scope: wanted } as const);
    const { found, problems, isComplete } = await inspectHosts(inventory, ports, scope);
    if (request.finish && current === undefined && isComplete)
        return { due: [] as readonly string[], problems: [], intermediates: [], issuers: [] };
    problems.push(...absentProblems(declared, inventory, scope), ...(isComplete ? strayProblems(found, id) : []));
    const next = nextStage(found);
    const isSecondHalf = next.stage === "retire" || next.stage === "clean";
    if (scope !== wanted && (request.onlyEncryption || !request.finish)) {
        const other = scope === "all" ? "all keys" : "the encryption key alone";
        problems.push(`a rotation of ${other} is not finished: \`quorate status\` names the next step`);
    } else if (isComplete && current === undefined) problems.push(...(await startProblems(context, found, scope)));
    else if (isComplete && current && request.finish)
        problems.push(...(await finishProblems(context, found, next, current)));
    const isDue = isSecondHalf === (request.finish === true);
    if (isDue && next.stage !== "clean") problems.push(...(await undeclaredProblems(declared, ports, scope)));
    // Refuse before the retirement what its last run would refuse.
    if (request.snapshot && isDue && (current === undefined || isSecondHalf))
        problems.push(...snapshotProblems(inventory));
    const snapshot = request.snapshot && (current === undefined || next.stage === "clean");
    const pass: Pass | undefined = isDue ? { id, scope, stage: next.stage, snapshot } : undefined;
    const intermediates = [...new Set(found.flatMap((host) => host.intermediates))];
    const issuers = scope === "all" ? [...new Set(found.flatMap((host) => host.externalIssuers ?? []))] : [];
    const newKeyId = found.find((host) => host.newKeyId !== undefined)?.newKeyId;
    return { pass, due: next.due, problems, intermediates, issuers, newKeyId };
}

/**
 * Takes the hosts through the next stage of a rotation, which it reads from the hosts.
 * @param planned receives the stage of each plan, and returns what it finds outside the cluster
 */
export function rotateJob(
    cluster: MaintenanceCluster,
    request: RotateRequest,
    io: Io,
    { action, settings, planner }: Renewal,
    planned: (stage: PlannedStage) => Promise<readonly Finding[]>,
): Job<RollingContext> {
    // A worker that is down does not concern the encryption key.
    const needs = async (_: unknown, ports: ClusterPorts): Promise<boolean> =>
        ((await currentRotation(cluster.inventory, ports))?.scope ?? wantedScope(request)) === "all";
    const run = { action, settings, request: { ...request, host: [] }, needs };
    const job = leaseJob(cluster, run, io, async (context, runId, report) => {
        const choice = await choosePass(cluster.inventory, context, request, runId);
        const { pass, due, problems, intermediates, issuers } = choice;
        const outside = await planned(choice);
        const notes = [...intermediates.map(intermediateText), ...issuers.flatMap((each) => issuerText(each, pass))];
        if (pass !== undefined) notes.push(...(await dependentLines(context.ports, pass)));
        const renewal = await planner(due)(context, runId, report);
        const skipped = renewal.plan.skipped.filter(({ host }) => due.includes(host));
        const hosts = due.length === 0 ? [] : renewal.plan.steps;
        const steps = pass === undefined ? [] : passSteps(pass, hosts);
        const nothing = request.finish ? "No rotation is in progress." : "Every host uses the new keys.";
        return {
            ...renewal,
            plan: { steps },
            findings: [
                ...findingsOf("problem", [
                    ...problems,
                    ...skipped.map(({ host, why }) => `${host} cannot be renewed: ${why}`),
                ]),
                ...outside,
                ...(pass === undefined ? [] : renewal.findings),
            ],
            settings: { ...settings, rotation: pass },
            text: pass ? [passText(pass, steps, action, context.inventory), ...notes].join("\n") : nothing,
        };
    });
    return { ...job, needsConsent: true };
}

/** A line of the plan. Without names and without `none`, it is left out. */
async function planLine(heading: string, found: Promise<readonly string[]>, none?: string): Promise<string[]> {
    const text = await found.then(
        (names) => (names.length > 0 ? names.join(", ") : none),
        (error: unknown) => `not checked (${errorLine(error)})`,
    );
    return text === undefined ? [] : [`${heading}: ${text}`];
}

/** What a rotation affects besides the hosts, and what would block it, for the plans that ask for consent. */
async function dependentLines({ reads, rotation }: ClusterPorts, { stage, scope }: Pass): Promise<string[]> {
    if (stage !== "trust" && stage !== "retire") return [];
    const blockers = planLine("Updates of Secrets, which --finish needs, are blocked by", rotation.secretBlockers());
    if (scope !== "all") return blockers;
    const secrets = reads.listMetadata("v1/secrets", { fields: { type: "kubernetes.io/service-account-token" } });
    const users = reads.listMetadata("v1/serviceaccounts", { namespace: USERS_NAMESPACE });
    const managed = stage === "trust" ? (["namespaces", "persistentvolumeclaims"] as const) : [];
    const lines = await Promise.all([
        ...managed.map((resource) => planLine(`Pulumi manages these ${resource}`, rotation.pulumiObjects(resource))),
        planLine(
            "Token Secrets whose copies outside the cluster stop working at --finish",
            secrets.then((found) => found.map(qualifiedName)),
        ),
        planLine(
            "Users who need `quorate users add` again after the switch",
            users.then((found) => found.flatMap(({ metadata }) => metadata?.annotations?.[NAME_ANNOTATION] ?? [])),
        ),
        planLine(
            "Other clients of etcd, which need the new etcd/ca.crt and a new certificate before --finish",
            rotation.etcdClients(),
            "none is connected now, but a backup job may be one",
        ),
        blockers,
    ]);
    return lines.flat();
}
