import { handOverAddress } from "../../phases/address/handOverAddress";
import { takeAddressBack } from "../../phases/address/takeAddressBack";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { memberBack } from "../../phases/etcd/memberBack";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { gate } from "../../phases/gate/gate";
import { rebootHost } from "../../phases/host/rebootHost";
import { cordon } from "../../phases/node/cordon";
import { nodeBack } from "../../phases/node/nodeBack";
import { nodeReady } from "../../phases/node/nodeReady";
import { proveNetwork } from "../../phases/node/proveNetwork";
import { uncordon } from "../../phases/node/uncordon";
import { evictRest } from "../../phases/pods/evictRest";
import { evictStorage } from "../../phases/pods/evictStorage";
import { surge } from "../../phases/pods/surge";
import { volumesDetached } from "../../phases/pods/volumesDetached";
import { balancerBack } from "../../phases/traffic/balancerBack";
import { proveIngress } from "../../phases/traffic/proveIngress";
import { restoreApi } from "../../phases/traffic/restoreApi";
import { restoreIngress } from "../../phases/traffic/restoreIngress";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { withdrawIngress } from "../../phases/traffic/withdrawIngress";
import type { Sequences, Steps } from "../../engine/sequence";

const before = gate("gate");
const again = gate("gate-again", { afterDrain: true });
const emptied: Steps = [[withdrawIngress], [cordon], [surge], [evictStorage], [evictRest], [volumesDetached]];

/** What a reboot does with a host of each role. */
export const REBOOT_SEQUENCES = {
    worker: {
        away: [[before], ...emptied, [again]],
        change: rebootHost,
        back: [[nodeReady], [nodeBack, proveNetwork, proveIngress], [restoreIngress], [uncordon]],
    },
    "control-plane": {
        away: [
            [before],
            // First: it reloads HAProxy on the host, which forgets then what servers are set to (TRAPS 20).
            [handOverAddress],
            ...emptied,
            [moveLeaderAway, withdrawApi],
            [stopApiServer({ withIngress: true })],
            [again],
        ],
        change: rebootHost,
        back: [
            [nodeReady],
            [nodeBack, balancerBack, proveNetwork, proveIngress],
            [restoreIngress, restoreApi],
            [takeAddressBack],
            [uncordon],
        ],
    },
    etcd: {
        away: [[before], [moveLeaderAway], [again]],
        change: rebootHost,
        back: [[memberBack]],
    },
    "load-balancer": {
        away: [[before], [handOverAddress], [again]],
        change: rebootHost,
        back: [[balancerBack], [takeAddressBack]],
    },
} as const satisfies Sequences;
