import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import type { Proof, Reachable } from "../../cluster/hosts";
import { awaitProof, awaitVerification, proofFailures } from "../verify";

/** Where older journals, and those of `quorate undrain`, have what a host reached. */
export const REACHABLE_NOTE = "reachable";

/** Prefixes the keys of the failures of {@link networkProof}. */
export const NETWORK_CHECK = "pod network";

/**
 * Verifies that pods on other nodes and the cluster's DNS respond to the host, several times in a row (TRAPS 63, 64).
 */
export const proveNetwork: Phase<HostScope> = {
    name: "network-proof",
    purpose: "proof",
    title: ({ host }) => `verify pod network connectivity from ${host.name} to other nodes`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitProof(scope, NETWORK_CHECK, `the pod network of ${scope.host.name}`, () => networkProof(scope)),
    trial: ({ host, ports, settings }) =>
        proofFailures(NETWORK_CHECK, () =>
            ports.hosts.podNetworkProof(host.name, settings.reachable?.[host.name], true),
        ),
};

/**
 * For a strict run, before the drain: afterwards, an inconclusive check could only leave the node cordoned.
 * @throws RefusedError, DeadlineError
 */
export async function requireVerifiableNetwork(scope: HostScope): Promise<void> {
    const { host, action } = scope;
    const doubt = await awaitVerification(scope, NETWORK_CHECK, `the pod network of ${host.name}`, () =>
        networkProof(scope),
    );
    if (doubt === undefined) return;
    const found = `the pod network of ${host.name} cannot be verified: ${doubt}`;
    throw new RefusedError(`${action.noun} of ${host.name}`, [found], "fix that, or run without --strict");
}

/** One attempt of {@link proveNetwork}. */
export function networkProof({ host, notes, ports, settings }: HostScope): Promise<Proof> {
    const noted = notes.read(REACHABLE_NOTE);
    const before = noted === undefined ? settings.reachable?.[host.name] : (JSON.parse(noted) as Reachable);
    return ports.hosts.podNetworkProof(host.name, before);
}
