import path from "node:path";
import { imageLayers } from "../../lab/artifacts/bundle";
import { ensureDebianFiles } from "../../lab/artifacts/debian";
import { ensureImageArchive } from "../../lab/artifacts/imageArchive";
import type { ImageRecipe } from "../../lab/artifacts/imageCatalogue";
import { Progress } from "../../lab/progress";

/** Debian's Prometheus. It needs the C library, which is in the packet-filter layer. */
export const prometheusImage: ImageRecipe = {
    name: "prometheus",
    reference: "lab.test/prometheus:debian",
    programs: { "/prometheus": "usr/bin/prometheus" },
    networkTools: true,
    entrypoint: ["/prometheus"],
};

/** The archive of {@link prometheusImage}. Downloads the package if the cache lacks it. */
export async function ensurePrometheusImage(): Promise<string> {
    const progress = new Progress();
    const files = await ensureDebianFiles("prometheus", ["prometheus"], progress);
    const layers = await imageLayers(prometheusImage, (program) => path.join(files, program), progress);
    return ensureImageArchive(prometheusImage, layers);
}
