import type { Sequences } from "./sequence";

/**
 * A kind of maintenance that takes hosts out of use one after the other, changes them and brings them back. It is data: the
 * engine in this folder carries all of them out, and `resume` and `abort` find it by its name in the journal.
 */
export interface Action {
    /** In journals. */
    readonly name: string;
    /** In sentences: `reboot of cp1`. */
    readonly noun: string;
    /** How it is begun, for who is told to begin again: `quorate reboot`. */
    readonly command: string;
    /** Where the same command does this instead of what it does elsewhere: `with a single control plane`. */
    readonly where?: string;
    /** What goes on with a run that has stopped in the middle: `quorate resume`. */
    readonly goOn: string;
    readonly sequences: Sequences;
    /** Whether pods leave the hosts: then the scheduler is told which hosts are still to come, so that they move once (TRAPS 34). */
    readonly movesPods: boolean;
    /** Whether the hosts serve again after it: then the cluster has to be well with all of them. */
    readonly hostsReturn: boolean;
    readonly words: ActionWords;
}

/** What people are told of it. */
export interface ActionWords {
    /** Heads a plan: `Would reboot`. */
    readonly would: string;
    /** A plan without hosts. */
    readonly nothing: string;
    /** The end of a run: `all hosts of the plan are rebooted`. */
    readonly finished: string;
    /** Before the names of hosts that are left: `not rebooted`. */
    readonly left: string;
    /** Of a host that an abort had to finish: `had to reboot and is back`. */
    readonly hadTo: string;
}
