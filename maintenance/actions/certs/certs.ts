import { handOverAddress } from "../../phases/address/handOverAddress";
import { releaseAddress } from "../../phases/address/releaseAddress";
import { startApiServer, stopApiServer } from "../../phases/apiServer/stopApiServer";
import { prepareCertificates } from "../../phases/certificates/prepareCertificates";
import { proveCertificates } from "../../phases/certificates/proveCertificates";
import { renewBalancer } from "../../phases/certificates/renewBalancer";
import { renewInPlace } from "../../phases/certificates/renewInPlace";
import { renewCertificates } from "../../phases/certificates/renewCertificates";
import { memberBack } from "../../phases/etcd/memberBack";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { gate } from "../../phases/gate/gate";
import { cordon } from "../../phases/node/cordon";
import { nodeBack } from "../../phases/node/nodeBack";
import { uncordon } from "../../phases/node/uncordon";
import { balancerBack } from "../../phases/traffic/balancerBack";
import { restoreApi } from "../../phases/traffic/restoreApi";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import type { Action } from "../../engine/action";
import type { Sequence } from "../../engine/sequence";

const before = gate("gate", { curesNode: true });
const again = gate("gate-again", { curesNode: true });
const IN_PLACE = { curesNode: true, staysInPlace: true };

const worker: Sequence = {
    away: [[before], [prepareCertificates], [again]],
    change: renewCertificates,
    back: [[nodeBack], [proveCertificates]],
};

const etcd: Sequence = {
    away: [[before], [prepareCertificates], [moveLeaderAway], [again]],
    change: renewCertificates,
    back: [[memberBack], [proveCertificates]],
};

const loadBalancer: Sequence = {
    away: [[before], [prepareCertificates], [handOverAddress], [again]],
    change: renewBalancer,
    back: [[balancerBack], [proveCertificates], [releaseAddress]],
};

/**
 * `quorate certs renew`: every certificate of control planes, kubelets and hosts of etcd is made anew. Pods stay where they are; a control
 * plane goes out of the API meanwhile, and members of etcd begin anew one at a time, behind the same gate as before a reboot.
 */
export const CERTS: Action = {
    name: "certs",
    noun: "certificate renewal",
    command: "quorate certs renew",
    goOn: "quorate resume",
    sequences: {
        worker,
        etcd,
        "load-balancer": loadBalancer,
        "control-plane": {
            away: [
                [before],
                [prepareCertificates],
                [cordon],
                [moveLeaderAway, withdrawApi],
                [stopApiServer({ withIngress: false })],
                [again],
            ],
            change: renewCertificates,
            back: [[startApiServer], [nodeBack], [proveCertificates], [restoreApi], [uncordon]],
        },
    },
    movesPods: false,
    hostsReturn: true,
    words: {
        would: "Would renew certificates",
        nothing: "No certificate to renew.",
        finished: "every certificate of the plan is new",
        left: "not renewed",
        hadTo: "has new certificates and is back",
    },
};

/** The same where no other control plane can take over: the API is away while the only one begins anew. */
export const CERTS_IN_PLACE: Action = {
    ...CERTS,
    name: "certs-in-place",
    where: "with a single control plane",
    sequences: {
        worker,
        etcd,
        "load-balancer": loadBalancer,
        "control-plane": {
            away: [[gate("gate", IN_PLACE)], [prepareCertificates], [gate("gate-again", IN_PLACE)]],
            change: renewInPlace,
            back: [[nodeBack], [proveCertificates]],
        },
    },
};

/** Both ways to renew. */
export const CERTS_ACTIONS: readonly Action[] = [CERTS, CERTS_IN_PLACE];
