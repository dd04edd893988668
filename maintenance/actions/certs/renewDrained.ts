import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import type { HostSequence, Steps } from "../../engine/action";
import type { RollingAction } from "../../rolling/rolling";
import { startApiServer } from "../../phases/apiServer/stopApiServer";
import { verifyCertificates } from "../../phases/certificates/verifyCertificates";
import type { HostScope } from "../../phases/hostScope";
import { startMember } from "../../phases/etcd/startMember";
import { CERTS } from "./certs";

/** A run that is resumed after `quorate undrain` would take the host out of service for good. */
const requireDrained: Phase<HostScope> = {
    name: "require-drained",
    purpose: "check",
    title: ({ host }) => `check that ${host.name} is still drained`,
    async run({ host: { name }, ports, action }) {
        if (Object.hasOwn(await ports.drains.read(), name)) return;
        throw new RefusedError(action.noun, [`${name} is no longer drained`], `run \`${action.command}\` again`);
    },
};

/** The host may have booted, so it leaves service as usual. Nothing returns it, and a failure does not keep the cluster locked. */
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
    // Alerts about the host must not block its repair, and `quorate undrain` verifies it.
    gates: () => [],
    verify: () => Promise.resolve(""),
    words: {
        ...CERTS.words,
        sequences: Object.fromEntries(
            Object.keys(CERTS.sequences).map((role) => [role, ["renew its certificates; it stays drained"]]),
        ),
    },
};
