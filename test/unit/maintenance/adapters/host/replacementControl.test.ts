import assert from "node:assert/strict";
import { openReplacement } from "../../../../../maintenance/adapters/host/replacementControl";
import type { Remote } from "../../../../../maintenance/adapters/ssh/remote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";

const MEBI = 2 ** 20;

describe("the disk of a member that has lost its data", () => {
    const host = bashHost();
    const status = JSON.stringify([{ Status: { header: { member_id: 1 }, version: "3.6.10", dbSize: 500 * MEBI } }]);
    const remote: Remote = {
        exec({ name }, command) {
            if (name !== "cp2") return Promise.resolve({ code: 0, stdout: status, stderr: "" });
            const { code, ...output } = host().run(command);
            return Promise.resolve({ code: code ?? 255, ...output });
        },
        close: () => undefined,
    };
    const check = (freeMebi: number) => {
        host().fake("df", `[ -d "\${!#}" ] && echo ${freeMebi * MEBI} ${1000 * MEBI}`);
        return openReplacement(remote, sampleInventory()).checkDiskSpace("cp2");
    };

    for (const left of ["/var/lib/etcd/.kept", "/var/lib/other"])
        it(`must have space for the other members' database, with only ${left} left`, async () => {
            host().fake("etcdctl", "exit 1");
            host().write(left, "");
            await assert.rejects(check(600), /600 MiB free; a new member needs 500 MiB/);
            await check(700);
        });
});
