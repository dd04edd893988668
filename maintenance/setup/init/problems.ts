import { parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { clusterOf, commonNetwork, hostsOf, ON_CONTROL_PLANES, type Answers, type NamedHost } from "./answers";
import { storeProblems } from "./store";

/** A valid placeholder for host keys that have not been fetched yet. */
const ANY_KEY = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`;

const STACK = /^[\w.-]{1,100}$/;

type Key = keyof Answers;

/** For each configuration key, the answer that sets it. */
const ANSWERS: Readonly<Record<string, Key>> = {
    name: "name",
    "endpoint.address": "endpoint",
    "network.hosts": "network",
    "ssh.user": "sshUser",
    "ssh.port": "sshPort",
};

/** The answer that names the SSH servers of a role. */
export const HOST_LISTS = {
    "load-balancer": "loadBalancers",
    "control-plane": "controlPlanes",
    worker: "workers",
    store: "snapshotStore",
} as const;

const ALL_HOSTS: readonly Key[] = ["loadBalancers", "controlPlanes", "workers", "network"];

/** A problem, with the answers that can fix it. */
export interface AnswerProblem extends ConfigProblem {
    readonly keys: readonly Key[];
}

/**
 * The problems that `pulumi preview` would report for these answers, without those that follow from another one.
 * @param isOption whether to name an answer by its option
 */
export function problemsOf(answers: Answers, isOption: (key: Key) => boolean): readonly AnswerProblem[] {
    const hosts = hostsOf(answers);
    const nameOf = (key: Key) => {
        const words = key.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
        return isOption(key) ? `--${words.replace(" ", "-")}` : words;
    };
    const about = (key: Key, message: string) => ({ path: nameOf(key), message, keys: [key] });
    const isStack = STACK.test(answers.stack);
    const stackRule = `"${answers.stack}" is not a valid stack name; use letters, digits, "-", "_" and "."`;
    const found = clusterProblems(answers);
    // A default that was derived from a wrong answer is fixed by fixing that answer.
    const isConsequence = ({ path }: ConfigProblem) =>
        (path === "name" && !isStack && answers.name === answers.stack) ||
        (path === "network.hosts" && answers.network === "" && found.some((other) => other.path.startsWith("hosts")));
    return [
        ...(isStack ? [] : [about("stack", stackRule)]),
        ...found
            .filter((problem) => !isConsequence(problem))
            .map((problem) => ({
                path: placeOf(problem, hosts, nameOf),
                message: messageFor(problem, answers, hosts),
                keys: keysOf(problem, answers, hosts),
            })),
        ...storeProblems(answers, ANY_KEY).map((message) => about("snapshotStore", message)),
    ];
}

function clusterProblems(answers: Answers): readonly ConfigProblem[] {
    try {
        parseClusterConfig(clusterOf(answers, () => ANY_KEY));
        return [];
    } catch (error) {
        if (error instanceof ConfigError) return error.problems;
        throw error;
    }
}

/** Of two answers that contradict each other, either may be the typo. */
function keysOf({ path, message }: ConfigProblem, answers: Answers, hosts: readonly NamedHost[]): readonly Key[] {
    if (path === "hosts")
        return answers.loadBalancers === ON_CONTROL_PLANES ? [listIn(message), "controlPlanes"] : [listIn(message)];
    // No network could be derived from the hosts' addresses.
    if (path === "network.hosts" && answers.network === "") return ALL_HOSTS;
    const named = [path, message].flatMap((text) => hostIn(text, hosts) ?? []).map(({ role }) => HOST_LISTS[role]);
    const keys = [...named, ANSWERS[path], message.includes("network.hosts") ? "network" : undefined] as const;
    const known = keys.filter((key) => key !== undefined);
    return known.length > 0 ? known : ALL_HOSTS;
}

/** Which list of hosts a message about the number of hosts refers to. */
function listIn(message: string): Key {
    return /load.balancer/.test(message) ? "loadBalancers" : "controlPlanes";
}

/** Rewords a configuration error for `init`, whose user has seen neither `hosts[N]` nor typed values. */
function messageFor({ path, message }: ConfigProblem, answers: Answers, hosts: readonly NamedHost[]): string {
    if (path === "ssh.port") return `"${answers.sshPort}" is not a valid port; use a number up to 65535, usually 22`;
    if (path === "endpoint.address" && answers.endpoint === "")
        return "is required; specify an unused address for the virtual IP, or the address of your external load balancer";
    if (path === "network.hosts" && answers.network === "")
        return "cannot be derived from the hosts' addresses; correct them, or specify the network that contains all hosts";
    if (path === "name" && answers.name === answers.stack) return `${message}; by default, it is the stack's name`;
    if (path === "network.hosts") {
        const example = commonNetwork(hosts.map(({ address }) => address)) || "10.0.0.0/24";
        return message.replace(/(?<=for example )\S+$/, example);
    }
    const named = message
        .replace(/\bhosts\[\d+\]/g, (place) => hostIn(place, hosts)?.name ?? place)
        // `quorate init` has no option for that key.
        .replace(
            /set endpoint\.allowSingleLoadBalancer.*/,
            `enter \`${ON_CONTROL_PLANES}\` to run the load balancers on three control planes`,
        );
    const inBothRoles =
        path.endsWith(".address") &&
        hostIn(path, hosts)?.role === "control-plane" &&
        hostIn(message, hosts)?.role === "load-balancer";
    return inBothRoles
        ? `${named}, or enter \`${ON_CONTROL_PLANES}\` as the load balancers if you have few hosts`
        : named;
}

/** The first host that a message names by index, as in `hosts[2]`. */
function hostIn(text: string, hosts: readonly NamedHost[]): NamedHost | undefined {
    const [, index] = /\bhosts\[(\d+)\]/.exec(text) ?? [];
    return index === undefined ? undefined : hosts[Number(index)];
}

function placeOf({ path, message }: ConfigProblem, hosts: readonly NamedHost[], nameOf: (key: Key) => string): string {
    const host = hostIn(path, hosts);
    if (host !== undefined) return `${nameOf(HOST_LISTS[host.role])} ${host.name}`;
    const key = path === "hosts" ? listIn(message) : ANSWERS[path];
    return key === undefined ? path : nameOf(key);
}
