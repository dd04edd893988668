import { z } from "zod";
import { Duration } from "../../../model/duration";
import { type Release, UNMANAGED } from "../../../model/release";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import { DeadlineError, until } from "../../base/until";
import type { RunningComponents } from "../../ports/releases";
import type { HostScope } from "../../phases/hostScope";
import type { Phase } from "../../base/phase";
import { cordon } from "../../phases/node/cordon";
import { verifyNetwork } from "../../phases/node/verifyNetwork";
import { targetRelease, type UpgradeContext } from "./settings";

type Scope = HostScope<UpgradeContext>;
type Counts = RunningComponents["restarts"];

/** With kubelet's back-off, three restarts take about 40 s. A boot causes one or two. */
const CRASH_LOOP = 3;
/** How long no component may have restarted. */
const STEADY = Duration.seconds(5);
/** How long the canary may fail on a ready API server. Leaves time to finish the rollback within 2 minutes. */
const CANARY_TIMEOUT = Duration.seconds(75);
/**
 * The journal note with the first restart counts. Without it, a resumed run would wait through minutes of back-off to
 * see three more.
 */
const FIRST_COUNTS = "first-restart-counts";
const NETWORK_FAILED = "network-failed";

interface Observation {
    readonly wrong: readonly string[];
    /** Whether the failure is final, so that the wait can stop. */
    readonly isFinal?: boolean;
}

/** Why the components of a restarted host fail; empty once they are healthy. A crash loop or a failing canary ends the wait early. */
export async function verificationFailure(scope: Scope): Promise<string> {
    const { host, ports, settings, progress } = scope;
    const [restartsOf, canary] = [watchRestarts(scope), watchCanary(scope)];
    const observe = async (): Promise<Observation> => {
        const running = await ports.releases.running(host.name);
        const { looping, isSteady } = await restartsOf(running.restarts);
        const wrong = [...running.unhealthy, ...otherVersions(running, targetRelease(settings))];
        if (wrong.length > 0) return { wrong: [...looping, ...wrong], isFinal: looping.length > 0 };
        if (!isSteady) return { wrong: [`a component has restarted within the last ${STEADY}`] };
        return host.role === "control-plane" ? canary() : { wrong: [] };
    };
    try {
        const { wrong } = await until({
            what: `the components of ${host.name} to be healthy`,
            deadline: settings.deadlines.ready,
            clock: ports.clock,
            observe: () => observe().catch(observedError),
            satisfied: (found) => found.wrong.length === 0 || found.isFinal === true,
            describe: (found) => found.wrong.join("; "),
            report: (line) => progress.report(line),
        });
        return wrong.join("; ");
    } catch (error) {
        if (error instanceof DeadlineError) return error.message;
        throw error;
    }
}

function observedError(error: unknown): Observation {
    if (error instanceof RemoteError) return { wrong: [errorLine(error)] };
    throw error;
}

function otherVersions({ versions }: RunningComponents, to: Release): string[] {
    return versions
        .filter(({ key, version }) => to[key] !== UNMANAGED && version !== to[key])
        .map(({ component, key, version }) => `${component} is ${version}, expected ${to[key]}`);
}

function watchCanary({ host, ports }: Scope): () => Promise<Observation> {
    let failingSince: number | undefined;
    return async () => {
        const { wrong } = await ports.releases.canary(host.name).then(() => ({ wrong: [] }), observedError);
        failingSince ??= ports.clock.monotonic();
        return { wrong, isFinal: ports.clock.monotonic() - failingSince >= CANARY_TIMEOUT.milliseconds };
    };
}

/** Compares each count with the first and the last one that was seen. Keys vanish when kubelet removes old logs. */
function watchRestarts({
    ports: { clock },
    notes,
}: Scope): (counts: Counts) => Promise<{ looping: string[]; isSteady: boolean }> {
    let first: Counts = z.record(z.string(), z.number()).parse(JSON.parse(notes.read(FIRST_COUNTS) ?? "{}"));
    let last: Counts = {};
    let changedAt = clock.monotonic();
    return async (counts) => {
        const keys = Object.keys(counts);
        if (keys.some((key) => counts[key] !== last[key])) changedAt = clock.monotonic();
        last = counts;
        if (keys.some((key) => !(key in first))) {
            first = { ...counts, ...first };
            await notes.write(FIRST_COUNTS, JSON.stringify(first));
        }
        const looping = Object.entries(counts)
            .filter(([key, count]) => count - (first[key] ?? 0) >= CRASH_LOOP)
            .map(
                ([key]) =>
                    `${key.split("/").at(-1)} is crash-looping (see ${key.includes("/") ? `${key}, or its copy in /var/log/quorate/rolled-back` : `journalctl -u ${key}`})`,
            );
        return { looping, isSteady: clock.monotonic() - changedAt >= STEADY.milliseconds };
    };
}

/** The pod network check. It records a timeout in the journal, for {@link uncordonOnlyWithNetwork}. */
export const verifyNetworkAndRecord: Phase<HostScope> = {
    ...verifyNetwork,
    run: (scope) =>
        verifyNetwork.run(scope).catch(async (error: unknown) => {
            if (error instanceof DeadlineError) await scope.notes.write(NETWORK_FAILED, "true");
            throw error;
        }),
};

/**
 * Makes the rollback of the cordon repeat a failed network check before it uncordons the node, because the new release
 * may not have been the cause. Other phases are returned unchanged.
 */
export function uncordonOnlyWithNetwork(phase: Phase<HostScope>): Phase<HostScope> {
    if (phase.name !== cordon.name) return phase;
    return {
        ...phase,
        async undo(scope) {
            if (scope.notes.read(NETWORK_FAILED) !== undefined) await verifyNetwork.run(scope);
            await phase.undo?.(scope);
        },
    };
}
