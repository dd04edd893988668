import type { LeaderReadings } from "../../cluster/leaders";
import type { ApiCaller } from "./apiCaller";
import { readLeaderLeases } from "./kubernetes";

/** Leases of scheduler and controller manager over the Kubernetes API. */
export function openLeaders(api: ApiCaller): LeaderReadings {
    return { leases: () => readLeaderLeases(api) };
}
