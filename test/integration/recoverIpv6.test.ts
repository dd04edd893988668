import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { recoverDataScript } from "../../steps/recover/recoverScripts";
import { etcdTools } from "../contract/steps/etcdTools";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";
import { bashHost } from "../unit/steps/bashHost";

const members = [1, 2, 3].map((last) => ({ name: `cp${last}`, peerUrl: `https://[fd00:5::${last}]:2380` }));
const ALL = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();

/** Runs three members in a network namespace, writes a key, and leaves the data of the first. */
const CLUSTER = `ip link set lo up
${members
    .map(
        ({ name, peerUrl }, index) => `ip address add fd00:5::${index + 1} dev lo
etcd --name ${name} --data-dir /var/lib/${index === 0 ? "etcd" : name} --peer-auto-tls --initial-cluster ${ALL} \\
    --listen-peer-urls ${peerUrl} --initial-advertise-peer-urls ${peerUrl} \\
    --listen-client-urls http://127.0.0.${index + 1}:2379 --advertise-client-urls http://127.0.0.${index + 1}:2379 2>/dev/null &`,
    )
    .join("\n")}
# No member can join a cluster that has not agreed on its version yet.
until curl -s --noproxy "*" http://127.0.0.1:2379/version | grep -q "etcdcluster.:.3.[1-9]" || ((SECONDS > 120)); do sleep 0.2; done
etcdctl --dial-timeout=60s --command-timeout=60s put old kept
kill -KILL $(jobs -p); wait`;

describe("a recovery of etcd members with IPv6 peer URLs", function () {
    this.timeout(10 * 60_000);
    const host = bashHost();

    it("rebuilds the survivor's data", async function () {
        skipWithoutRoot(this);
        const tools = await etcdTools();
        for (const [tool, program] of tools) host().fake(tool, `exec ${program} "$@"`);
        host().fake("pgrep", "exit 1");
        assert.equal(host().run(`unshare --net bash -c '${CLUSTER}'`).stdout, "OK\n");
        mkdirSync(host().at("/var/lib/etcd/.recovery-0a"));
        symlinkSync(tools.get("etcd"), host().at("/var/lib/etcd/.recovery-0a/etcd"));
        const topology = { etcd: { topology: "stacked", members } };
        const { code, stderr } = host().run(
            recoverDataScript("0a", { own: members[0], topology, token: "new", revision: 1 }),
        );
        assert.equal(code, 0, stderr);
        assert.match(host().read("/var/lib/etcd/restored-0a/member/snap/db"), /old.*kept/s);
    });
});
