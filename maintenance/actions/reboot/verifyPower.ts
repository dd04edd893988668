import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { errorLine, RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import { blocker, type Finding } from "../../base/check";
import { isVerified, updatePowerRecord } from "../../ports/power";
import type { HostSequence } from "../../engine/action";
import { runState } from "../../engine/journal/runState";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { queryEach } from "../../base/concurrently";
import { awaitNewBoot, rebootHost, requestRebootOnce } from "../../phases/host/rebootHost";
import type { HostScope, RollingContext } from "../../phases/hostScope";
import { retryUntilAccepted } from "../../phases/waits";
import { rollingAction } from "../../rolling/rolling";
import { REBOOT, REBOOT_SEQUENCES, rebootJob, type RebootRequest } from "./reboot";

// Verifies each host's power settings (its fence agent, such as IPMI) during a rolling reboot: the host shuts itself
// down, its agent must report it as off, and the agent then powers it on.

/**
 * Journal notes: the hash of the power settings once they are verified, and otherwise a description of the mismatch.
 */
const [VERIFIED_NOTE, MISMATCH_NOTE] = ["power-verified", "power-mismatch"];
const INTERVAL = Duration.seconds(2);
/**
 * How often to query the other hosts' fence agents, if this host is unreachable although its own agent reports it as
 * on.
 */
const SEARCH_INTERVAL = Duration.seconds(30);

/** Checks that the agent reports "on" before the shutdown. Otherwise an agent that always reports "off" would pass. */
const reportsOn: Phase<HostScope> = {
    name: "power-status",
    purpose: "check",
    title: ({ host }) => `check that the fence agent of ${host.name} reports its power as on`,
    async run({ host, ports, action }) {
        const state = await ports.power.status(host.name).catch(errorLine);
        if (state === "on") return;
        const { found, next } = statusFinding(host.name, state);
        throw new RefusedError(`${action.noun} of ${host.name}`, [found], next);
    },
};

/** The host shuts itself down, and `off` is never sent: unverified settings may control another machine. */
const powerCycle: Phase<HostScope> = {
    ...rebootHost,
    name: "power-cycle",
    title: ({ host }) => `shut ${host.name} down over SSH, and turn it on with its fence agent`,
    async run(scope) {
        const { host, ports, notes, progress } = scope;
        const reboot = (name: string) => ports.hosts.reboot(name, "poweroff");
        const before = await requestRebootOnce({ ...scope, ports: { ...ports, hosts: { ...ports.hosts, reboot } } });
        const owner = await awaitPowerOff(scope, before);
        if (owner !== undefined && owner !== host.name) {
            await notes.write(MISMATCH_NOTE, `the power settings of ${owner} control ${host.name}`);
            progress.warn(`its power settings are wrong; turning it on with those of ${owner}`);
        }
        const hash = await ports.power.settingsHash(host.name);
        if (owner !== undefined)
            await ports.power.on(owner).catch((error: unknown) => {
                throw new Error(`${errorLine(error)}; turn ${host.name} on by hand`, { cause: error });
            });
        await awaitNewBoot(scope, before);
        // Record the result now: a resumed run could not tell who had powered the host on.
        if (owner === host.name) await notes.write(VERIFIED_NOTE, hash);
    },
};

/**
 * Waits for the shutdown. Returns the host whose fence agent then reports "off", which should be this host; undefined
 * if it has already booted again.
 */
async function awaitPowerOff(scope: HostScope, before: string): Promise<string | undefined> {
    const { host, ports, settings, progress, notes } = scope;
    let searchAt = ports.clock.monotonic() + SEARCH_INTERVAL.milliseconds;
    const observe = async (): Promise<{ readonly owner?: string | undefined; readonly pending?: string }> => {
        const bootId = await ports.hosts.bootId(host.name, INTERVAL).catch(() => undefined);
        if (bootId !== undefined) return bootId === before ? { pending: "it still responds" } : {};
        const state = await ports.power.status(host.name).catch(errorLine);
        if (state === "off") return { owner: host.name };
        const pending = state === "on" ? "its fence agent reports that it is on" : state;
        if (ports.clock.monotonic() < searchAt) return { pending };
        const owner = await mistakenHost(scope);
        searchAt = ports.clock.monotonic() + SEARCH_INTERVAL.milliseconds;
        return owner === undefined ? { pending } : { owner };
    };
    try {
        const { owner } = await until({
            what: `the fence agent to report that ${host.name} is off`,
            deadline: settings.deadlines.boot,
            interval: INTERVAL,
            clock: ports.clock,
            observe,
            satisfied: ({ pending }) => pending === undefined,
            describe: ({ pending = "" }) => pending,
            report: (line) => progress.report(line),
        });
        return owner;
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        await notes.write(MISMATCH_NOTE, `the fence agent did not report ${host.name} as off`);
        throw new Error(`${error.message}; its power settings may be wrong, so turn it on by hand`, { cause: error });
    }
}

/**
 * The other host whose settings control this machine: its agent reports "off" although it responds. Undefined unless
 * there is exactly one.
 */
async function mistakenHost({ host, inventory, ports }: HostScope): Promise<string | undefined> {
    const others = namesWithPower(inventory.hosts).filter((name) => name !== host.name);
    const { answers } = await queryEach(
        others,
        async (name) => (await ports.power.status(name)) === "off" && (await ports.hosts.bootId(name)),
    );
    const [only, ...more] = others.filter((name) => answers[name]);
    return more.length === 0 ? only : undefined;
}

const recordPower: Phase<HostScope> = {
    name: "record-power",
    purpose: "proof",
    title: ({ host }) => `record whether the power settings of ${host.name} are verified`,
    run(scope) {
        const { host, ports, notes, settings } = scope;
        const hash = notes.read(VERIFIED_NOTE);
        const verified = hash === undefined ? undefined : { hash, at: ports.clock.now().toISOString() };
        const wait = { what: "the verification to be recorded", deadline: settings.deadlines.ready };
        return retryUntilAccepted(scope, wait, () => updatePowerRecord(ports.power, host.name, { verified }));
    },
};

function verifying({ away: [gates = [], ...away], back }: HostSequence): HostSequence {
    return { away: [[...gates, reportsOn], ...away], change: powerCycle, back: [...back, [recordPower]] };
}

function withPowerCycle<Step>(step: Step | string): Step | string {
    return typeof step === "string" ? step.replace("reboot it", "shut it down, turn it on with its fence agent") : step;
}

/** `quorate reboot --verify-power`: a rolling reboot that shows which machine each host's power settings control. */
export const VERIFY_POWER = rollingAction({
    ...REBOOT,
    name: "verify-power",
    where: "--verify-power",
    sequences: Object.fromEntries(Object.entries(REBOOT_SEQUENCES).map(([role, each]) => [role, verifying(each)])),
    words: {
        ...REBOOT.words,
        would: "Would verify power settings",
        sequences: Object.fromEntries(
            Object.entries(REBOOT.words.sequences).map(([role, steps]) => [role, steps.map(withPowerCycle)]),
        ),
        nothing: "Nothing to verify.",
    },
    async verify(run, hosts) {
        const states = runState(run.journal.entries);
        const failures = hosts.flatMap((host) => {
            const notes = states[host]?.notes ?? {};
            if (notes[VERIFIED_NOTE] !== undefined) return [];
            return `${host} is not verified: ${notes[MISMATCH_NOTE] ?? "the run was interrupted, or it was turned on by hand"}`;
        });
        return [...failures, await REBOOT.verify?.(run, hosts)].filter(Boolean).join("; ");
    },
    summary(outcome) {
        if (outcome.kind !== "finished") return REBOOT.summary?.(outcome) ?? "";
        if (outcome.unhealthy !== "")
            return `${outcome.unhealthy}; fix this, then run \`quorate reboot --verify-power\` again`;
        const skipped = outcome.skipped.length === 0 ? "" : `; skipped: ${outcome.skipped.join(", ")}`;
        return `the power settings of all hosts of the plan are verified${skipped}`;
    },
});

/** Hosts go one at a time: two hosts with swapped settings would pass together. @throws ConfigError for an unknown host */
export function verifyPowerJob(cluster: MaintenanceCluster, request: RebootRequest, io: Io): Job<RollingContext> {
    return rebootJob(cluster, { ...request, maxParallelWorkers: 1 }, io, {
        action: VERIFY_POWER,
        async select({ inventory, ports }, selected) {
            const record = await ports.power.read();
            const isNamed = request.host.length > 0;
            const configured = namesWithPower(inventory.hosts);
            const [states, verified] = await Promise.all([
                queryEach(configured, (name) => ports.power.status(name)),
                queryEach(configured, (name) => isVerified(ports.power, record, name)),
            ]);
            const reasonToSkip = (name: string) =>
                configured.includes(name)
                    ? !isNamed && verified.answers[name] && "its power settings are already verified"
                    : "it has no power settings";
            const skipped = selected.flatMap((host) => {
                const why = reasonToSkip(host);
                return why ? [{ host, why }] : [];
            });
            const wanted = selected.filter((name) => !reasonToSkip(name));
            const missing = isNamed || configured.length === 0 ? skipped : [];
            const findings = [
                ...missing.map(({ host }) =>
                    blocker(`${host} has no power settings`, "set `power` and `hosts[].power`"),
                ),
                ...wanted.flatMap((name) =>
                    name in states.failed ? statusFinding(name, `${states.failed[name]}`) : [],
                ),
                ...configured
                    .filter((name) => states.answers[name] === "off")
                    .map((name) => statusFinding(name, "off")),
            ];
            return { skipped, findings };
        },
    });
}

function statusFinding(host: string, state: string): Finding {
    const found = state === "off" ? "its fence agent reports that it is off" : state;
    return blocker(`${host}: ${found}`, "check the host and its power settings");
}

function namesWithPower(hosts: readonly InventoryHost[]): string[] {
    return hosts.filter(({ power }) => power !== undefined).map(({ name }) => name);
}
