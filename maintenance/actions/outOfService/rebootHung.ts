import { isNode } from "../../../model/hosts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine, RefusedError, unlessLockLost } from "../../base/errors";
import type { Io } from "../../base/io";
import { isOwnMachine } from "../../base/machineName";
import { operatorAddress } from "../../base/operator";
import type { Phase } from "../../base/phase";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { Action, HostSequence } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { handOverAddress, moveVip } from "../../phases/address/moveAddresses";
import { startApiServer, stopApiServer } from "../../phases/apiServer/stopApiServer";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { awaitNewBoot } from "../../phases/host/rebootHost";
import type { HostContext, HostScope, RollingContext } from "../../phases/hostScope";
import { cordon } from "../../phases/node/cordon";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { withdrawIngress } from "../../phases/traffic/withdrawIngress";
import { recordHungBoot } from "../../rolling/drainRecord";
import { deadHostJob, type DeadHostRequest } from "./deadHostJob";
import { lastKnownState } from "./fence";
import { lastInstances } from "./fenceChecks";
import { liveness } from "./liveness";
import { readPower } from "./powerChecks";
import { REPAIR_HOST } from "./repair";

// The first half of `quorate repair` for a node whose kubelet has failed, and whose host responds over SSH but has no
// usable BMC. The host is never known to be off, so its node gets no out-of-service taint, and no pod is deleted.

/**
 * What an operator's repair does over SSH: `due` if the host has to be rebooted, `done` if an interrupted repair has
 * already requested that, and undefined if it takes a fence.
 */
export async function sshReboot(
    { inventory }: MaintenanceCluster,
    ports: ClusterPorts,
    name: string,
    request: DeadHostRequest,
): Promise<"due" | "done" | undefined> {
    const host = inventory.hosts.find((each) => each.name === name);
    if (host === undefined || !isNode(host) || request.unattended || request.isOff) return undefined;
    const { fence, hungBootId } = (await ports.drains.read())[name] ?? {};
    if (fence !== undefined) return undefined;
    const power = await readPower({ host, ports }, request);
    if (power.isVerified || (power.state !== undefined && request.acceptUnverifiedPower)) return undefined;
    const [node, bootId] = await Promise.all([ports.nodes.node(name), ports.hosts.bootId(name).catch(() => undefined)]);
    if (node?.ready === false && bootId !== undefined && bootId === (hungBootId ?? bootId)) return "due";
    return hungBootId === undefined ? undefined : "done";
}

/** @throws RefusedError if the host must not go down now */
async function refuseObstacles(context: HostContext, bootId: string): Promise<void> {
    const { host, ports } = context;
    const { name } = host;
    const [nodes, { problems }] = await Promise.all([
        ports.nodes.list({ withRequests: false }),
        ports.hosts.rebootObstacles(name, true),
    ]);
    const reached = nodes.filter((node) => node.bootId === bootId).map((node) => node.name);
    const found = [
        ...problems,
        isOwnMachine(bootId) && `quorate runs on ${name}`,
        reached.length > 0 &&
            !reached.includes(name) &&
            `SSH reaches the node ${reached.join(", ")} instead of ${name}`,
        ...(await lastInstances(context)),
    ].filter((each) => each !== false);
    if (found.length > 0) throw refusal(name, found);
}

function refusal(name: string, found: readonly string[]): RefusedError {
    const next = `fix that and run again, or try \`systemctl restart kubelet\` on ${name}; \`quorate doctor node ${name}\` shows why it is not Ready`;
    return new RefusedError(`reboot of ${name}`, found, next);
}

const GRACEFUL_STOP = stopApiServer({ withIngress: false });

/** It stops kubelet first, which may be impossible. The reboot then stops the API server. */
const tryToStopApiServer: Phase<HostScope> = {
    ...GRACEFUL_STOP,
    run: (scope) =>
        GRACEFUL_STOP.run(scope).catch((error: unknown) => {
            if (error instanceof RefusedError) throw refusal(scope.host.name, error.seen);
            if (!(error instanceof RemoteError)) throw error;
            scope.progress.warn(`its API server stops only with the reboot: ${errorLine(error)}`);
        }),
    undo: startApiServerAgain,
};

/** Otherwise only the timer would start it, after 10 minutes. A kubelet that has failed may not manage to. */
async function startApiServerAgain(scope: HostScope): Promise<void> {
    if (scope.host.role !== "control-plane") return;
    await startApiServer.run(scope).catch((error: unknown) => {
        scope.progress.warn(`its API server has not started again: ${unlessLockLost(error)}`);
    });
}

/** Only the API server's stop is rolled back: the host is recorded first, so `quorate undrain` returns it. */
function sequence(bootId: string): HostSequence {
    const record: Phase<HostScope> = {
        name: "record-drain",
        purpose: "change",
        title: ({ host }) => `record ${host.name} as out of service`,
        run: (scope) => recordHungBoot(scope, bootId),
    };
    const reboot: Phase<HostScope> = {
        name: "reboot",
        purpose: "change",
        title: ({ host }) => `reboot ${host.name} over SSH`,
        deadline: ({ settings }) => settings.deadlines.boot,
        async run(scope) {
            try {
                // Another host may have failed while its connections were drained.
                await refuseObstacles(scope, bootId);
                await scope.ports.hosts.reboot(scope.host.name);
            } catch (error) {
                await startApiServerAgain(scope);
                throw error;
            }
            await awaitNewBoot(scope, bootId);
        },
    };
    const away = [record, cordon, handOverAddress, withdrawIngress, moveLeaderAway, withdrawApi, moveVip];
    return { away: [...away.map(({ undo: _, ...phase }) => [phase]), [tryToStopApiServer]], change: reboot, back: [] };
}

/** Takes a host out of service, and reboots it without a drain. @throws ConfigError for an unknown host */
export function rebootHungJob(
    cluster: MaintenanceCluster,
    name: string,
    request: DeadHostRequest,
    io: Io,
): Job<RollingContext> {
    const { command } = REPAIR_HOST;
    const job = deadHostJob<RollingContext>(cluster, command, name, request, io, async (found) => {
        const { inventory } = found.serving;
        const ports = found.serving.ports(undefined, found.warn);
        const host = inventoryHost(inventory, name);
        const context = { inventory, ports, settings: found.settings, host };
        const [alive, pods] = await Promise.all([liveness(context), ports.nodes.strandedPods(name)]);
        if (alive.bootId === undefined || alive.node?.ready !== false)
            throw new RefusedError("repair", [`the state of ${name} has just changed`], "run again");
        await refuseObstacles(context, alive.bootId);
        const drain = { by: operatorAddress(io.environment), reason: request.reason ?? "repair" };
        const settings = { ...found.settings, ...(await lastKnownState(context, alive, pods)), drain };
        const retry = `${name} stays out of service; run \`${command} ${name}\` again`;
        const action: Action = {
            ...REPAIR_HOST,
            resumeCommand: `${command} ${name}`,
            sequences: { [host.role]: sequence(alive.bootId) },
            summary: (outcome) => (outcome.kind === "finished" ? `${name} has rebooted` : `${outcome.why}; ${retry}`),
        };
        return {
            action,
            context: { inventory, ports, settings },
            plan: { steps: [{ role: host.role, hosts: [name] }], skipped: [] },
            heading: "Would repair:",
            text: `${name} (${host.role}): reboot it over SSH without a drain, which stops its pods (${pods.leaving.length}), verify it, and return it to service`,
            notice: `\`quorate doctor node ${name}\` shows why it is not Ready; the reboot may erase the cause.`,
        };
    });
    return { ...job, needsConsent: true };
}
