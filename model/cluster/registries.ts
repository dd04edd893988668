import { z } from "zod";
import { caSchema } from "../caCertificates";
import { ConfigError, type ConfigProblem, problem, problemIf } from "../configError";
import { urlLike } from "../fields";
import { registryHostSchema } from "../image";
import { parseConfig } from "../parseConfig";
import { repeated } from "../repeated";

/** The stack's secret with the registries' passwords. */
export const REGISTRY_PASSWORDS = "quorate:registryPasswords";

const mirrorSchema = urlLike(/^https?:\/\/[A-Za-z0-9.:-]+(\/[a-z0-9._/-]*)?$/, ({ input }) =>
    // Without the value: it may hold a password.
    String(input).includes("@")
        ? "contains a user or password; add the mirror's host to `registries`, with a `username`"
        : "is not a mirror URL; write for example https://cache.example.org or https://harbor.example.org/dockerhub",
);

const registrySchema = z.strictObject({
    host: registryHostSchema.meta({
        description: "The registry as image references name it, such as `docker.io` or `registry.example.org:5000`.",
        later: "yes",
    }),
    mirrors: z
        .array(mirrorSchema)
        .default([])
        .meta({
            description:
                "URLs that are tried in order, before the registry itself. A path is put before each repository, " +
                "unless it ends in `/v2`, which makes it the root of the API. " +
                "A mirror's CA and credentials are those of the entry with its host.",
            later: "yes",
        }),
    ca: caSchema.optional().meta({
        description: "PEM certificates of the private CA that signed the registry's certificate.",
        later: "yes",
    }),
    username: z
        .string()
        .regex(/^[!-9;-~]+$/, { error: "is not a user name; use ASCII characters other than space and colon" })
        .optional()
        .meta({ description: `User for every pull. The password is in \`${REGISTRY_PASSWORDS}\`.`, later: "yes" }),
});

export const registriesSchema = z.array(registrySchema);

interface RegistriesConfig {
    readonly registries?: z.output<typeof registriesSchema> | undefined;
}

/** One entry of `registries`. */
export type RegistryConfig = z.output<typeof registrySchema>;

/** By the registry's host. */
export type RegistryPasswords = Readonly<Record<string, string>>;

/** The name by which containerd pulls images of Docker Hub. */
export const DOCKER_HUB = "docker.io";
/** containerd replaces it by {@link DOCKER_HUB} in image references (distribution/reference). */
const LEGACY_HUB = "index.docker.io";

/** Whether two hosts are the same registry, over HTTPS. */
export function isSameRegistry(one: string, other: string): boolean {
    const canonical = (host: string): string => {
        const name = host.toLowerCase().replace(/:443$/, "");
        return name === LEGACY_HUB ? DOCKER_HUB : name;
    };
    return canonical(one) === canonical(other);
}

/** The host of a mirror as it is written, and the one spelling of its API's URL. */
export function parseMirror(url: string): { readonly host: string; readonly api: string } {
    const [, origin = "", host = "", path = ""] = /^(\w+:\/\/([^/]+))(.*?)\/*$/.exec(url) ?? [];
    const isApi = path.startsWith("/v2/") || path.endsWith("/v2");
    return { host, api: `${origin}${isApi ? "" : "/v2"}${path}` };
}

/** Entries under another name of Docker Hub, which do not apply, or not completely, to its images. */
export function registryWarnings({ registries = [] }: RegistriesConfig): ConfigProblem[] {
    const hasHub = registries.some(({ host }) => host === DOCKER_HUB);
    return registries.flatMap(({ host }, index) => {
        const path = `registries[${index}].host`;
        if (hasHub && host === LEGACY_HUB)
            return [problem(path, `is the same registry as ${DOCKER_HUB}; merge the two`)];
        if (!/^(registry(-1)?\.docker\.io|(registry\.)?hub\.docker\.com)$/.test(host)) return [];
        const message = `applies only to images that name ${host}; for all images of Docker Hub, write ${DOCKER_HUB}`;
        return [problem(path, message)];
    });
}

/** Reports duplicate registries, and mirrors that would receive a password over plain HTTP. */
export function registryProblems({ registries = [] }: RegistriesConfig): ConfigProblem[] {
    const hasPassword = (url: string): boolean =>
        registries.some(({ host, username }) => username !== undefined && host === parseMirror(url).host);
    const inClear = registries.flatMap(({ mirrors }, entry) =>
        mirrors.flatMap((url, index) =>
            problemIf(
                url.startsWith("http:") && hasPassword(url),
                `registries[${entry}].mirrors[${index}]`,
                `${url} would get its password unencrypted; use https`,
            ),
        ),
    );
    return [...repeated("registries", registries, "host", "merge the two"), ...inClear];
}

/** Every registry with a `username` has a password, and no other one has. @throws ConfigError without any value */
export function parseRegistryPasswords(registries: readonly RegistryConfig[], input: unknown): RegistryPasswords {
    // A password that is piped into `pulumi config set` may keep its line ending.
    const password = z.string().overwrite((text) => text.replace(/\r?\n$/, ""));
    const passwords = parseConfig(z.record(z.string(), password), input, REGISTRY_PASSWORDS);
    const hosts = registries.filter(({ username }) => username !== undefined).map(({ host }) => host);
    const set = (host: string): string =>
        `pulumi config set --stack STACK --secret --path '${REGISTRY_PASSWORDS}["${host}"]'`;
    const problems = [
        ...hosts.filter((host) => !passwords[host]).map((host) => problem(host, `is missing; run: ${set(host)}`)),
        ...Object.keys(passwords)
            .filter((host) => !hosts.includes(host))
            .map((host) => problem(host, "is not the host of a registry with a `username`; remove it, or add one")),
    ];
    if (problems.length > 0) throw new ConfigError(REGISTRY_PASSWORDS, problems);
    return passwords;
}
