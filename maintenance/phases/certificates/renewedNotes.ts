import { isRenewable, type CertificateFacts } from "../../cluster/certificates";
import type { Report } from "../../cluster/report";
import type { HostScope } from "../hostScope";

const BEFORE = "certificates-before";
const RENEWED = "certificates-renewed";
const KUBELET = "kubelet-renewed";

/** Notes which certificates the host has, unless an earlier driver has: its change may have been made since. */
async function noteBefore({ host, ports, notes }: HostScope): Promise<void> {
    if (notes.read(BEFORE) !== undefined) return;
    const found = await ports.certificates.onHost(host.name);
    const serials = found.filter(isRenewable).map(({ path, serial }) => [path, serial]);
    await notes.write(BEFORE, JSON.stringify(Object.fromEntries(serials)));
}

/** What is not new of them, in words. */
export function unrenewed({ notes }: HostScope, now: readonly CertificateFacts[]): string[] {
    const before = JSON.parse(notes.read(BEFORE) ?? "{}") as Readonly<Record<string, string>>;
    return Object.entries(before).flatMap(([path, serial]) => {
        const found = now.find((certificate) => certificate.path === path);
        if (found === undefined) return [`${path} is missing`];
        return found.serial === serial ? [`${path} was not renewed`] : [];
    });
}

/** Whether every file of the host was made anew, by this driver or an earlier one. */
export function isRenewed({ notes }: HostScope): boolean {
    return notes.read(RENEWED) !== undefined;
}

/** Whether kubelet has the certificate that was prepared for it. */
export function isKubeletRenewed({ notes }: HostScope): boolean {
    return notes.read(KUBELET) !== undefined;
}

/** Gives it that one, unless it has it. */
export async function renewKubeletOnce(scope: HostScope, report: Report): Promise<void> {
    if (isKubeletRenewed(scope)) return;
    await scope.ports.certificates.renewKubelet(scope.host.name, report);
    await scope.notes.write(KUBELET, "yes");
}

/** Makes them anew behind a fresh gate, unless that is done; notes before what there was, and after that it is done. */
export async function renewOnce(scope: HostScope, renew: (report: Report) => Promise<void>): Promise<void> {
    if (isRenewed(scope)) return;
    await noteBefore(scope);
    await scope.confirmOut();
    await renew((line) => scope.progress.report(line));
    await scope.notes.write(RENEWED, "yes");
}
