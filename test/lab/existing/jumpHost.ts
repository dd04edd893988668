import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { findHost, labNetwork } from "../../../lab/topology";
import { bootIds } from "../cluster/traces";
import type { Operator } from "./operator";
import { nothingLeft } from "./runs";

const TABLE = "ip quorate_jump_test";
/** The firewall applies to this group alone, so that the lab's own tools still reach their hosts. */
const GROUP = 61089;
/** The queries of `status` run on all hosts at once, and the lab's hosts share the cores of one machine. */
const TIMEOUT = "15s";

/** Needs a discovered, healthy cluster of any variant, and leaves it so. Reboots cp1, which carries the first tunnel. */
export function jumpHostCase(current: () => Operator): void {
    it("jump host: discover, status, doctor and a reboot need only its SSH port", async () => {
        const operator = current();
        const { lab, hosts, balancers } = operator;
        const discover = `discover --ssh-address cp1.lab.test=cp1 ${balancers.map((host) => `--balancer ${host}`).join(" ")}`;
        const direct = await succeeds(operator.shell(`node_modules/.bin/quorate ${discover}`));
        const apiServers = ({ stdout }) => JSON.parse(stdout).apiServers.map(({ address, ready }) => [address, ready]);
        const expected = apiServers(await operator.succeeds("status", "--json", "--timeout", TIMEOUT));
        const before = await bootIds(lab, ["cp1"]);
        await behindJumpHost(operator, async (quorate) => {
            assert.equal((await quorate(discover)).stdout, direct.stdout);
            const status = await quorate(`status --cluster cluster.yaml --json --timeout ${TIMEOUT}`);
            assert.match(status.stderr, /tunneling through SSH/);
            assert.deepEqual(apiServers(status), expected);
            await quorate("doctor --cluster cluster.yaml");
            const consent = hosts.includes("cp2") ? "" : "--accept-downtime";
            const { stderr } = await quorate(`reboot --cluster cluster.yaml --host cp1.lab.test ${consent}`);
            assert.match(stderr, /availability was not measured \(this machine reaches the API only through SSH/);
        });
        assert.notDeepEqual(await bootIds(lab, ["cp1"]), before);
        await nothingLeft(operator);
    });
}

async function behindJumpHost(operator: Operator, work): Promise<void> {
    const { lab } = operator;
    await succeeds(lab.lab("power", "bastion", "on"));
    const plain = readFileSync(operator.environment["QUORATE_SSH_CONFIG"]!, "utf8");
    writeFileSync(operator.file("jump_config"), `Host * !bastion\n    ProxyJump bastion\n${plain}`);
    const rules = [
        `add table ${TABLE}`,
        `add chain ${TABLE} out { type filter hook output priority 0; }`,
        `add rule ${TABLE} out ip daddr ${findHost("bastion").address} tcp dport 22 accept`,
        `add rule ${TABLE} out meta skgid ${GROUP} ip daddr ${labNetwork.cidr} drop`,
    ];
    await succeeds(lab.inNamespace(["nft", rules.join("; ")]));
    try {
        const restricted = `QUORATE_SSH_CONFIG=$PWD/jump_config setpriv --regid ${GROUP} --keep-groups`;
        await work((words) => succeeds(operator.shell(`${restricted} node_modules/.bin/quorate ${words}`)));
    } finally {
        await succeeds(lab.inNamespace(["nft", `delete table ${TABLE}`]));
    }
}

async function succeeds(command) {
    const result = await command;
    assert.equal(result.status, 0, result.stderr + result.stdout);
    return result;
}
