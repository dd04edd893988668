import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { profileOf } from "../../../steps/hostProfile";
import {
    startNewMemberScript,
    checkDiskSpaceScript,
    FINISH_JOIN_DEADLINE,
    finishJoinScript,
    setDataAsideScript,
    showReplacementScript,
} from "../../../steps/members/memberScripts";
import type { Replacement } from "../../ports/replacement";
import { openEtcd } from "../etcd/etcdctl";
import { memberStatuses } from "../etcd/leadership";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const SHORT = Duration.seconds(30);
/** A busy kubelet can be slow to start the member. */
const START_TIMEOUT = Duration.seconds(130);

/** Replaces etcd members on their hosts, over SSH. */
export function openReplacement(remote: Remote, inventory: ClusterInventory): Replacement {
    const { run, change, perform, at } = openHostScripts(remote, inventory, SHORT);
    return {
        async storedState(host, id) {
            const found = (
                await run(
                    host,
                    showReplacementScript(inventory, id, at(host)),
                    "checking for an interrupted member replacement",
                )
            ).split("\n");
            return { aside: found.includes("aside"), begun: found.includes("begun") };
        },
        async checkDiskSpace(host) {
            const others = (await memberStatuses(openEtcd(remote), inventory)).filter(({ on }) => on.name !== host);
            const size = Math.max(0, ...others.map(({ databaseBytes }) => databaseBytes));
            await run(host, checkDiskSpaceScript(size, at(host)), "checking disk space for a new etcd member");
        },
        setDataAside: async (host, id) =>
            perform(host, setDataAsideScript(inventory, id, at(host)), "moving etcd's data directory aside"),
        begin: async (host, members) =>
            perform(
                host,
                startNewMemberScript(inventory, members, at(host)),
                "starting a new etcd member",
                START_TIMEOUT,
            ),
        async finishJoin(host) {
            if (profileOf(at(host)).hasManagedMember) return;
            await change(host, {
                unit: "quorate-finish-join",
                script: finishJoinScript(inventory, at(host)),
                what: "waiting for the new etcd member to catch up",
                deadline: FINISH_JOIN_DEADLINE,
            });
        },
    };
}
