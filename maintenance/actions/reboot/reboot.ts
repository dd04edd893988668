import type { Action } from "../../engine/action";
import { REBOOT_SEQUENCES } from "./sequences";

/** `quorate reboot`: every host boots anew, without anybody noticing. */
export const REBOOT: Action = {
    name: "reboot",
    noun: "reboot",
    command: "quorate reboot",
    goOn: "quorate resume",
    sequences: REBOOT_SEQUENCES,
    movesPods: true,
    hostsReturn: true,
    words: {
        would: "Would reboot",
        nothing: "Nothing to reboot.",
        finished: "all hosts of the plan are rebooted",
        left: "not rebooted",
        hadTo: "had to reboot and is back",
    },
};
