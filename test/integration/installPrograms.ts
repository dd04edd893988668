import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { debianEtcdTools } from "../contract/steps/etcdTools";
import { sshdRoot } from "../contract/steps/openSshServer";
import { ensureS3Server } from "../contract/steps/s3Server";
import { snapshotTools } from "../contract/steps/snapshotHost";
import { missingForLab } from "../runner/steps";

/** Downloads or builds every program that an integration test needs. Without Linux and root, those tests skip themselves. */
async function main(): Promise<void> {
    if (missingForLab() !== undefined) return;
    await snapshotTools();
    await debianEtcdTools();
    await sshdRoot();
    await ensurePrograms(["runc"], new Progress());
    for (const artifact of clusterArtifacts.filter(({ name }) =>
        ["containerd", "kubernetes", "skipper"].includes(name),
    )) {
        await ensureArtifact(artifact, new Progress());
    }
    await ensureS3Server();
}

void main();
