import { createHash } from "node:crypto";
import { hasOwnCni } from "../../model/cluster/network";
import { type OptionalAddon, optionalAddons } from "../../model/cluster/security";
import type { ClusterConfig } from "../../model/clusterConfig";
import { addonImages } from "../artifacts/catalogue";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { type HostScript, loadScript } from "../hostScript";
import { RETRY } from "../maintenanceScript";
import { ASK_NETWORK_FUNCTION, networkSettings } from "../proofs/networkScript";
import { declaredRelease, releaseLines } from "../release/declaredRelease";
import { yamlDocuments } from "../yaml";
import { ADDON_LABEL } from "./addonObjects";
import { corednsObjects, dnsAddress } from "./coredns";
import { corefile, loadedHash } from "./corefile";
import { flannelObjects } from "./flannel";
import { kubeProxySettings } from "./kubeProxy";
import { metricsServerObjects } from "./metricsServer";
import { networkPolicyObjects } from "./networkPolicies";

const OBJECTS: Readonly<Record<OptionalAddon["name"], (config: ClusterConfig, image: string) => readonly object[]>> = {
    "metrics-server": metricsServerObjects,
    "kube-network-policies": (_, image) => networkPolicyObjects(image),
};

const SCRIPTS = [
    "../release/rolloutCanary.sh",
    "applyObjects.sh",
    "addonChanges.sh",
    "deleteAddon.sh",
    "addons.sh",
    "kubeProxy.sh",
];

function objectNames(config: ClusterConfig, addon: OptionalAddon["name"]): string[] {
    const objects = OBJECTS[addon](config, "") as readonly { kind: string; metadata: { name: string } }[];
    return objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
}

/** The step that applies flannel, CoreDNS, kube-proxy's settings and the enabled optional add-ons through the API, and deletes the disabled ones. */
export function renderAddons(config: ClusterConfig): HostScript {
    const manifest = `${SETTINGS_DIRECTORY}/addons.yaml`;
    const objects = [...(hasOwnCni(config) ? [] : flannelObjects(config)), ...corednsObjects(config)];
    const addons = optionalAddons(config);
    const enabled = addons.filter(({ isEnabled }) => isEnabled);
    const imageOf = (name: string) =>
        addonImages(config.versions).find((image) => image.name === name)?.reference ?? "";
    return {
        step: "addons",
        hasBaseline: true,
        settings: {
            manifest,
            // Reruns the step when the release changes, because reverting a staged release can activate other images.
            release: releaseLines(declaredRelease(config)),
            enabled: enabled.map(({ name, key }) => `${name} ${key} ${imageOf(name)}`),
            disabled: addons.flatMap(({ name, isEnabled }) =>
                isEnabled ? [] : [[name, ...objectNames(config, name)].join(" ")],
            ),
            addon_label: ADDON_LABEL,
            pod_network: !hasOwnCni(config),
            ...networkSettings(dnsAddress(config), config.network.domain),
            ...kubeProxySettings(config),
            corefile_sha256: createHash("sha256").update(corefile(config)).digest("hex"),
            corefile_loaded: loadedHash(corefile(config)),
            // Reruns the step when the operator enables an add-on explicitly, as this step's warning advises.
            required: enabled.flatMap(({ name, isExplicit }) => (isExplicit ? [name] : [])),
        },
        prelude: loadScript(__dirname, "keepApplied.sh"),
        files: [
            { path: manifest, mode: "0600", content: yamlDocuments(objects), isVersioned: true },
            ...enabled.map(({ name }) => ({
                path: `${SETTINGS_DIRECTORY}/addons-${name}.yaml`,
                mode: "0600",
                content: yamlDocuments(OBJECTS[name](config, imageOf(name))),
            })),
        ],
        body: [RETRY, ASK_NETWORK_FUNCTION, ...SCRIPTS.map((name) => loadScript(__dirname, name))].join(""),
    };
}
