import { loadScript } from "./hostScript";

/**
 * Bash functions with which a step of `pulumi up` restarts a service on a running node. They refuse while the cluster is
 * degrading, keep the previous configuration for a rollback, and wait until the node is Ready again.
 */
export const RESTART_GATE = loadScript(__dirname, "restartGate.sh");
