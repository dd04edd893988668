import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { findHost } from "../../../lab/topology";
import type { Operator } from "./operator";

const INTERVAL_MS = 500;

/**
 * Runs the work while curl polls /health, a linearizable read, on Kubespray's etcd members. A majority must always respond. A
 * leadership transfer cancels the reads in flight, so one poll may lack a successful read, but not two in a row.
 */
export async function withQuorumWatch(
    operator: Operator,
    members: readonly string[],
    work: () => Promise<void>,
): Promise<void> {
    const { lab } = operator;
    const curl = ["curl", "--silent", "--noproxy", "*", "--parallel", "--parallel-immediate", "--max-time", "4"];
    for (const kind of ["cacert", "cert", "key"]) {
        const file = operator.file(`etcd-${kind}.pem`);
        const pem = await lab.on(members[0]!, `. /etc/etcd.env; cat $ETCDCTL_${kind.toUpperCase()}`);
        writeFileSync(file, pem, { mode: 0o600 });
        curl.push(`--${kind}`, file);
    }
    const urls = members.map((host) => `https://${findHost(host).address}:2379/health`);
    const poll = async () => {
        const at = new Date().toISOString();
        const { stdout } = await lab.inNamespace([...curl, ...urls]);
        return { at, responding: stdout.split('"health"').length - 1, read: stdout.includes('"health":"true"') };
    };
    assert.equal((await poll()).responding, members.length);
    const started: ReturnType<typeof poll>[] = [];
    const timer = setInterval(() => started.push(poll()), INTERVAL_MS);
    await work().finally(() => clearInterval(timer));
    const polls = await Promise.all(started);
    const lost = polls.filter(
        ({ responding, read }, index) =>
            responding <= members.length / 2 || (!read && polls[index - 1]?.read === false),
    );
    const degraded = polls.filter(({ responding }) => responding < members.length).length;
    console.log(`      etcd: ${lost.length} of ${polls.length} polls without quorum, ${degraded} with a member down`);
    assert.ok(degraded > 0, "no poll saw a member down");
    assert.deepEqual(lost, []);
}
