import type { Phase } from "../../base/phase";
import { awaitNonePending } from "../awaitNonePending";
import type { HostScope } from "../hostScope";
import { unrenewed } from "./renewedNotes";

/** Verifies that every certificate has a new serial number. kubelet regenerates its own within moments. */
export const verifyCertificates: Phase<HostScope> = {
    name: "certificates-proof",
    purpose: "proof",
    title: ({ host }) => `verify that every certificate of ${host.name} was renewed`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitNonePending(scope, {
            what: `the certificates of ${scope.host.name} to be renewed`,
            deadline: scope.settings.deadlines.ready,
            missing: async () => unrenewed(scope, await scope.ports.certificates.onHost(scope.host.name)),
        }),
};
