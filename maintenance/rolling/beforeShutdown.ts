import type { InventoryHost } from "../../model/inventory";
import { handOverAddress, moveServiceAddresses, moveVip } from "../phases/address/moveAddresses";
import { stopApiServer } from "../phases/apiServer/stopApiServer";
import { moveLeaderAway } from "../phases/etcd/moveLeaderAway";
import { gate } from "../phases/gate/gate";
import { requireStartable } from "../phases/host/requireStartable";
import { withdrawApi } from "../phases/traffic/withdrawApi";
import type { Steps } from "../engine/action";
import { DRAIN } from "./draining";

const before = requireStartable(gate("gate"));
const again = gate("gate-again", { afterDrain: true });

/** By role, the phases after which a host can be shut down without failing a request. */
export const BEFORE_SHUTDOWN: Readonly<Record<InventoryHost["role"], Steps>> = {
    worker: [[before], ...DRAIN, [moveLeaderAway], [moveServiceAddresses], [again]],
    "control-plane": [
        [before],
        // The VIP moves first, because that reloads HAProxy on the host, which resets the states of its servers (TRAPS
        // 20).
        [handOverAddress],
        ...DRAIN,
        [moveLeaderAway, withdrawApi],
        [moveVip],
        [moveServiceAddresses],
        [stopApiServer({ withIngress: true })],
        [again],
    ],
    etcd: [[before], [moveLeaderAway], [again]],
    "load-balancer": [[before], [handOverAddress], [again]],
};
