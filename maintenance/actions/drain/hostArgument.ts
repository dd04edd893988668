import { ConfigError } from "../../../model/configError";
import { type Tolerance, withoutDeclared } from "../../engine/outOfService";
import { refuseUnknownHosts } from "../../engine/rolling";
import type { MaintenanceCluster } from "../../engine/session";

/** `drain` and `undrain` have no `--host`, so the error names only their argument. @throws ConfigError */
export function checkHostArgument(cluster: MaintenanceCluster, host: string, options: Tolerance): void {
    const { inventory } = withoutDeclared(cluster, options);
    try {
        refuseUnknownHosts([host], inventory);
    } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const problems = error.problems.map(({ message }) => ({ path: host, message }));
        throw new ConfigError(error.subject, problems);
    }
}
