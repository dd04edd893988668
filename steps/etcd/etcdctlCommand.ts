import { shellQuote } from "../shellQuote";

/** Where a stacked member made by kubeadm always listens, with the certificates kubeadm makes for probes. */
export const LOCAL_ENDPOINT = "https://127.0.0.1:2379";
const PKI = "/etc/kubernetes/pki/etcd";
/** After which etcdctl gives up, unless it is told otherwise. */
export const COMMAND_SECONDS = 3;

/** The command line that asks members, the host's own when left out, and gives up after so many seconds. */
export function etcdctl(
    command: string,
    endpoints: readonly string[] = [LOCAL_ENDPOINT],
    seconds = COMMAND_SECONDS,
): string {
    const flags = [
        `--endpoints=${shellQuote(endpoints.join(","))}`,
        `--cacert=${PKI}/ca.crt`,
        `--cert=${PKI}/healthcheck-client.crt`,
        `--key=${PKI}/healthcheck-client.key`,
        "--dial-timeout=2s",
        `--command-timeout=${seconds}s`,
    ];
    return `etcdctl ${flags.join(" ")} ${command}`;
}
