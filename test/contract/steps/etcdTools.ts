import path from "node:path";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../../lab/artifacts/catalogue";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";

/** The paths of etcd's binaries, by name. */
export async function etcdTools(): Promise<ReadonlyMap<string, string>> {
    const found = new Map<string, string>();
    for (const artifact of clusterArtifacts.filter(({ name }) => name.startsWith("etcd"))) {
        found.set(artifact.name, path.join(await ensureArtifact(artifact, new Progress()), artifact.name));
    }
    return found;
}

/** The binaries of etcd 3.5, from Debian's packages. */
export async function debianEtcdTools(): Promise<ReadonlyMap<string, string>> {
    await ensurePrograms(["mmdebstrap", "unshare"], new Progress());
    const root = await ensureDebianFiles("etcd-debian", ["etcd-server", "etcd-client"], new Progress());
    return new Map(["etcd", "etcdctl", "etcdutl"].map((name) => [name, path.join(root, "usr/bin", name)]));
}
