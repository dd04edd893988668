import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import { Duration } from "../../../model/duration";

/** The administrator's kubeconfig is taken anew so long before its certificate ends. */
const BEFORE_END = Duration.days(60);

interface Kubeconfig {
    readonly users?: readonly { readonly user?: { readonly "client-certificate-data"?: string } }[];
}

/**
 * Counts how often the stack's kubeconfig was read from its host, so that `pulumi up` reads it once more when its certificate
 * is about to end. `quorate certs renew` has made a new one there long before; while nobody has, each `up` looks again.
 * @param edition the recorded count
 * @param kubeconfig the recorded output; undefined for a new cluster
 */
export function kubeconfigEdition(edition: number, kubeconfig: string | undefined, now: Date): number {
    const end = endOf(kubeconfig);
    const isEnding = end !== undefined && end - now.getTime() < BEFORE_END.milliseconds;
    return isEnding ? edition + 1 : edition;
}

/** Milliseconds since 1970; undefined where there is no client certificate. */
function endOf(kubeconfig: string | undefined): number | undefined {
    if (kubeconfig === undefined) return undefined;
    const data = (parse(kubeconfig) as Kubeconfig | null)?.users?.[0]?.user?.["client-certificate-data"];
    return data === undefined ? undefined : Date.parse(new X509Certificate(Buffer.from(data, "base64")).validTo);
}
