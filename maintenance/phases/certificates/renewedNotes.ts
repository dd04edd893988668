import { isRenewable, type CertificateFacts, KUBELET_KUBECONFIG } from "../../ports/certificates";
import type { Report } from "../../ports/report";
import type { HostScope } from "../hostScope";

const BEFORE = "certificates-before";
const RENEWED = "certificates-renewed";
const KUBELET = "kubelet-renewed";

/** Describes the certificates that are missing, or still have their recorded serial number. */
export function unrenewed({ notes }: HostScope, now: readonly CertificateFacts[]): string[] {
    const before = JSON.parse(notes.read(BEFORE) ?? "{}") as Readonly<Record<string, string>>;
    return Object.entries(before).flatMap(([path, serial]) => {
        const found = now.find((certificate) => certificate.path === path);
        if (found === undefined) return path === KUBELET_KUBECONFIG ? [] : [`${path} is missing`];
        return found.serial === serial ? [`${path} was not renewed`] : [];
    });
}

/** Whether the journal records that the host's certificates were renewed, by this process or an earlier one. */
export function isRenewed({ notes }: HostScope): boolean {
    return notes.read(RENEWED) !== undefined;
}

/** Whether the journal records that kubelet has its new certificate. */
export function isKubeletRenewed({ notes }: HostScope): boolean {
    return notes.read(KUBELET) !== undefined;
}

/** Activates kubelet's staged certificate, unless that is already done. */
export async function renewKubeletOnce(scope: HostScope, report: Report): Promise<void> {
    if (isKubeletRenewed(scope)) return;
    await scope.ports.certificates.renewKubelet(scope.host.name, report);
    await scope.notes.write(KUBELET, "yes");
}

/**
 * Runs `renew` after a recent gate, unless it is already done. The journal gets the serial numbers before, and the
 * completion after.
 */
export async function renewOnce(scope: HostScope, renew: (report: Report) => Promise<void>): Promise<void> {
    if (isRenewed(scope)) return;
    // A resumed run keeps the earlier record, because the renewal may have happened since.
    if (scope.notes.read(BEFORE) === undefined) {
        const found = await scope.ports.certificates.onHost(scope.host.name);
        const serials = found.filter(isRenewable).map(({ path, serial }) => [path, serial]);
        await scope.notes.write(BEFORE, JSON.stringify(Object.fromEntries(serials)));
    }
    await scope.confirmOut();
    await renew((line) => scope.progress.report(line));
    await scope.notes.write(RENEWED, "yes");
}
