import type { ClusterConfig } from "../../model/clusterConfig";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentArgs";
import { type HostScript, loadScript } from "../hostScript";
import { declaredRelease, releaseLines } from "../release/declaredRelease";
import { yamlDocuments } from "../yaml";
import { corednsObjects } from "./coredns";
import { flannelObjects } from "./flannel";

/** The step that applies flannel and CoreDNS through the API. */
export function renderAddons(config: ClusterConfig): HostScript {
    const manifest = `${SETTINGS_DIRECTORY}/addons.yaml`;
    const objects = [...(config.network.mode === "none" ? [] : flannelObjects(config)), ...corednsObjects(config)];
    return {
        step: "addons",
        // Reruns the step when a revert of the staged keys activates the images that were staged with them.
        settings: { manifest, release: releaseLines(declaredRelease(config)) },
        files: [{ path: manifest, mode: "0600", content: yamlDocuments(objects), isVersioned: true }],
        body: loadScript(__dirname, "addons.sh"),
    };
}
