import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../../lab/artifacts/catalogue";
import { Progress } from "../../../lab/progress";
import { importCases } from "../../contract/maintenance/importCases";
import { KubeApiServer } from "../../contract/maintenance/kubeApiServer";
import {
    assertImportMatchesExport,
    assertExportsDeclaredObjects,
    type RoundTrip,
} from "../../contract/maintenance/roundTrip";

/** Uses real API servers on loopback, and no hosts. Their binaries take long to build if the lab's cache is empty. */
describe("objects of a real cluster", function () {
    this.timeout(60 * 60_000);
    const servers: KubeApiServer[] = [];
    let trip: RoundTrip;
    let kubectlPath: string;

    before(async () => {
        const [etcd, apiServer] = await Promise.all([program("etcd", "etcd"), program("kubernetes", "kube-apiserver")]);
        kubectlPath = await program("kubernetes", "kubectl");
        for (let count = 0; count < 2; count++) servers.push(await KubeApiServer.start({ etcd, apiServer }));
        const [from, to] = servers;
        trip = { from: from!, to: to!, folder: mkdtempSync(path.join(tmpdir(), "quorate-trip-")) };
    });
    after(async () => {
        await Promise.all(servers.map((server) => server.stop()));
        if (trip !== undefined) rmSync(trip.folder, { recursive: true });
    });

    it("are exported without the objects that the cluster generates", () => assertExportsDeclaredObjects(trip));
    it("are the same in an empty cluster, where a second import changes nothing", () =>
        assertImportMatchesExport(trip));

    describe("in unusual cases", () => importCases(() => ({ ...trip, kubectlPath })));
});

async function program(artifact: string, name: string): Promise<string> {
    const found = clusterArtifacts.find((one) => one.name === artifact);
    if (found === undefined) throw new Error(`the lab has no ${artifact}`);
    return path.join(await ensureArtifact(found, new Progress()), name);
}
