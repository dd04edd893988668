import { loadScript } from "./hostScript";

/** The functions `gate_restart`, `await_node`, `keep_previous` and `restart_safely`, for a step's prelude or body. */
export const RESTART_GATE = loadScript(__dirname, "restartGate.sh");
