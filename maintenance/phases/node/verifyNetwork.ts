import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import type { CheckResult, Reachable } from "../../ports/hosts";
import { awaitCheck, awaitVerification, checkFailures } from "../verify";

/** The journal note with what the host reached before the run. Used by older journals, and by `quorate undrain`. */
export const REACHABLE_NOTE = "reachable";

/** Prefixes the keys of the failures of {@link networkCheck}. */
export const NETWORK_CHECK = "pod network";

/**
 * Verifies that pods on other nodes and the cluster's DNS respond to the host, several times in a row (TRAPS 63, 64).
 */
export const verifyNetwork: Phase<HostScope> = {
    name: "network-proof",
    purpose: "proof",
    title: ({ host }) => `verify pod network connectivity from ${host.name} to other nodes`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitCheck(scope, NETWORK_CHECK, `the pod network of ${scope.host.name}`, () => networkCheck(scope)),
    trial: ({ host, ports, settings }) =>
        checkFailures(NETWORK_CHECK, () =>
            ports.hosts.podNetworkCheck(host.name, settings.reachable?.[host.name], true),
        ),
};

/**
 * For a strict run: checks before the drain that the pod network can be verified. Afterwards, an inconclusive check
 * would leave the node cordoned.
 * @throws RefusedError, DeadlineError
 */
export async function requireVerifiableNetwork(scope: HostScope): Promise<void> {
    const { host, action } = scope;
    const whyInconclusive = await awaitVerification(scope, NETWORK_CHECK, `the pod network of ${host.name}`, () =>
        networkCheck(scope),
    );
    if (whyInconclusive === undefined) return;
    const found = `the pod network of ${host.name} cannot be verified: ${whyInconclusive}`;
    throw new RefusedError(`${action.noun} of ${host.name}`, [found], "fix that, or run without --strict");
}

/** One attempt of {@link verifyNetwork}. */
export function networkCheck({ host, notes, ports, settings }: HostScope): Promise<CheckResult> {
    const noted = notes.read(REACHABLE_NOTE);
    const before = noted === undefined ? settings.reachable?.[host.name] : (JSON.parse(noted) as Reachable);
    return ports.hosts.podNetworkCheck(host.name, before);
}
