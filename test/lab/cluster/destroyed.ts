import assert from "node:assert/strict";
import { type ClusterLab, pulumiWords } from "../clusterLab";
import { assertClean } from "./changed";

/** Runs `pulumi destroy`, which must be refused, and then the command that it advises. Returns that one's output. */
export async function destroyWithLostHosts(lab: ClusterLab): Promise<string> {
    const words = pulumiWords(lab.stack, ["destroy", "--yes", "--skip-preview"]);
    const refused = await lab.program(...words);
    const [variable] = /QUORATE_LOST_HOSTS=[\w,-]+/.exec(refused.stderr + refused.stdout) ?? [];
    assert.ok(refused.status !== 0 && variable, refused.stderr + refused.stdout);
    const { status, stdout, stderr } = await lab.program(variable, ...words);
    assert.equal(status, 0, stderr + stdout);
    return stderr + stdout;
}

/** Test cases for `pulumi destroy` on a cluster with the default hosts. */
export function destroyCases(lab: ClusterLab): void {
    it("leaves clean hosts, once a lost host is given up", async () => {
        assert.equal((await lab.lab("power", "w1", "off")).status, 0);
        assert.match(await destroyWithLostHosts(lab), /w1: .*given up/);
        for (const host of ["lb1", "lb2", "cp1", "cp2", "cp3", "w2", "w3"]) await assertClean(lab, host);
    });
}
