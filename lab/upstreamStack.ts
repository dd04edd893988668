import { stringify } from "yaml";
import { releaseConfig } from "./cluster/stackConfig";

/** A stack file from which `quorate bundle create` downloads the lab's versions as their projects publish them. */
export function upstreamStack(): string {
    const { versions, artifacts } = releaseConfig("current", "");
    const images = artifacts?.source === "bundle" ? artifacts.images : [];
    return stringify({ config: { "quorate:cluster": { versions, artifacts: { images } } } });
}

if (require.main === module) process.stdout.write(upstreamStack());
