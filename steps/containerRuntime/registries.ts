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

/** The first line of every `hosts.toml` that quorate manages. Files without it belong to the operator, and are kept. */
const MARKER = "# Written by quorate from `registries`.";

/** The function `remove_registries`, with the settings that it needs. */
export const REMOVE_REGISTRIES = {
    settings: { hosts_directory: HOSTS_DIRECTORY, marker: MARKER, kubelet_logins: "/var/lib/kubelet/config.json" },
    body: loadScript(__dirname, "removeRegistries.sh"),
};

/** Whether `effectiveRegistries` has any. */
export function hasRegistries({ artifacts, registries = [] }: Settings): boolean {
    return artifacts.source === "mirror" || registries.length > 0;
}

/** `registries`, with `artifacts.imageRegistry` as the first mirror of the registries that quorate's own images come from. */
function effectiveRegistries({ artifacts, registries: written = [], versions }: Settings): readonly RegistryConfig[] {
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

/**
 * The step that configures registries for a node's containerd. It reads {@link registryFiles} from its standard input.
 */
export function renderRegistries({ registries = [] }: Settings): HostScript {
    return {
        step: "registries",
        settings: { ...REMOVE_REGISTRIES.settings, is_configured: registries.length > 0 },
        body: `${REMOVE_REGISTRIES.body}\n${loadScript(__dirname, "registries.sh")}`,
    };
}

/** A line for each file: its path below {@link HOSTS_DIRECTORY}, or `kubelet`, and its content in Base64. Contains the passwords. */
export function registryFiles(config: Settings, passwords: RegistryPasswords): string {
    const registries = effectiveRegistries(config);
    const logins = challengeLogins(registries, passwords);
    const auths = Object.fromEntries(logins.map(([host, login]) => [host, { auth: base64(login) }]));
    const files = [
        ...(logins.length > 0 ? [["kubelet", JSON.stringify({ comment: MARKER, auths })] as const] : []),
        // ctr reads one line from a terminal.
        ...logins.flatMap(([host, login]) =>
            /^[ -~]{1,4000}$/.test(login) ? [[`${host}/quorate-login`, `${login}\n`] as const] : [],
        ),
        // The CA files come first, so that no `hosts.toml` names a missing file.
        ...registries.flatMap(({ host, ca }) => (ca ? [[caFile(host), certificatesIn(ca).join("")] as const] : [])),
        ...registries.map((entry) => [`${entry.host}/hosts.toml`, hostsFile(entry, registries, passwords)] as const),
    ];
    return files.map(([path, content]) => `${path} ${base64(content)}\n`).join("");
}

function base64(text: string): string {
    return Buffer.from(text).toString("base64");
}

/**
 * `USER:PASSWORD` by registry, with which kubelet and ctr answer a challenge. Both would answer any mirror of the registry, too, so a
 * registry with a mirror on another host is left out.
 */
function challengeLogins(
    registries: readonly RegistryConfig[],
    passwords: RegistryPasswords,
): (readonly [string, string])[] {
    return registries.flatMap(({ host }) => {
        const entries = entriesFor(host, registries);
        const login = entries.find(({ username }) => username !== undefined);
        const isOwn = (url: string) => url.startsWith("https:") && isSameRegistry(parseMirror(url).host, host);
        if (login === undefined || !entries.every(({ mirrors }) => mirrors.every(isOwn))) return [];
        return [[host, `${login.username}:${passwords[login.host]}`] as const];
    });
}

/** The entry with exactly this host comes first. Other spellings count only over HTTPS. */
function entriesFor(host: string, registries: readonly RegistryConfig[], isTls = true): readonly RegistryConfig[] {
    return [
        ...registries.filter((entry) => entry.host === host),
        ...registries.filter((entry) => isTls && isSameRegistry(entry.host, host)),
    ];
}

function caFile(host: string): string {
    return `${host}/quorate-ca.pem`;
}

/**
 * A registry with credentials is first tried without them, because some reject a header that they have not asked for. The header
 * remains for pulls that cannot answer its challenge: see {@link challengeLogins}; kubelet also caches its file for 5 minutes. Each
 * endpoint has its own header, so that a password reaches only the host that it is for.
 */
function hostsFile(
    { host, mirrors }: RegistryConfig,
    registries: readonly RegistryConfig[],
    passwords: RegistryPasswords,
): string {
    const trust = (name: string, isTls = true): string[] => {
        const entry = entriesFor(name, registries, isTls).find(({ ca }) => ca !== undefined);
        return entry === undefined ? [] : [`ca = "${HOSTS_DIRECTORY}/${caFile(entry.host)}"`];
    };
    const header = (name: string, isTls = true): string[] => {
        const login = entriesFor(name, registries, isTls).find(({ username }) => username !== undefined);
        if (login === undefined) return [];
        return [`header = { Authorization = "Basic ${base64(`${login.username}:${passwords[login.host]}`)}" }`];
    };
    const server = `https://${host === DOCKER_HUB ? "registry-1.docker.io" : host}`;
    // A table that is defined twice would make containerd ignore the whole file.
    const endpoints = new Map(
        mirrors.map(parseMirror).map(({ api, host: name }) => {
            const isTls = api.startsWith("https:");
            return [api, [...trust(name, isTls), ...header(name, isTls)]];
        }),
    );
    if (header(host).length > 0) endpoints.set(`${server}/v2`, trust(host));
    const tables = [...endpoints].flatMap(([api, access]) => [
        ...["", `[host."${api}"]`, 'capabilities = ["pull", "resolve"]', "override_path = true"],
        ...access,
    ]);
    return [MARKER, `server = "${server}"`, ...trust(host), ...header(host), ...tables, ""].join("\n");
}
