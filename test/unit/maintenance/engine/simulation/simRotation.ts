import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { Request } from "./simPorts";
import type { World } from "./world";
import { isApiStopped, isOnly } from "./worldRules";

const STAGES = ["none", "trust", "switch", "retire"];
export const NEW_CA = `sha256:${"b".repeat(64)}`;

/** The keys of one host. Files and processes each have a stage, because a process reads its files when it starts. */
export class HostKeys {
    /** Its copy of the rotation. */
    progress;
    files = "none";
    servers = "none";
    kubelet = "none";
    /** Which key has signed kubelet's client certificate, the one that is staged, its serving certificate and its pods' tokens. */
    client = "old";
    staged = "old";
    serving = "old";
    tokens = "old";
    problems: string[] = [];
    intermediates: string[] = [];
    externalIssuers: string[] = [];
}

/** The keys of a simulated cluster. */
export interface Keys {
    readonly hosts: Map<string, HostKeys>;
    scope: string;
    /** How many sets of keys were created. */
    created: number;
    /** The oldest key with which a stored Secret is encrypted. */
    secrets: string;
    /** The CAs in cluster-info and extension-apiserver-authentication. */
    published: readonly string[];
    /** The CAs that metrics-server has read. */
    scraper: readonly string[];
    isOwnCredentialOld: boolean;
}

export function keysOf(world: World): Keys {
    const hosts = () =>
        [...world.hosts].flatMap(([name, { host }]) => (host.role === "load-balancer" ? [] : [[name, new HostKeys()]]));
    const old = ["old"];
    return (world.keys ??= {
        hosts: new Map(hosts()),
        scope: "all",
        created: 0,
        secrets: "old",
        published: old,
        scraper: old,
        isOwnCredentialOld: false,
    });
}

const trusts = (stage: string) => ({ none: ["old"], retire: ["new"] })[stage] ?? ["old", "new"];
const signs = (stage: string) => (STAGES.indexOf(stage) >= 2 ? "new" : "old");

/** What one host presents and another does not trust, now or after any process has restarted. */
function distrusted(world: World): string[] {
    const keys = keysOf(world);
    const roleOf = (name: string) => world.hosts.get(name)!.host.role;
    const hosts = [...keys.hosts].filter(([name]) => keys.scope === "all" || roleOf(name) === "control-plane");
    const hasServers = (name: string) => roleOf(name) !== "worker";
    const hasKubelet = (name: string) => keys.scope === "all" && roleOf(name) !== "etcd";
    const presented = hosts.flatMap(([name, host]) => [
        ...(hasServers(name)
            ? [host.files, host.servers].map((stage) => [`the servers of ${name}`, signs(stage)])
            : []),
        ...(hasKubelet(name) ? ["client", "serving", "tokens"].map((what) => [`${what} of ${name}`, host[what]]) : []),
    ]);
    const found = hosts.flatMap(([name, host]) =>
        [host.files, ...(hasServers(name) ? [host.servers] : []), ...(hasKubelet(name) ? [host.kubelet] : [])].flatMap(
            (stage) =>
                [...presented, ...(roleOf(name) === "control-plane" ? [["a Secret", keys.secrets]] : [])]
                    .filter(([, key]) => !trusts(stage).includes(key))
                    .map(([what, key]) => `${name} does not trust the ${key} key of ${what}`),
        ),
    );
    const unscraped = hosts.filter(([name, { serving }]) => hasKubelet(name) && !keys.scraper.includes(serving));
    return [...found, ...unscraped.map(([name]) => `metrics-server does not trust ${name}`)];
}

/** Adds the port `rotation`, and what a renewal does to a host's keys. After each change, every host must trust every other. */
export function withRotation(world: World, ports: ClusterPorts, request: Request): ClusterPorts {
    const keys = () => keysOf(world);
    const on = (name: string) => keys().hosts.get(name)!;
    const isControlPlane = (name: string) => world.hosts.get(name)!.host.role === "control-plane";
    const controlPlanes = () => [...keys().hosts].flatMap(([name, host]) => (isControlPlane(name) ? [host] : []));
    /** Any control plane may respond, or lead. */
    const anySigner = () => (controlPlanes().some(({ servers }) => signs(servers) === "old") ? "old" : "new");
    const verify = () => world.violations.push(...new Set(distrusted(world)));
    const change = (work) =>
        request((name: string, id: string, ...args) => {
            if (on(name).progress?.id !== id) throw new Error(`${name} does not take part in rotation ${id}`);
            const result = work(on(name), name, ...args);
            verify();
            return result;
        });
    const restartKubelet = (host: HostKeys) =>
        Object.assign(host, { kubelet: host.files, client: host.staged, serving: anySigner(), tokens: anySigner() });
    const restartServers = (host: HostKeys) => (host.servers = host.files);
    const renewals = {
        prepare: (host: HostKeys, name: string) =>
            (host.staged = isControlPlane(name) ? signs(host.files) : anySigner()),
        renewKubelet: restartKubelet,
        renewServers: restartServers,
        renewInPlace: (host: HostKeys) => (restartServers(host), restartKubelet(host)),
    };
    const certificates = Object.entries(renewals).map(([method, effect]) => [
        method,
        async (name: string, ...args) => {
            await ports.certificates[method](name, ...args);
            if (!world.keys?.created || !keys().hosts.has(name)) return;
            effect(on(name), name);
            verify();
        },
    ]);
    const oldUses = (host: HostKeys, name: string) => {
        const hasKubelet = keys().scope === "all" && world.hosts.get(name)!.host.role !== "etcd";
        return host.progress && hasKubelet
            ? ["client", "serving", "tokens"].filter((what) => host[what] === "old")
            : [];
    };
    const rotation = {
        progress: request((name: string) => on(name).progress),
        inspect: request((name: string) => {
            if (world.hosts.get(name)!.upAt > world.now) throw new Error("cannot connect");
            const { progress, problems, intermediates, externalIssuers } = on(name);
            return {
                progress,
                problems,
                intermediates,
                externalIssuers,
                newKeyId: progress && "new",
                caHash: world.inventory.caHash,
                old: oldUses(on(name), name),
            };
        }),
        encryptionProblems: request(() => []),
        etcdClients: async () => [],
        pulumiObjects: async () => [],
        secretBlockers: async () => [],
        isOwnCredentialOld: request(() => keys().isOwnCredentialOld),
        create: request((name: string, id: string, scope: string) => {
            if (on(name).progress) return;
            Object.assign(keys(), { scope, created: keys().created + 1 });
            on(name).progress = { id, scope, ...(scope === "all" && { generation: 1, newCaHash: NEW_CA }) };
        }),
        distribute: (from: string, hosts: readonly string[], id: string) =>
            change(({ progress }) => {
                for (const name of hosts) on(name).progress ??= { ...progress, applied: undefined, done: undefined };
            })(from, id),
        apply: change((host: HostKeys, name: string, stage: string) => {
            if (STAGES.indexOf(host.progress.applied) > STAGES.indexOf(stage))
                throw new Error(`${name} cannot return to ${stage}`);
            if (
                isControlPlane(name) &&
                !isOnly(world, "control-plane") &&
                !isApiStopped(world, world.hosts.get(name)!) &&
                host.files !== stage
            )
                world.violations.push(`the keys of ${name} change while its API server runs`);
            Object.assign(host, { files: stage, progress: { ...host.progress, applied: stage } });
        }),
        mark: change(
            (host: HostKeys, _name: string, done: string) => void (host.progress = { ...host.progress, done }),
        ),
        publish: change((host: HostKeys, _name: string, restartsMetrics: boolean) => {
            keys().published = trusts(host.files);
            if (restartsMetrics) keys().scraper = trusts(host.files);
        }),
        leaveOldKeys: change((_host: HostKeys, name: string) => {
            if (isApiStopped(world, world.hosts.get(name)!))
                world.violations.push(`${name} re-encrypts without its API server`);
            keys().secrets = anySigner();
            return [];
        }),
        forget: request((name: string) => void (on(name).progress = undefined)),
    };
    return { ...ports, rotation, certificates: { ...ports.certificates, ...Object.fromEntries(certificates) } };
}
