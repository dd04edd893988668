import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { etcdctl, type EtcdHost, etcdMetricsCommand, findEtcdctl } from "./etcdctlCommand";

const DISK = loadScript(__dirname, "disk.sh");

/** The timeout of one query to a member with millions of keys. */
const SECONDS = 120;

/** Prints which kinds of object fill etcd. @param registry the API server's `--etcd-prefix` */
export function showFillScript(host: EtcdHost, registry: string): string {
    const store = `${findEtcdctl(host)}store() { timeout ${SECONDS} ${etcdctl(host, 'get "$@"', undefined, SECONDS)}; }`;
    return maintenanceScript("etcd-fill", { registry }, store, loadScript(__dirname, "fill.sh"));
}

/** Prints the usage and latency of etcd's data disk. */
export function showDiskScript(host: EtcdHost): string {
    return maintenanceScript(
        "etcd-disk",
        { data: layoutOf(host).etcdDataDirectory },
        `client_metrics() { ${etcdMetricsCommand(host)}; }`,
        DISK,
    );
}

/** The timeout of {@link showFillScript}: one query for all keys, and a short one for each kind. */
export const FILL_DEADLINE = Duration.seconds(SECONDS).times(2);
