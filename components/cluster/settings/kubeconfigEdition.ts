import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import { Duration } from "../../../model/duration";

/** The admin kubeconfig is fetched again this long before its certificate expires. */
const REFRESH_BEFORE_EXPIRY = Duration.days(60);

interface Kubeconfig {
    readonly users?: readonly { readonly user?: { readonly "client-certificate-data"?: string } }[];
}

/**
 * A counter that makes `pulumi up` fetch the admin kubeconfig from its host again when the certificate is about to
 * expire. Normally `quorate certs renew` has written a new kubeconfig there long before. If not, each `pulumi up`
 * fetches it again. So does one whose kubeconfig still trusts the old CA of a rotation.
 * @param edition the recorded counter
 * @param kubeconfig the recorded output; undefined for a new cluster
 */
export function kubeconfigEdition(edition: number, kubeconfig: string | undefined, now: Date): number {
    const expiry = expiryOf(kubeconfig);
    const expiresSoon = expiry !== undefined && expiry - now.getTime() < REFRESH_BEFORE_EXPIRY.milliseconds;
    return expiresSoon || trustsSeveral(kubeconfig) ? edition + 1 : edition;
}

function trustsSeveral(kubeconfig = ""): boolean {
    const data = /certificate-authority-data: (\S+)/.exec(kubeconfig)?.[1] ?? "";
    return Buffer.from(data, "base64").toString().split("BEGIN CERTIFICATE").length > 2;
}

/** The client certificate's expiry in milliseconds since 1970; undefined if there is no client certificate. */
function expiryOf(kubeconfig: string | undefined): number | undefined {
    if (kubeconfig === undefined) return undefined;
    const data = (parse(kubeconfig) as Kubeconfig | null)?.users?.[0]?.user?.["client-certificate-data"];
    return data === undefined ? undefined : Date.parse(new X509Certificate(Buffer.from(data, "base64")).validTo);
}
