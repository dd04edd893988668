import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import type { Notice } from "../../../maintenance/engine/notify";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { bootIds } from "../cluster/traces";
import { Webhook } from "../cluster/webhook";
import type { ClusterLab } from "../clusterLab";
import { onEach } from "../existing/hosts";

/** A cluster as its operator has it: a stack, or a cluster file. */
export interface Site {
    readonly lab: ClusterLab;
    readonly hosts: readonly string[];
    nodeOf(host: string): string;
    /** Starts quorate with the options that select the cluster. */
    start(...words: readonly string[]): ChildProcess;
    /** Adds lines that quorate has printed to the stack or the cluster file, and applies them. */
    paste(lines: string): Promise<void>;
}

/** What one invocation of a timer did. */
export interface Invocation {
    readonly status: number | null;
    readonly output: string;
    readonly notice: Notice;
    readonly rebooted: readonly string[];
}

export const workersOf = ({ hosts }: Site) => hosts.filter((host) => host.startsWith("w"));

/** Makes exactly these hosts require a reboot. */
export async function requireReboot({ lab, hosts }: Site, due: readonly string[]): Promise<void> {
    await onEach(lab, hosts, "rm -f /run/reboot-required");
    await onEach(lab, due, "touch /run/reboot-required");
}

/** Runs `quorate reboot --unattended`, with a webhook and no other option. @param during runs once it has started */
export async function invokeTimer(site: Site, during = async () => {}): Promise<Invocation> {
    const { lab, hosts } = site;
    const [before, webhook] = await Promise.all([bootIds(lab, [...hosts]), Webhook.open(lab)]);
    const run = new BackgroundProcess(site.start("reboot", "--unattended", "--notify", webhook.url));
    try {
        await during();
        const status = await run.ended;
        console.log(run.output.replace(/^/gm, "      | "));
        const after = await bootIds(lab, [...hosts]);
        const notice = webhook.notices.at(-1);
        assert.ok(notice, "no notification has arrived");
        const rebooted = hosts.filter((host) => before.get(host) !== after.get(host));
        return { status, output: run.output, notice, rebooted };
    } finally {
        run.signal("SIGKILL");
        await webhook.close();
    }
}
