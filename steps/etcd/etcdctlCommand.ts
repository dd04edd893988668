import { layoutOf, type HostLayout } from "../../model/hostLayout";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { OWN_SERVERS } from "../maintenanceScript";
import { shellQuote } from "../shellQuote";

/** etcdctl's default timeout. */
export const COMMAND_SECONDS = 3;

/** The function `find_etcd_tool`; needs `OWN_SERVERS`. */
export const FIND_ETCD_TOOL = loadScript(__dirname, "findTool.sh");

/** A host with an etcd member. It has a layout if another installer has set it up. */
export interface EtcdHost {
    readonly name: string;
    readonly layout?: HostLayout | undefined;
}

/** The lines that must precede {@link etcdctl} in a script. Empty for quorate's own hosts, which have the binary. */
export function findEtcdctl(host: EtcdHost): string {
    return profileOf(host).hasEtcdctl ? "" : `${OWN_SERVERS}${FIND_ETCD_TOOL}find_etcd_tool etcdctl || exit\n`;
}

/** An etcdctl command line with a timeout in seconds. By default it queries the host's own member. */
export function etcdctl(
    host: EtcdHost,
    command: string,
    endpoints: readonly string[] = [layoutOf(host).etcdEndpoint],
    seconds = COMMAND_SECONDS,
): string {
    const { etcdCaFile, etcdCertFile, etcdKeyFile } = layoutOf(host);
    const flags = [
        `--endpoints=${shellQuote(endpoints.join(","))}`,
        `--cacert=${shellQuote(etcdCaFile)}`,
        `--cert=${shellQuote(etcdCertFile)}`,
        `--key=${shellQuote(etcdKeyFile)}`,
        "--dial-timeout=2s",
        `--command-timeout=${seconds}s`,
    ];
    return `etcdctl ${flags.join(" ")} ${command}`;
}

/** Like {@link etcdctl}, as a complete script that finds the binary first. */
export function etcdctlScript(...call: Parameters<typeof etcdctl>): string {
    return findEtcdctl(call[0]) + etcdctl(...call);
}

/** Prints the metrics of the host's member. Its client URL serves them whether or not it has --listen-metrics-urls. */
export function etcdMetricsCommand(host: EtcdHost): string {
    const { etcdCaFile, etcdCertFile, etcdKeyFile, etcdEndpoint } = layoutOf(host);
    const words = ["--cacert", etcdCaFile, "--cert", etcdCertFile, "--key", etcdKeyFile, `${etcdEndpoint}/metrics`];
    return `curl --silent --max-time 2 ${words.map(shellQuote).join(" ")}`;
}
