import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { type EtcdHost, etcdMetricsCommand } from "./etcdctlCommand";

const DISK = loadScript(__dirname, "disk.sh");

/** For one answer of a member with millions of keys. */
const SECONDS = 120;

/** Prints what etcd is full of. */
export const SHOW_FILL = maintenanceScript("etcd-fill", { seconds: SECONDS }, loadScript(__dirname, "fill.sh"));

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
