import type { Command } from "commander";
import type { Action } from "../engine/action";
import type { Io } from "../base/io";

/** An action as the command line knows it before it does any work. */
export interface ActionCommand {
    /** Its command with all options. It loads no phase and no port, so that help is instant. */
    make(io: Io): Command;
    /** What its runs are made of, one for each way to do it. Loads their phases. */
    loadActions(): readonly Action[];
}
