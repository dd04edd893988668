import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { etcdctl, type EtcdHost, etcdMetricsCommand, findEtcdctl } from "./etcdctlCommand";

const DISK = loadScript(__dirname, "disk.sh");

/** For one answer of a member with millions of keys. */
const SECONDS = 120;

/** Prints what etcd is full of. */
export function showFillScript(host: EtcdHost): string {
    const store = `${findEtcdctl(host)}store() { timeout ${SECONDS} ${etcdctl(host, 'get "$@"', undefined, SECONDS)}; }`;
    return maintenanceScript("etcd-fill", {}, store, loadScript(__dirname, "fill.sh"));
}

/** Prints how full and how fast the disk of etcd's data is. */
export function showDiskScript(host: EtcdHost): string {
    return maintenanceScript(
        "etcd-disk",
        { data: layoutOf(host).etcdDataDirectory },
        `client_metrics() { ${etcdMetricsCommand(host)}; }`,
        DISK,
    );
}

/** Until that is told: one answer for all keys, and short ones for each kind. */
export const FILL_DEADLINE = Duration.seconds(SECONDS).times(2);
