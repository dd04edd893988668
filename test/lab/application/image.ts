import { readFile, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensureImageArchive } from "../../../lab/artifacts/imageArchive";
import { ensureLayer, ensureSkeletonLayer } from "../../../lab/artifacts/imageLayers";
import { run } from "../../../lab/process";
import { Progress } from "../../../lab/progress";

/** The directory of the worked example. */
export const EXAMPLE = path.resolve(__dirname, "../../../examples/application");

/** One image for all parts of the example: what its Dockerfile installs, and Debian's Redis. */
export const EXAMPLE_IMAGE = {
    name: "example-application",
    reference: "lab.test/example-application:1",
    programs: {},
    entrypoint: ["python3", "/app.py"],
};

/** Otherwise every container would compile what it imports. A layer keeps no modification times to validate by. */
const COMPILE = ["python3", "-m", "compileall", "-fq", "--invalidation-mode=unchecked-hash", "/usr/lib"];

/** The archive of {@link EXAMPLE_IMAGE}. */
export async function ensureExampleImage(): Promise<string> {
    const packages = await ensureDebianFiles("redis", ["redis-server", "python3-redis"], new Progress());
    const source = await readFile(path.join(EXAMPLE, "app.py"), "utf8");
    return ensureImageArchive(EXAMPLE_IMAGE, [
        await ensureSkeletonLayer(),
        await ensureLayer("redis", [packages, COMPILE], async (stage) => {
            await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
            for (const link of ["lib", "lib64"]) await symlink(`usr/${link}`, path.join(stage, link));
            await run("chroot", [stage, ...COMPILE]);
        }),
        await ensureLayer("example-application", [source], (stage) => writeFile(path.join(stage, "app.py"), source)),
    ]);
}
