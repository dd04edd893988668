import assert from "node:assert/strict";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { kubectlOk } from "./pods";
import { TYPESCRIPT } from "../../runner/typescript";

const WRITER = ["node", ...TYPESCRIPT, path.join(__dirname, "../apiWriter.ts")];

export function leadershipTransferCases(lab: ClusterLab): void {
    it("loses no write while etcd's leadership moves between the control planes", async () => {
        await kubectlOk(lab, "create", "namespace", "written");
        const flagFile = path.join(lab.state, "written");
        writeFileSync(flagFile, "");
        const writing = lab.inNamespace([...WRITER, lab.kubeconfig, "written", flagFile]);
        try {
            await until({
                what: "the writers to start",
                deadlineMs: 120_000,
                observe: () => existsSync(`${flagFile}.begun`),
                satisfied: (begun) => begun,
                describe: () => "they have not",
            });
            for (const host of ["cp1", "cp2", "cp3"]) {
                const { status, stderr } = await lab.quorate("etcd", "move-leader", host, "--yes");
                assert.equal(status, 0, stderr);
            }
            rmSync(flagFile);
            const { stdout } = await writing;
            console.log(`      writes by answer: ${stdout}`);
            assert.match(stdout, /^\{"200":\d{3,}\}$/);
        } finally {
            rmSync(flagFile, { force: true });
            process.stderr.write((await writing).stderr);
            await kubectlOk(lab, "delete", "namespace", "written", "--wait=false");
        }
    });
}
