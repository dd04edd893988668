import assert from "node:assert/strict";
import { once } from "node:events";
import { until } from "../../../lab/wait";
import { kubectlOk } from "../cluster/pods";
import { bootIds, lockHolder } from "../cluster/traces";
import { countedInRun, countedText, RATE, underLoad } from "../probing";
import { assertEtcUnchanged, etcOfHosts, onEach } from "./hosts";
import type { Operator } from "./operator";

export const LOAD = underLoad(RATE.light);

/** Runs quorate under load, and prints what its prober has counted. */
export async function withoutFailedRequest(operator: Operator, ...words: readonly string[]): Promise<void> {
    await operator.succeeds(...words, ...LOAD);
    console.log(`      ${countedText(operator)}`);
    assert.equal(countedInRun(operator).failed, 0);
}

/** Asserts that the work reboots every host, and changes nothing in /etc. */
export async function rebootsAll(operator: Operator, work: () => Promise<unknown>): Promise<void> {
    const { lab, hosts } = operator;
    const [etc, before] = [await etcOfHosts(lab, hosts), await bootIds(lab, hosts)];
    await work();
    const after = await bootIds(lab, hosts);
    for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
    await assertEtcUnchanged(lab, etc, hosts);
    await nothingLeft(operator);
}

/** Asserts that the cluster is healthy, without a cordon, a lock or an ownership marker. */
export async function nothingLeft(operator: Operator): Promise<void> {
    const { lab, hosts } = operator;
    await operator.awaitHealthy();
    assert.doesNotMatch(await kubectlOk(lab, "get", "nodes"), /SchedulingDisabled/);
    assert.equal(await lockHolder(lab), "");
    await onEach(lab, hosts, "test ! -e /var/lib/quorate/owner");
}

/** Runs quorate, and kills it once the condition holds. */
export async function killWhen(
    operator: Operator,
    holds: () => boolean | Promise<boolean>,
    words: readonly string[],
): Promise<void> {
    const child = operator.startQuorate(...words, "--no-probe");
    const closed = once(child, "close");
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data: Buffer) => (output += String(data)));
    try {
        await until({
            what: `quorate ${words[0]} to reach the point of the kill`,
            deadlineMs: 15 * 60_000,
            observe: async () => (await holds()) || child.exitCode !== null,
            satisfied: Boolean,
            describe: () => output,
        });
        assert.equal(child.exitCode, null, output);
    } finally {
        child.kill("SIGKILL");
        await closed;
    }
}
