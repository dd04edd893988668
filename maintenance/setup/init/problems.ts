import { parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { clusterOf, hostsOf, ON_CONTROL_PLANES, type Answers, type NamedHost } from "./answers";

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

/** The answer that lists the hosts of a role. */
export const HOST_LISTS = {
    "load-balancer": "loadBalancers",
    "control-plane": "controlPlanes",
    worker: "workers",
} as const;

/** A problem, with the answers that can fix it. */
export interface AnswerProblem extends ConfigProblem {
    readonly keys: readonly Key[];
}

/** The problems that `pulumi preview` would report for these answers, named after their options. */
export function problemsOf(answers: Answers): readonly AnswerProblem[] {
    const found: AnswerProblem[] = [];
    const isStack = STACK.test(answers.stack);
    if (!isStack) {
        const message = `"${answers.stack}" is not a valid stack name; use letters, digits, "-", "_" and "."`;
        found.push({ path: "--stack", message, keys: ["stack"] });
    }
    try {
        parseClusterConfig(clusterOf(answers, () => ANY_KEY));
    } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const hosts = hostsOf(answers);
        for (const problem of error.problems) {
            // A cluster name that was derived from the stack's name is fixed by fixing that.
            const followsStack = problem.path === "name" && !isStack && answers.name === answers.stack;
            found.push({
                path: optionOf(problem, hosts),
                message: messageFor(problem, answers, hosts),
                keys: followsStack ? [] : keysOf(problem, answers, hosts),
            });
        }
    }
    return found;
}

/** Of two answers that contradict each other, either may be the typo. */
function keysOf({ path, message }: ConfigProblem, answers: Answers, hosts: readonly NamedHost[]): readonly Key[] {
    const lists = Object.values(HOST_LISTS);
    if (path === "hosts") return [listIn(message)];
    // No network could be derived from the hosts' addresses.
    if (path === "network.hosts" && answers.network === "") return [...lists, "network"];
    const named = [path, message].flatMap((text) => hostIn(text, hosts) ?? []).map(({ role }) => HOST_LISTS[role]);
    const keys = [...named, ANSWERS[path], message.includes("network.hosts") ? "network" : undefined] as const;
    const known = keys.filter((key) => key !== undefined);
    return known.length > 0 ? known : [...lists, "network"];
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

function optionOf({ path, message }: ConfigProblem, hosts: readonly NamedHost[]): string {
    const option = (key: Key) => `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    const host = hostIn(path, hosts);
    if (host !== undefined) return `${option(HOST_LISTS[host.role])} ${host.name}`;
    const key = path === "hosts" ? listIn(message) : ANSWERS[path];
    return key === undefined ? path : option(key);
}
