import { Duration } from "../../model/duration";
import type { HostText } from "./commands";

/** A member's name and peer address, as etcd's `initial-cluster` has them; 2380 is etcd's registered port for peers. */
const MEMBER = /(?<![\w-])[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?=https?:\/\/[^\s,'"=]+:2380(?!\d)/g;
/** Between a flag's name and its value: on a command line, in a map, or as kubeadm's list of names and values. */
const SAYS = /["']?(?:\s*[:=]\s*|,?\s+value:\s*|\s+)["']?/.source;
const EXISTING = new RegExp(`initial-cluster-state${SAYS}existing`);
const SHUTDOWN_DELAY = new RegExp(`shutdown-delay-duration${SAYS}(\\d[\\dhms]*)`, "g");
const GRACE_PERIOD = new RegExp(`node-monitor-grace-period${SAYS}(\\d[\\dhms]*)`, "g");
/** Variables of client-go, with what holds without them, in seconds (kubernetes#95981). */
const CONNECTION_VARIABLES = [
    ["HTTP2_READ_IDLE_TIMEOUT_SECONDS", 30],
    ["HTTP2_PING_TIMEOUT_SECONDS", 15],
] as const;
/** The manifest's file name does not count: a script may only read it. */
const API_SERVER = /kind:\s*["']?ClusterConfiguration\b|kube-apiserver\b(?!\.ya?ml)[^]*--etcd-servers/;
/** As for etcd on a host of its own: kubeadm is given a configuration there, too, and starts nothing. */
const MAKES_CERTIFICATES = /\bkubeadm\s+init\s+phase\s+certs\b/;
const STARTS = /\bkubeadm\s+(?:join|init(?!\s+phase\s+certs))\b/;

/**
 * Names of the etcd members that a text founds a cluster of, in order; empty when it founds none. A list for a member that
 * joins an existing cluster is left out: it is even while one is on its way.
 */
export function foundingMembers({ text }: HostText): readonly string[] {
    if (EXISTING.test(text)) return [];
    const names = [...text.matchAll(MEMBER)].map(([member]) => member.slice(0, member.indexOf("=")));
    return [...new Set(names)].sort();
}

/**
 * How long a stopping API server goes on serving, after the settings in a text: the shortest that is said, no time when an
 * API server is configured without (kube-apiserver's default); undefined when the text configures none.
 */
export function shutdownDelay({ text }: HostText): Duration | undefined {
    const said = [...text.matchAll(SHUTDOWN_DELAY)].map(([, duration = ""]) => parsed(duration));
    const known = said.filter((duration) => duration !== undefined);
    if (said.length > known.length) return undefined;
    if (known.length === 0) return startsApiServer(text) ? Duration.seconds(0) : undefined;
    return known.reduce((shortest, duration) => (shortest.isLongerThan(duration) ? duration : shortest));
}

function startsApiServer(text: string): boolean {
    return API_SERVER.test(text) && (STARTS.test(text) || !MAKES_CERTIFICATES.test(text));
}

/** How long a node may be silent, after the settings in a text: the shortest that is said; undefined when none is. */
export function nodeGracePeriod({ text }: HostText): Duration | undefined {
    const said = [...text.matchAll(GRACE_PERIOD)].map(([, duration = ""]) => parsed(duration));
    return said
        .filter((duration) => duration !== undefined)
        .sort((one, other) => one.milliseconds - other.milliseconds)[0];
}

/**
 * How long kubelets may hold a dead connection to the API, after all texts of a stack: client-go's variables, and its own 30 s of
 * silence and 15 s for an answer where they are not said. Undefined if one is not said and an unknown text may set it.
 */
export function connectionTimeout(texts: readonly HostText[], hasUnknownText: boolean): Duration | undefined {
    const longest = ([variable, usual]: readonly [string, number]) => {
        const pattern = new RegExp(`${variable}["']?[=:]\\s*["']?(\\d+)`, "g");
        const said = texts.flatMap(({ text }) => [...text.matchAll(pattern)].map(([, seconds]) => Number(seconds)));
        if (said.length > 0) return [Math.max(...said)];
        return hasUnknownText ? [] : [usual];
    };
    const known = CONNECTION_VARIABLES.flatMap(longest);
    if (known.length < CONNECTION_VARIABLES.length) return undefined;
    return Duration.seconds(known.reduce((sum, seconds) => sum + seconds, 0));
}

function parsed(duration: string): Duration | undefined {
    try {
        return Duration.parse(duration);
    } catch {
        return undefined;
    }
}
