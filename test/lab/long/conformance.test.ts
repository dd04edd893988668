import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { labNetwork } from "../../../lab/topology";
import { succeeds } from "../cluster/hardened";
import { orSkip, suiteCluster, untilPrinted } from "../clusterLab";
import { type TestImage, ensureImage, isUsed } from "../conformance/images";
import { type Locate, ensureSoftware } from "../conformance/software";
import { runSuite, suiteImages } from "../conformance/suite";
import { applied } from "../preparedCluster";

const UPSTREAM = "registry.k8s.io";
const MIRROR = `${labNetwork.gateway}:5000`;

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
    let registry: ChildProcess | undefined;

    before(async function () {
        await orSkip(this);
        const progress = new Progress();
        await ensurePrograms(["docker-registry", "skopeo"], progress);
        locate = await ensureSoftware(progress);
        const references = (await suiteImages(locate)).filter(
            (image) => image.startsWith(`${UPSTREAM}/`) && isUsed(image),
        );
        for (const reference of references) images.push(await ensureImage(reference, locate, progress));
        console.log(
            `      ${images.filter(({ isUpstream }) => isUpstream).length} of ${images.length} images are upstream's`,
        );
    });
    after(() => registry?.kill());
    const lab = suiteCluster();

    // The lab's hosts have no route to a registry, and some tests always pull their image.
    before(async () => {
        const config = path.join(lab.state, "registry.json");
        const storage = { filesystem: { rootdirectory: path.join(lab.state, "registry") } };
        writeFileSync(config, JSON.stringify({ version: "0.1", storage, http: { addr: MIRROR } }));
        registry = lab.startProgram("docker-registry", "serve", config);
        for (const stream of [registry.stdout!, registry.stderr!]) stream.resume();
        await untilPrinted("the registry", 60_000, () => lab.program("curl", "-s", `http://${MIRROR}/v2/`), /\{\}/);
        for (const { reference, archive } of images) {
            const target = `docker://${reference.replace(UPSTREAM, MIRROR)}`;
            await succeeds(
                lab.program("skopeo", "copy", "--dest-tls-verify=false", `docker-archive:${archive}`, target),
            );
        }
        lab.configure((cluster) => ({ ...cluster, registries: [{ host: UPSTREAM, mirrors: [`http://${MIRROR}`] }] }));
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
