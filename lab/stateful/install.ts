import { readFile } from "node:fs/promises";
import { parseAllDocuments } from "yaml";
import { isApplied, recordApplied } from "../cluster/applied";
import { applyObjects } from "../cluster/kubectl";
import { importImage } from "../hosts/upload";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { type LabHost, findHost } from "../topology";
import { awaitDatabase } from "./database";
import { statefulObjects } from "./objects";
import type { StatefulSoftware } from "./software";

/** The fields of the operators' manifests that the lab changes. */
interface Manifest {
    kind: string;
    metadata: { name: string; labels?: Record<string, string> };
    spec?: { template?: { spec: { tolerations?: object[]; containers: Container[] } } };
}

interface Container {
    imagePullPolicy?: string;
    resources?: { limits?: object; requests?: object };
}

/** Installs the operators and workloads of the profile `stateful`, and waits for a healthy database. Idempotent. */
export async function installStateful(
    { imageArchives, manifests }: StatefulSoftware,
    hosts: readonly string[],
    progress: Progress,
): Promise<void> {
    const operators = (await Promise.all(manifests.map(readManifest))).flat();
    const hash = recipeHash(imageArchives, operators, statefulObjects());
    if (!(await isApplied("stateful", hash))) {
        const workers = hosts.map(findHost).filter(({ role }) => role === "worker");
        await progress.during("images of the stateful workloads", () =>
            Promise.all(workers.map((host) => importImages(host, imageArchives))),
        );
        await progress.during("local-path, MetalLB and CloudNativePG", async () => {
            await applyObjects(operators);
            await applyObjects(statefulObjects());
        });
        await recordApplied("stateful", hash);
    }
    await progress.during("PostgreSQL", awaitDatabase);
}

async function readManifest(file: string): Promise<Manifest[]> {
    const documents = parseAllDocuments(await readFile(file, "utf8"));
    const objects = documents.flatMap((document) => (document.toJS() as Manifest | null) ?? []);
    objects.forEach(adaptToLab);
    return objects;
}

function adaptToLab({ kind, metadata, spec }: Manifest): void {
    // local-path's helper pod mounts a hostPath volume, which the baseline Pod Security Standard forbids.
    if (kind === "Namespace" && metadata.name === "local-path-storage") {
        metadata.labels = { ...metadata.labels, "pod-security.kubernetes.io/enforce": "privileged" };
    }
    const pod = spec?.template?.spec;
    // Only workers have the images. MetalLB would not announce from a control plane anyway.
    delete pod?.tolerations;
    for (const container of pod?.containers ?? []) {
        container.imagePullPolicy = "IfNotPresent";
        // Every drain may restart an operator, which is slow on a tenth of a shared core.
        delete container.resources?.limits;
        // `quorate doctor` advises a CPU request for MetalLB's speaker.
        if (metadata.name === "speaker") container.resources = { requests: { cpu: "100m" } };
    }
}

async function importImages(host: LabHost, archives: readonly string[]): Promise<void> {
    for (const archive of archives) await importImage(host, archive);
}
