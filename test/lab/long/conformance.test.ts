import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Locate } from "../../../lab/artifacts/artifact";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { orSkip, suiteCluster } from "../clusterLab";
import { type TestImage, ensureImage, isUsed } from "../conformance/images";
import { ensureSoftware } from "../conformance/software";
import { runSuite, suiteImages } from "../conformance/suite";
import { LabRegistry, REGISTRY, REGISTRY_PROGRAMS } from "../labRegistry";
import { applied } from "../preparedCluster";

const UPSTREAM = "registry.k8s.io";

/** The Aggregator test's API server fails its readiness probe when other tests take the CPU. */
const SERIAL = String.raw`\[Serial\]|\[Disruptive\]|\] Aggregator `;

/** Kubernetes 1.36 has 446 conformance tests. */
const GROUPS = [
    { title: "parallel", options: ["--procs=8", `--skip=${SERIAL}`], count: 416 },
    { title: "serial", options: [`--focus=${SERIAL}`], count: 30 },
];

describe("Kubernetes' conformance suite", function () {
    this.timeout(130 * 60_000);
    const images: TestImage[] = [];
    let locate: Locate;

    before(async function () {
        await orSkip(this);
        const progress = new Progress();
        await ensurePrograms(REGISTRY_PROGRAMS, progress);
        locate = await ensureSoftware(progress);
        const references = (await suiteImages(locate)).filter(
            (image) => image.startsWith(`${UPSTREAM}/`) && isUsed(image),
        );
        for (const reference of references) images.push(await ensureImage(reference, locate, progress));
        console.log(
            `      ${images.filter(({ isUpstream }) => isUpstream).length} of ${images.length} images are upstream's`,
        );
    });
    after(() => registry.stop());
    const lab = suiteCluster();
    const registry = new LabRegistry(lab, "http");

    // The lab's hosts have no route to a registry, and some tests always pull their image.
    before(async () => {
        await registry.start();
        for (const { reference, archive } of images)
            await registry.push(`docker-archive:${archive}`, reference.slice(UPSTREAM.length + 1));
        lab.configure((cluster) => ({ ...cluster, registries: [{ host: UPSTREAM, mirrors: [`http://${REGISTRY}`] }] }));
        await applied(lab);
    });

    for (const { title, options, count } of GROUPS) {
        it(`passes all ${count} ${title} tests`, async () => {
            const directory = mkdtempSync(path.join(os.tmpdir(), "quorate-conformance-"));
            const { passed, problems } = await runSuite(lab, locate, options, directory);
            assert.deepEqual(problems, [], `${passed.length} passed; see ${directory}\n${problems.join("\n")}`);
            assert.equal(passed.length, count);
            rmSync(directory, { recursive: true });
        });
    }
});
