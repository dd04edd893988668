import { IN_PLACE_DEADLINE } from "../../../steps/certificates/certificateScripts";
import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { isRenewed, renewOnce } from "./renewedNotes";

/**
 * Renews every certificate of the only control plane. The lock cannot be verified while its API is down, so the host
 * does it all in one step.
 */
export const renewInPlace: Phase<HostScope> = {
    name: "renew-in-place",
    purpose: "change",
    title: ({ host }) => `renew the certificates of ${host.name} and restart its servers`,
    deadline: () => IN_PLACE_DEADLINE,
    pending: (scope) => Promise.resolve(!isRenewed(scope)),
    run: (scope) => renewOnce(scope, (report) => scope.ports.certificates.renewInPlace(scope.host.name, report)),
};
