import { basename } from "node:path";
import type { InventoryHost, InventoryLoadBalancer } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { isOwnMachine } from "../../base/machineName";
import { shortList } from "../../base/shortList";
import { blocker, type Finding, findingsOf } from "../../base/check";
import type { DrainRecord } from "../../ports/drains";
import { isVerified, PowerError, type PowerState } from "../../ports/power";
import type { HostContext } from "../../phases/hostScope";
import type { DeadHostRequest } from "./deadHostJob";
import { type Liveness, signsOfHealth, unreachableOthers } from "./liveness";

// Whether a host's power settings can be trusted to turn that host off, and to report that it is off.

/** The agents of hypervisors and clouds, which may report a suspended or hibernated machine as off. */
const VIRTUAL_MACHINE_AGENT =
    /vmware|virt|virsh|xvm|vbox|xenapi|pve|rhevm|nutanix|skalar|openstack|compute|aws|azure|gce|aliyun|ibm_vpc/;

/** What a host's fence agent reports, or why it cannot be used. */
export type PowerReading =
    | { readonly state: PowerState; readonly isVerified: boolean; readonly failure?: undefined }
    | { readonly state?: undefined; readonly isVerified: false; readonly failure: string };

/** A fence that has not started, as its preflight checks see it. */
export interface PlannedFence extends HostContext {
    readonly request: DeadHostRequest;
    readonly alive: Liveness;
    readonly power: PowerReading;
    readonly drains: DrainRecord;
    /** The load balancer on this host, if any. `inventory` lists only the other load balancers. */
    readonly balancer: InventoryLoadBalancer | undefined;
    /** The ID of the unfinished run that has taken this host out of service, if any. */
    readonly stoppedRun: string | undefined;
    /** The pods that tolerate the out-of-service taint. */
    readonly tolerating: readonly string[];
}

/** Queries the host's fence agent. @throws if the record of verified settings cannot be read, except with `--is-off` */
export async function readPower(
    { host, ports: { power } }: Pick<HostContext, "host" | "ports">,
    { isOff }: DeadHostRequest,
): Promise<PowerReading> {
    if (host.power === undefined) return { isVerified: false, failure: `${host.name} has no power settings` };
    try {
        const verified = await isVerified(power, await power.read(), host.name);
        if (isOff && !verified) return { isVerified: false, failure: "its power settings are not verified" };
        return { state: await power.status(host.name), isVerified: verified };
    } catch (error) {
        if (error instanceof PowerError) return { isVerified: false, failure: error.message };
        if (!isOff) throw error;
        return { isVerified: false, failure: errorLine(error) };
    }
}

/** Advice for when quorate may not turn a host off. */
export function byHandAdvice({ name }: InventoryHost): string {
    return `turn ${name} off by hand, then run \`quorate fence ${name} --is-off\``;
}

/** The same advice in a refusal, which may also be about a healthy host. */
export function adviceIfDead({ host, alive }: Pick<PlannedFence, "host" | "alive">): string {
    return `${signsOfHealth(alive).length > 0 ? `if ${host.name} is dead, ` : ""}${byHandAdvice(host)}`;
}

/** Whether the host is off because an earlier fence has cut its power. */
export function wasTurnedOff({ host, power, drains }: PlannedFence): boolean {
    const fence = drains[host.name]?.fence;
    return power.state === "off" && fence?.method === "agent" && fence.stage !== "starting";
}

/** Why the fence agent must not be used. With `--is-off`, it can only contradict the operator. */
export async function powerFindings(fence: PlannedFence): Promise<Finding[]> {
    const { host, request, power, alive } = fence;
    const { node, bootId } = alive;
    // An error of the agent is ignored: the BMC may have lost power with its host, which is a reason to pass --is-off.
    if (request.isOff) {
        const found = `the fence agent reports that ${host.name} is on`;
        return power.isVerified && power.state === "on" ? [blocker(found, "run again without --is-off")] : [];
    }
    const byHand = adviceIfDead(fence);
    if (power.failure !== undefined) {
        const isHung = bootId !== undefined && node?.ready === false;
        const overSsh = isHung ? `; to reboot it over SSH instead, run \`quorate repair ${host.name}\`` : "";
        return [blocker(power.failure, `${host.power ? "fix that, or " : ""}${byHand}${overSsh}`)];
    }
    const findings = power.isVerified ? suspensionFindings(fence) : await unverifiedFindings(fence);
    if (isOwnMachine(bootId))
        findings.push(blocker(`quorate runs on ${host.name}`, "run this command from another machine"));
    // If the node has another address, the inventory is outdated: the probes and power settings refer to a previous
    // machine.
    if (host.role === "worker" && node?.address !== undefined && node.address !== host.address) {
        const found = `node ${host.name} has the address ${node.address}, but the host has ${host.address}`;
        findings.push(blocker(found, `correct its address and power settings, or ${byHand}`));
    }
    return findings;
}

/** A suspended machine would resume its old processes next to their replacements. */
function suspensionFindings(fence: PlannedFence): Finding[] {
    const { host, power } = fence;
    const agent = basename(host.power?.agent ?? "");
    if (power.state === "on" || wasTurnedOff(fence) || !VIRTUAL_MACHINE_AGENT.test(agent)) return [];
    const found = `${agent} reports that ${host.name} is off, but it may only be suspended`;
    return [
        blocker(found, `resume it, or power it off in the hypervisor and run \`quorate fence ${host.name} --is-off\``),
    ];
}

/**
 * Unverified settings may control another machine. quorate notices such a mistake only if that machine is on, and is a
 * reachable host of the cluster. In every other case that it can see, the operator's consent is not enough.
 */
async function unverifiedFindings(fence: PlannedFence): Promise<Finding[]> {
    const { host, inventory, request, power, alive, drains } = fence;
    // A timer never uses them, and has its own finding.
    if (request.unattended) return [];
    const isFenced = drains[host.name]?.fence?.stage === "off" && (alive.node === undefined || alive.node.outOfService);
    // Only the wait for its pods is left: no power is cut, and no taint is added.
    if (isFenced && wasTurnedOff(fence)) return [];
    const unverified = `the power settings of ${host.name} are not verified`;
    const byHand = adviceIfDead(fence);
    const unwatched = [...(await unreachableOthers(fence)), ...(inventory.outOfService ?? [])];
    if (unwatched.length > 0)
        return [
            blocker(`${unverified}, and may control ${shortList(unwatched)} (unreachable or out of service)`, byHand),
        ];
    if (power.state === "off" && !wasTurnedOff(fence))
        return [
            blocker(
                `${unverified}, so their report that it is off is inconclusive, even with --accept-unverified-power`,
                byHand,
            ),
        ];
    const risk = `${unverified}; if they are wrong, another machine loses power, and two pods may write to one volume`;
    if (request.acceptUnverifiedPower) return findingsOf("warning", [risk]);
    const emergency = `in an emergency, check that they control ${host.name}, and pass --accept-unverified-power`;
    return [blocker(risk, `${byHand}; ${emergency}`)];
}
