import type { ActionCommand } from "../command/actionCommand";
import type { Action } from "../engine/action";
import { certsCommand } from "./certs/certsCommand";
import { rebootCommand } from "./reboot/rebootCommand";

/**
 * Every action whose runs `resume` and `abort` go on with, as the help lists them. Nothing else of the program outside its folder
 * names one. Other folders beside them, such as restore, work in a way of their own.
 */
export const ACTIONS: readonly ActionCommand[] = [rebootCommand, certsCommand];

/** Everything that runs are made of. `resume` and `abort` know a run by this. */
export function loadActions(): readonly Action[] {
    return ACTIONS.flatMap((one) => one.loadActions());
}
