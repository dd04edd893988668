import { certificatesIn } from "../../model/caCertificates";
import {
    DOCKER_HUB,
    isSameRegistry,
    parseMirror,
    type RegistryConfig,
    type RegistryPasswords,
} from "../../model/cluster/registries";
import type { ClusterConfig } from "../../model/clusterConfig";
import { images } from "../artifacts/catalogue";
import { type HostScript, loadScript } from "../hostScript";

type Settings = Pick<ClusterConfig, "artifacts" | "registries" | "versions">;

/** containerd reads it at every pull, so a change needs no restart. */
const HOSTS_DIRECTORY = "/etc/containerd/certs.d";

/** The first line of every `hosts.toml` that is quorate's. Those of the operator stay. */
const MARKER = "# Written by quorate from `registries`.";

/** The function `remove_registries`, with the settings that it needs. */
export const REMOVE_REGISTRIES = {
    settings: { hosts_directory: HOSTS_DIRECTORY, marker: MARKER },
    body: loadScript(__dirname, "removeRegistries.sh"),
};

/** `registries`, with `artifacts.imageRegistry` as the first mirror of the registries that quorate's own images come from. */
export function effectiveRegistries({
    artifacts,
    registries: written = [],
    versions,
}: Settings): readonly RegistryConfig[] {
    if (artifacts.source !== "mirror") return withEntryFor(DOCKER_HUB, written);
    const [mirror = "", ...prefix] = artifacts.imageRegistry.split("/");
    const api = [`https://${mirror}/v2`, ...prefix].join("/");
    const registries = withEntryFor(mirror, withEntryFor(DOCKER_HUB, written));
    const upstream = new Set(images(versions, "control-plane").map(({ reference }) => reference.replace(/\/.*/, "")));
    const mirrored = [...upstream].map((host) => {
        const entry = registries.find((registry) => registry.host === host);
        return { ...entry, host, mirrors: [api, ...(entry?.mirrors ?? [])] };
    });
    return [...mirrored, ...registries.filter(({ host }) => !upstream.has(host))];
}

/** containerd looks a registry up by its exact name, so an entry with another spelling of `host` is repeated under that name. */
function withEntryFor(host: string, registries: readonly RegistryConfig[]): readonly RegistryConfig[] {
    const other = registries.find((entry) => isSameRegistry(entry.host, host));
    if (other === undefined || registries.some((entry) => entry.host === host)) return registries;
    return [...registries, { host, mirrors: other.mirrors }];
}

/** The step that tells a node's containerd about registries. It reads {@link registryFiles} from its standard input. */
export function renderRegistries({ registries = [] }: Settings): HostScript {
    return {
        step: "registries",
        // A mirror's images are pinned, so containerd need not know it before its next start.
        settings: { ...REMOVE_REGISTRIES.settings, may_restart: registries.length > 0 },
        body: `${REMOVE_REGISTRIES.body}\n${loadScript(__dirname, "registries.sh")}`,
    };
}

/** A line for each file: its path below {@link HOSTS_DIRECTORY} and its content in Base64. Contains the passwords. */
export function registryFiles(config: Settings, passwords: RegistryPasswords): string {
    const registries = effectiveRegistries(config);
    const files = [
        // First, so that no `hosts.toml` names a file that is missing.
        ...registries.flatMap(({ host, ca }) => (ca ? [[caFile(host), certificatesIn(ca).join("")] as const] : [])),
        ...registries.map((entry) => [`${entry.host}/hosts.toml`, hostsFile(entry, registries, passwords)] as const),
    ];
    return files.map(([path, content]) => `${path} ${Buffer.from(content).toString("base64")}\n`).join("");
}

function caFile(host: string): string {
    return `${host}/quorate-ca.pem`;
}

/** Each endpoint has its own header, so that a password reaches only the host that it is for. */
function hostsFile(
    { host, mirrors }: RegistryConfig,
    registries: readonly RegistryConfig[],
    passwords: RegistryPasswords,
): string {
    const access = (name: string, isTls = true): string[] => {
        const entries = [
            ...registries.filter((entry) => entry.host === name),
            ...registries.filter((entry) => isTls && isSameRegistry(entry.host, name)),
        ];
        const trusted = entries.find(({ ca }) => ca !== undefined);
        const login = entries.find(({ username }) => username !== undefined);
        const basic = login && Buffer.from(`${login.username}:${passwords[login.host]}`).toString("base64");
        return [
            ...(trusted === undefined ? [] : [`ca = "${HOSTS_DIRECTORY}/${caFile(trusted.host)}"`]),
            ...(basic === undefined ? [] : [`header = { Authorization = "Basic ${basic}" }`]),
        ];
    };
    // A table that is defined twice would make containerd ignore the whole file.
    const endpoints = new Map(mirrors.map(parseMirror).map(({ api, host: name }) => [api, name]));
    const tables = [...endpoints].flatMap(([api, name]) => [
        ...["", `[host."${api}"]`, 'capabilities = ["pull", "resolve"]', "override_path = true"],
        ...access(name, api.startsWith("https:")),
    ]);
    const server = `server = "https://${host === DOCKER_HUB ? "registry-1.docker.io" : host}"`;
    return [MARKER, server, ...access(host), ...tables, ""].join("\n");
}
