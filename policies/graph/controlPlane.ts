import { attempt } from "../../model/attempt";
import { Duration } from "../../model/duration";
import type { HostText } from "./commands";

/** A member's name and peer address, as etcd's `initial-cluster` has them; 2380 is etcd's registered port for peers. */
const MEMBER = /(?<![\w-])[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?=https?:\/\/[^\s,'"=]+:2380(?!\d)/g;
/**
 * Matches the separator of a flag and its value: on a command line, in a map, or in kubeadm's list of names and values.
 */
const FLAG_SEPARATOR = /["']?(?:\s*[:=]\s*|,?\s+value:\s*|\s+)["']?/.source;
const EXISTING = new RegExp(`initial-cluster-state${FLAG_SEPARATOR}existing`);
const SHUTDOWN_DELAY = new RegExp(`shutdown-delay-duration${FLAG_SEPARATOR}(\\d[\\dhms]*)`, "g");
const GRACE_PERIOD = new RegExp(`node-monitor-grace-period${FLAG_SEPARATOR}(\\d[\\dhms]*)`, "g");
/** client-go's environment variables and their defaults, in seconds (kubernetes#95981). */
const CONNECTION_VARIABLES = [
    ["HTTP2_READ_IDLE_TIMEOUT_SECONDS", 30],
    ["HTTP2_PING_TIMEOUT_SECONDS", 15],
] as const;
/** The manifest's file name does not count: a script may only read it. */
const API_SERVER = /kind:\s*["']?ClusterConfiguration\b|kube-apiserver\b(?!\.ya?ml)[^]*--etcd-servers/;
/** On an external etcd host, kubeadm also gets a configuration, but only generates certificates. */
const MAKES_CERTIFICATES = /\bkubeadm\s+init\s+phase\s+certs\b/;
const STARTS = /\bkubeadm\s+(?:join|init(?!\s+phase\s+certs))\b/;

/**
 * The initial etcd members in a text that bootstraps a cluster, in order; otherwise empty. The list of a member that
 * joins an existing cluster is ignored, because it is temporarily even.
 */
export function initialMembers({ text }: HostText): readonly string[] {
    if (EXISTING.test(text)) return [];
    const names = [...text.matchAll(MEMBER)].map(([member]) => member.slice(0, member.indexOf("=")));
    return [...new Set(names)].sort();
}

/**
 * The shortest API server shutdown delay in a text. Zero, kube-apiserver's default, if a server is configured without
 * one; undefined if the text configures no API server.
 */
export function shutdownDelay({ text }: HostText): Duration | undefined {
    const delays = [...text.matchAll(SHUTDOWN_DELAY)].map(([, value = ""]) => attempt(() => Duration.parse(value)));
    const known = delays.filter((duration) => duration !== undefined);
    if (delays.length > known.length) return undefined;
    if (known.length === 0) return startsApiServer(text) ? Duration.seconds(0) : undefined;
    return known.reduce((shortest, duration) => (shortest.isLongerThan(duration) ? duration : shortest));
}

function startsApiServer(text: string): boolean {
    return API_SERVER.test(text) && (STARTS.test(text) || !MAKES_CERTIFICATES.test(text));
}

/** The shortest node monitor grace period in a text; undefined if it sets none. */
export function nodeGracePeriod({ text }: HostText): Duration | undefined {
    const delays = [...text.matchAll(GRACE_PERIOD)].map(([, value = ""]) => attempt(() => Duration.parse(value)));
    return delays
        .filter((duration) => duration !== undefined)
        .sort((one, other) => one.milliseconds - other.milliseconds)[0];
}

/**
 * How long kubelets may keep a dead API connection, from client-go's variables in all texts of a stack. The defaults
 * are 30 s idle plus 15 s for a ping. Undefined if a variable is unset and an unknown text may set it.
 */
export function connectionTimeout(texts: readonly HostText[], hasUnknownText: boolean): Duration | undefined {
    const longest = ([variable, usual]: readonly [string, number]) => {
        const pattern = new RegExp(`${variable}["']?[=:]\\s*["']?(\\d+)`, "g");
        const delays = texts.flatMap(({ text }) => [...text.matchAll(pattern)].map(([, seconds]) => Number(seconds)));
        if (delays.length > 0) return [Math.max(...delays)];
        return hasUnknownText ? [] : [usual];
    };
    const known = CONNECTION_VARIABLES.flatMap(longest);
    if (known.length < CONNECTION_VARIABLES.length) return undefined;
    return Duration.seconds(known.reduce((sum, seconds) => sum + seconds, 0));
}
