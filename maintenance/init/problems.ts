import { parseClusterConfig } from "../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../model/configError";
import { clusterOf, hostsOf, ON_CONTROL_PLANES, type Answers, type NamedHost } from "./answers";

/** Whole, and nobody's: stands for the keys of hosts that were not asked yet. */
const ANY_KEY = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`;

const STACK = /^[\w.-]{1,100}$/;

/** The options by the keys of the configuration that they become. */
const OPTIONS: Readonly<Record<string, string>> = {
    name: "--name",
    "endpoint.address": "--endpoint",
    "network.hosts": "--network",
    "ssh.user": "--ssh-user",
    "ssh.port": "--ssh-port",
};

const ROLES = {
    "load-balancer": "--load-balancers",
    "control-plane": "--control-planes",
    worker: "--workers",
} as const;

/** Everything that a preview would say against these answers, by the options that give them. */
export function problemsOf(answers: Answers): readonly ConfigProblem[] {
    const found: ConfigProblem[] = [];
    if (!STACK.test(answers.stack)) {
        const message = `"${answers.stack}" is not the name of a stack; write letters, digits, "-", "_" and "."`;
        found.push({ path: "--stack", message });
    }
    try {
        parseClusterConfig(clusterOf(answers, () => ANY_KEY));
    } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        found.push(
            ...error.problems.map((problem) => ({
                path: optionOf(problem.path, answers),
                message: messageFor(problem, answers),
            })),
        );
    }
    return found;
}

/** Nobody has seen the list yet in which the configuration counts hosts, and a port was written as text. */
function messageFor({ path, message }: ConfigProblem, answers: Answers): string {
    if (path === "ssh.port") return `"${answers.sshPort}" is no port; write a number up to 65535, usually 22`;
    const named = message.replace(/\bhosts\[\d+\]/g, (place) => hostIn(place, answers)?.name ?? place);
    const inBothRoles =
        path.endsWith(".address") &&
        hostIn(path, answers)?.role === "control-plane" &&
        hostIn(message, answers)?.role === "load-balancer";
    return inBothRoles ? `${named}, or with few hosts write \`${ON_CONTROL_PLANES}\` for the load balancers` : named;
}

/** The first host that a text names by its place, as in `hosts[2]`. */
function hostIn(text: string, answers: Answers): NamedHost | undefined {
    const [, index] = /\bhosts\[(\d+)\]/.exec(text) ?? [];
    return index === undefined ? undefined : hostsOf(answers)[Number(index)];
}

function optionOf(path: string, answers: Answers): string {
    const host = hostIn(path, answers);
    return host === undefined ? (OPTIONS[path] ?? path) : `${ROLES[host.role]} ${host.name}`;
}
