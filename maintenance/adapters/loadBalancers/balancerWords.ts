import type { ClusterInventory } from "../../../model/inventory";
import { backendsOfPound } from "./pound/poundOutput";

type Balancers = Pick<ClusterInventory, "loadBalancers">;

/**
 * For each kind of load balancer that is unreachable: whose servers are unknown, what should respond, and what to
 * check.
 */
const UNREACHABLE_PHRASES = {
    haproxy: {
        whose: "HAProxy's",
        expected: "a response on its admin socket",
        advice: "read `journalctl -u haproxy` on the host",
    },
    "hand-written": {
        whose: "HAProxy's",
        expected: "a running HAProxy",
        advice: "read HAProxy's log on the host",
    },
    keepalived: { whose: "its", expected: "a running keepalived", advice: "read keepalived's log on the host" },
    pound: {
        whose: "its",
        expected: "a response from both Pound and HAProxy",
        advice: "read `journalctl -u pound -u haproxy` on the host",
    },
    own: {
        whose: "its",
        expected: "a response from endpoint.balancerHook",
        advice: "run the hook manually with the arguments 1 and state",
    },
} as const;

/** The phrases for an unreachable load balancer. One that is not in the inventory is external. */
export function unreachablePhrases(
    { loadBalancers }: Balancers,
    balancer: string,
): (typeof UNREACHABLE_PHRASES)[keyof typeof UNREACHABLE_PHRASES] {
    return UNREACHABLE_PHRASES[loadBalancers.find(({ host }) => host === balancer)?.kind ?? "own"];
}

const reapply = (reread: string) =>
    `run \`pulumi up\` and \`quorate reconcile\`; if they change nothing, \`${reread}\` on the host`;

/**
 * Each proxy's name, and how to make its servers match the inventory. Pound reads its configuration only at startup.
 */
const PROGRAMS = {
    haproxy: { name: "HAProxy", fix: reapply("systemctl reload haproxy") },
    pound: { name: "Pound", fix: reapply("systemctl restart pound") },
    handWritten: { name: "HAProxy", fix: "reload HAProxy, or run `quorate discover --save FILE`" },
} as const;

export type BalancerProgram = (typeof PROGRAMS)[keyof typeof PROGRAMS];

/** The proxy, HAProxy or Pound, that serves a backend on a load balancer. */
export function programWith({ loadBalancers }: Balancers, balancer: string, backend: string): BalancerProgram {
    const declared = loadBalancers.find(({ host }) => host === balancer);
    if (declared?.kind === "hand-written") return PROGRAMS.handWritten;
    const isPounds = declared?.kind === "pound" && backendsOfPound(declared).some(({ name }) => name === backend);
    return PROGRAMS[isPounds ? "pound" : "haproxy"];
}
