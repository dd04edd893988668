import { z } from "zod";
import { encryptionFileOf } from "../../../steps/rotation/rotationScripts";
import { defragJob, renewalForRotation } from "../../actions/actions";
import type { CertsRequest } from "../../actions/certs/certs";
import { nextStage } from "../../actions/rotate/settings";
import {
    currentRotation,
    inspectHosts,
    type PlannedStage,
    rotateJob,
    type RotateRequest,
} from "../../actions/rotate/rotate";
import { finishedText, PUBLISH_KEYS, switchedText } from "../../actions/rotate/rotationText";
import { pulumiErrorText, unidentifiedProviders } from "../../adapters/pulumi/stackOutputs";
import { parseJson } from "../../../model/attempt";
import { type Finding, findingsOf } from "../../base/check";
import { errorLine } from "../../base/errors";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { run } from "../../engine/run";
import type { MaintenanceCluster, Session } from "../../engine/session";
import { httpGet } from "../../setup/versions/httpGet";
import type { ClusterOptions } from "../options/commonOptions";
import type { RunOptions } from "../options/runOptions";
import { newRunSession, sessionOf } from "../session";

/** The options of `quorate rotate`. */
export type RotateOptions = RotateRequest & Omit<CertsRequest, "host"> & RunOptions;

/** `quorate rotate`; returns the exit status. Each stage is a run of its own, and only the first one asks for confirmation. */
export function rotateKeys(cluster: MaintenanceCluster, options: RotateOptions, io: Io): Promise<number> {
    return (options.finish ? retire : switchKeys)(cluster, options, io);
}

async function runStage(cluster: MaintenanceCluster, options: RotateOptions, io: Io, session: Partial<Session> = {}) {
    let planned: PlannedStage = { issuers: [] };
    const renewal = renewalForRotation(cluster.inventory, { ...options, host: [] });
    const job = rotateJob(cluster, options, io, renewal, (stage) => outsideFindings((planned = stage), options));
    const code = await run(job, { ...(await newRunSession(cluster, options, io)), ...session });
    const { pass, issuers } = planned;
    return { code, stage: pass?.stage, issuers, continues: code === EXIT.ok && options.dryRun !== true };
}

const portsOf = (cluster: MaintenanceCluster) => cluster.ports(undefined, () => undefined);

async function switchKeys(cluster: MaintenanceCluster, options: RotateOptions, io: Io): Promise<number> {
    let last = await runStage(cluster, options, io);
    if (last.continues && last.stage === "trust") {
        if (last.issuers.length > 0) {
            const lacks = `every host trusts the new keys, but ${last.issuers.join(" and ")} does not yet`;
            io.stderr.write(`quorate: ${lacks}; ${PUBLISH_KEYS}. Then run \`quorate rotate\` again\n`);
            return last.code;
        }
        last = await runStage(cluster, { ...options, yes: true }, io);
    }
    if (!last.continues) return last.code;
    const progress = await currentRotation(cluster.inventory, portsOf(cluster));
    if (progress !== undefined) io.stderr.write(`quorate: ${switchedText(progress, cluster.inventory)}\n`);
    return last.code;
}

async function retire(cluster: MaintenanceCluster, options: RotateOptions, io: Io): Promise<number> {
    const { inventory } = cluster;
    const progress = await currentRotation(inventory, portsOf(cluster));
    const { found = [] } = progress ? await inspectHosts(inventory, portsOf(cluster), progress.scope) : {};
    if (progress === undefined || options.dryRun || nextStage(found).stage !== "clean") {
        const { code, continues } = await runStage(cluster, options, io);
        if (!continues || progress === undefined) return code;
    }
    const confirmed = { ...options, yes: true, probe: false };
    // etcd's file, and so every snapshot, keeps what was written with the old encryption key until it is defragmented.
    if (inventory.hosts.some((host) => encryptionFileOf(host) !== undefined)) {
        const code = await run(defragJob(cluster, { force: true }), sessionOf(confirmed, io));
        if (code !== EXIT.ok) return code;
    }
    const { code, continues, stage } = await runStage(cluster, confirmed, io, {
        whyUnmeasured: "this stage restarts nothing",
    });
    if (!continues) return code;
    // A host that has joined meanwhile took this run's place.
    if (stage === "retire") return retire(cluster, { ...options, yes: true }, io);
    io.stderr.write(`quorate: ${finishedText(progress.scope, inventory)}\n`);
    return code;
}

// What this machine checks outside the cluster before a stage of a rotation.

/** The reasons against a stage, and a warning for what could not be checked. */
async function outsideFindings(
    { pass, issuers, newKeyId }: PlannedStage,
    { stack, cwd }: Pick<ClusterOptions, "stack" | "cwd">,
): Promise<Finding[]> {
    if (pass?.scope !== "all") return [];
    if (pass.stage === "trust" && stack !== undefined) return providerFindings(stack, cwd);
    if (pass.stage !== "switch") return [];
    return (await Promise.all(issuers.map((issuer) => issuerFindings(issuer, newKeyId)))).flat();
}

async function providerFindings(stack: string, cwd: string): Promise<Finding[]> {
    try {
        const problems = (await unidentifiedProviders({ stack, cwd })).map(
            (name) =>
                `the Kubernetes provider ${name} of stack ${stack} has no clusterIdentifier, so the new CA would make Pulumi replace its objects: add one, and run \`pulumi up\``,
        );
        return findingsOf("problem", problems);
    } catch (error) {
        return findingsOf("warning", [`the providers of stack ${stack} were not checked: ${pulumiErrorText(error)}`]);
    }
}

/** Reads the keys as a verifier does, through OpenID Connect discovery. */
async function issuerFindings(issuer: string, newKeyId: string | undefined): Promise<Finding[]> {
    try {
        const discovery = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
        const { jwks_uri: url } = await getJson(discovery, z.object({ jwks_uri: z.url() }));
        const { keys } = await getJson(url, z.object({ keys: z.array(z.object({ kid: z.string() })) }));
        if (keys.some(({ kid }) => kid === newKeyId)) return [];
        return findingsOf("problem", [`${url} lacks the new key, so new tokens would be rejected: ${PUBLISH_KEYS}`]);
    } catch (error) {
        const found = `the keys at ${issuer} were not checked (${errorLine(error)})`;
        return findingsOf("warning", [`${found}; new tokens are rejected until you ${PUBLISH_KEYS}`]);
    }
}

async function getJson<T>(url: string, schema: z.ZodType<T>): Promise<T> {
    const { status, body } = await httpGet(url);
    const document = parseJson(schema, body.toString());
    if (document === undefined) throw new Error(`${url}: HTTP ${status}, and not the expected JSON`);
    return document;
}
