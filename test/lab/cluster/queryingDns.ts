import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { dnsQuestion } from "../../../steps/cluster/verifyScript";
import type { ClusterLab } from "../clusterLab";

/** The cluster DNS Service: the tenth address of the lab's service network. */
const CLUSTER_DNS = "10.96.0.10";
const UNIT = "quorate-test-asks-dns";
const SCRIPT = `/run/${UNIT}.sh`;
const REPLIES_FILE = `/run/${UNIT}.answers`;

/**
 * Queries cluster DNS for the API's name about four times a second, each time from a new port, as pods do. It prints
 * the first four bytes of each reply in hex: the query ID 5152, then flags that end in 0 for success. Any other line is
 * an error, or a timeout after 4 s.
 */
const QUERY_LOOP = `
while :; do
    reply=$(exec 3<>/dev/udp/${CLUSTER_DNS}/53 && printf %b '${dnsQuestion("kubernetes.default.svc.cluster.local")}' |
        dd bs=1k iflag=fullblock status=none >&3 && timeout 4 head -c 4 <&3 | od -An -tx1 | tr -d ' \\n')
    echo "\${reply:-none} $(date +%T)"
    sleep 0.2
done`;

/** Runs `work` while a host keeps querying cluster DNS, and asserts that every query succeeds. */
export async function whileQueryingDns(lab: ClusterLab, host: string, work: () => Promise<void>): Promise<void> {
    await lab.on(host, `cat >${SCRIPT} <<'END'\n${QUERY_LOOP}\nEND\nrm -f ${REPLIES_FILE}`);
    const output = `--property=StandardOutput=append:${REPLIES_FILE}`;
    // On cgroup v1 in a container, a stopped unit stays loaded if one of its processes exits after the main one.
    const unit = `${UNIT}-${randomUUID()}`;
    await lab.on(host, `systemd-run --quiet --collect --unit=${unit} ${output} bash ${SCRIPT}`);
    try {
        await work();
    } finally {
        await lab.on(host, `systemctl stop ${unit}`);
    }
    const replies = (await lab.on(host, `cat ${REPLIES_FILE}; rm ${REPLIES_FILE} ${SCRIPT}`)).split("\n");
    const failed = replies.filter((line) => !/^5152...0 /.test(line));
    console.log(`      ${failed.length} of ${replies.length} questions to cluster DNS went without an answer`);
    assert.ok(replies.length > 20, `${replies.length} questions prove nothing`);
    assert.deepEqual(failed, []);
}
