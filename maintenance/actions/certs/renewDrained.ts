import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import type { HostSequence, Steps } from "../../engine/action";
import type { RollingAction } from "../../rolling/rolling";
import { startApiServer } from "../../phases/apiServer/stopApiServer";
import { verifyCertificates } from "../../phases/certificates/renewal";
import type { HostScope } from "../../phases/hostScope";
import { startMember } from "../../phases/etcd/awaitMember";
import { CERTS } from "./certs";

/**
 * Refuses a host that is no longer drained. Otherwise a run that is resumed after `quorate undrain` would leave it out
 * of service.
 */
const requireDrained: Phase<HostScope> = {
    name: "require-drained",
    purpose: "check",
    title: ({ host }) => `check that ${host.name} is still drained`,
    async run({ host: { name }, ports, action }) {
        if (Object.hasOwn(await ports.drains.read(), name)) return;
        throw new RefusedError(action.noun, [`${name} is no longer drained`], `run \`${action.command}\` again`);
    },
};

/**
 * A renewal sequence that leaves the host drained. The usual phases still take it out of service, because it may have
 * booted since the drain, but they have no rollback. A failure releases the cluster lock.
 */
function stayingDrained(role: string, away: Steps, change: Phase<HostScope>): HostSequence {
    return {
        away: [[requireDrained], ...away.map((group) => group.map(({ undo, ...phase }) => phase))],
        change,
        back: [...(role === "control-plane" ? [[startMember], [startApiServer]] : []), [verifyCertificates]],
        rollback: "always",
    };
}

/** `quorate certs renew HOST` for a drained host, whose certificates may have expired while it was off. */
export const CERTS_DRAINED: RollingAction = {
    ...CERTS,
    name: "certs-drained",
    where: "on a drained host",
    takesDrainedHosts: true,
    sequences: Object.fromEntries(
        Object.entries(CERTS.sequences).map(([role, { away, change }]) => [role, stayingDrained(role, away, change)]),
    ),
    // No alert gates and no final health check: alerts about the drained host must not block its repair, and `quorate
    // undrain` verifies it.
    gates: () => [],
    verify: () => Promise.resolve(""),
    words: {
        ...CERTS.words,
        sequences: Object.fromEntries(
            Object.keys(CERTS.sequences).map((role) => [role, ["renew its certificates; it stays drained"]]),
        ),
    },
};
