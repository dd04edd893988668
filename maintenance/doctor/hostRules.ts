import type { V1Node } from "@kubernetes/client-node";
import { Cidr } from "../../model/address";
import { hasOwnCni } from "../../model/cluster/network";
import { familyOf } from "../../model/ipFamily";
import { UNINITIALIZED_TAINT } from "../../model/cluster/nodeSettings";
import { layoutOf } from "../../model/hostLayout";
import { isNode } from "../../model/hosts";
import type { InventoryHost } from "../../model/inventory";
import { runtimeQuery } from "../../steps/doctor/doctorScripts";
import { FAULT_UNIT, STOP_FAULT } from "../../steps/drill/faultScripts";
import { lacksFlannel } from "../adapters/kubernetes/node";
import { isReady } from "../drain/objects/podView";
import { dialAddress } from "../adapters/ssh/remote";
import { timeoutAdvice } from "../checks/hostsReachable";
import { drainedText, drainOf } from "../ports/drains";
import { remediesFor } from "../ports/distributions/distribution";
import type { Cause } from "./diagnosis";
import type { Examination, HostState } from "./examination";
import { podNetworkCause } from "./podNetwork";

// The rules with which `quorate doctor` diagnoses a host. Each recognizes one cause, or returns undefined.

/** One host that could be examined. */
interface ExaminedHost {
    readonly host: InventoryHost;
    readonly node: V1Node | undefined;
    readonly state: HostState;
    readonly cluster: Examination;
    lines(key: string): readonly string[];
}

type Rule = (examined: ExaminedHost) => Cause | undefined;

/** Above it, kubelet evicts pods (`nodefs.available<10%`). */
const FULL_PERCENT = 90;
/** The tolerated clock skew. etcd warns from 1 s, and a host whose clock is behind rejects new certificates. */
const MAX_SKEW_SECONDS = 2;

const KERNEL_ERRORS: readonly (readonly [RegExp, string])[] = [
    [
        /I\/O error(?!.*dev (fd|sr)\d)|EXT4-fs error|XFS .*(Corruption|Shutting down)|Remounting filesystem read-only/,
        "a disk has failed",
    ],
    [/^Out of memory: Killed process/, "the host ran out of memory"],
    [/nf_conntrack: .*table full/, "the conntrack table is full, so packets are dropped"],
    [/blocked for more than \d+ seconds|soft lockup/, "tasks hang in the kernel"],
];

const onHost = ({ name }: InventoryHost, command: string) => `on ${name}, run \`${command}\``;

const drill: Rule = ({ host, lines }) => {
    if (lines("drill").length === 0) return undefined;
    return {
        rule: "drill",
        cause: "`quorate drill` has injected a fault",
        evidence: [`${FAULT_UNIT}.service is active`],
        next: `wait until it expires, or ${onHost(host, STOP_FAULT)}`,
    };
};

const diskFull: Rule = ({ host, lines }) => {
    const full = lines("disk").filter((line) => line.match(/\d+(?=%)/g)?.some((used) => Number(used) >= FULL_PERCENT));
    const [path] = full[0]?.split(" ") ?? [];
    if (path === undefined) return undefined;
    return {
        rule: "disk-full",
        cause: `the file system of ${path} is full`,
        evidence: full.map((line) =>
            line.replace(/^(\S+) +(\S+) +(\S+)/, "$1: $2 of its blocks and $3 of its inodes are used"),
        ),
        next: onHost(host, `du -xh --max-depth=2 ${path} | sort -h | tail`),
    };
};

const hungMount: Rule = ({ host, lines }) => {
    if (lines("hung-mount").length === 0) return undefined;
    return {
        rule: "hung-mount",
        cause: "a network file system does not respond, which blocks kubelet and the pods that use it",
        evidence: lines("hung-mount").map((point) => `stat hangs on ${point}`),
        next: `restore its server, or ${onHost(host, "umount --force --lazy MOUNTPOINT")}`,
    };
};

const kernelError: Rule = ({ host, lines }) => {
    const [pattern, cause] = KERNEL_ERRORS.find(([each]) => lines("kernel").some((line) => each.test(line))) ?? [];
    if (pattern === undefined || cause === undefined) return undefined;
    const evidence = lines("kernel").filter((line) => pattern.test(line));
    return {
        rule: "kernel-error",
        cause,
        evidence: evidence.slice(-3),
        next: onHost(host, "journalctl -k --since -1h"),
    };
};

/** The units are listed in the order in which they depend on each other. */
const unitDown: Rule = ({ host, lines, cluster }) => {
    const [unit, state] =
        lines("unit")
            .map((line) => line.split(" "))
            .find(([, each]) => each !== "active") ?? [];
    if (unit === undefined) return undefined;
    const fault = (kind: string, cause: string, next: string, errors: readonly string[] = []): Cause => {
        const evidence = [`${unit}.service is ${state}`, ...errors];
        return { rule: `${unit}-${kind}`, cause: `${unit} ${cause}`, evidence, next };
    };
    if (state === "inactive") return fault("stopped", "is stopped", onHost(host, `systemctl start ${unit}`));
    if (state === "suspended")
        return fault("hung", "was suspended by a signal", onHost(host, `systemctl kill --signal=CONT ${unit}`));
    const next = `${remediesFor(cluster.inventory).findEdits}; ${onHost(host, `journalctl -u ${unit} -n 50`)}`;
    return fault("failing", "does not start", next, lastErrors(lines(`journal ${unit}`)));
};

function lastErrors(journal: readonly string[]): string[] {
    const errors = journal.filter((line) => /^[EF]\d{4} |level=(error|fatal)|ALERT|^containerd: /.test(line));
    return (errors.length > 0 ? errors : journal).slice(-2);
}

function unresponsive(key: string, unit: string, query: string): Rule {
    return ({ host, lines }) =>
        lines(key).length === 0
            ? undefined
            : {
                  rule: `${unit}-hung`,
                  cause: `${unit} is running, but does not respond`,
                  evidence: [`${query}: ${lines(key).join(" ")}`, ...lastErrors(lines(`journal ${unit}`))],
                  next: `${onHost(host, `systemctl restart ${unit}`)}; containers keep running`,
              };
}

const runtimeUnresponsive: Rule = (examined) => {
    const layout = layoutOf(examined.host);
    return unresponsive("runtime", layout.runtimeUnit, runtimeQuery(layout).join(" "))(examined);
};

const apiUnreachable: Rule = ({ host, lines, cluster }) => {
    if (lines("api").length === 0 || cluster.apiError !== "") return undefined;
    return {
        rule: "api-unreachable",
        cause: "the node cannot reach the API, although other clients can",
        evidence: lines("api"),
        next: onHost(host, `ip route get ${cluster.inventory.endpoint.address}; nft list ruleset`),
    };
};

const clockSkew: Rule = ({ host, state: { clock }, cluster }) => {
    const clocks = Object.values(cluster.hosts).flatMap((state) => (typeof state === "string" ? [] : [state.clock]));
    const median = clocks.sort((a, b) => a.offset - b.offset)[Math.floor(clocks.length / 2)] ?? clock;
    const skew = clock.offset - median.offset;
    if (Math.abs(skew) - clock.error - median.error <= MAX_SKEW_SECONDS) return undefined;
    return {
        rule: "clock-skew",
        cause: "its clock is wrong",
        evidence: [`it is ${Math.abs(skew).toFixed(1)} s ${skew > 0 ? "ahead of" : "behind"} the median of all hosts`],
        next: onHost(host, "timedatectl set-ntp true"),
    };
};

const cniMissing: Rule = ({ host, lines, cluster }) => {
    if (!isNode(host) || lines("cni").length > 0) return undefined;
    const install = `${remediesFor(cluster.inventory).installCni}, or check its pod: ${podsOn(host)}`;
    return {
        rule: "cni-missing",
        cause: "the node has no CNI configuration, so no pod can start",
        evidence: ["/etc/cni/net.d has no configuration file"],
        next: hasOwnCni(cluster.inventory) ? install : onHost(host, "systemctl restart quorate-cni"),
    };
};

const sysctlOff: Rule = ({ node, lines, cluster }) => {
    const hasIpv6 = (node?.spec?.podCIDRs ?? []).some((cidr) => familyOf(cidr) === "IPv6");
    // Another CNI plugin may use no bridge.
    const isNeeded = (line: string) =>
        line.startsWith("net.ipv6.") ? hasIpv6 : !hasOwnCni(cluster.inventory) || !line.startsWith("net.bridge.");
    const wrong = lines("sysctl").filter((line) => line.endsWith(" = 0") && isNeeded(line));
    if (wrong.length === 0) return undefined;
    const cause = "a kernel setting keeps the node's pods from reaching other pods or Services";
    return { rule: "sysctl-off", cause, evidence: wrong, next: remediesFor(cluster.inventory).restoreSysctls };
};

const registeredAgain: Rule = ({ node, lines, cluster }) => {
    const podCidr = node?.spec?.podCIDR;
    if (node === undefined || podCidr === undefined || hasOwnCni(cluster.inventory)) return undefined;
    const next = remediesFor(cluster.inventory).resyncNode;
    const stale = lines("bridge").find((address) => !Cidr.parse(podCidr).contains(address));
    if (stale !== undefined) {
        const cause = "the node's pods still use the subnet of a deleted Node";
        return { rule: "stale-bridge", cause, evidence: [`cni0 has ${stale}, and the podCIDR is ${podCidr}`], next };
    }
    if (!lacksFlannel(node)) return undefined;
    const cause = "flannel has not announced the node's subnet, so other nodes have no route to its pods";
    return { rule: "flannel-annotations", cause, evidence: ["the Node lacks flannel's annotations"], next };
};

const routeMissing: Rule = ({ host, node, lines, cluster }) => {
    if (node === undefined || hasOwnCni(cluster.inventory)) return undefined;
    const missing = cluster.nodes
        .filter((other) => other !== node && isReady(other) && !lacksFlannel(other))
        .filter(({ spec }) => spec?.podCIDR && !lines("route").includes(spec.podCIDR));
    if (missing.length === 0) return undefined;
    return {
        rule: "route-missing",
        cause: "the node has no route to the pods of other nodes",
        evidence: missing.slice(0, 5).map(({ metadata, spec }) => `no route to ${spec?.podCIDR} (${metadata?.name})`),
        next: `restart flannel there: ${deleteOnNode("app.kubernetes.io/name=flannel", host)}`,
    };
};

const notReady: Rule = ({ host, node, lines }) => {
    const bad = node?.status?.conditions?.filter(({ type, status }) =>
        type === "Ready" ? status !== "True" : /Pressure$|^NetworkUnavailable$/.test(type) && status === "True",
    );
    if (bad === undefined || bad.length === 0) return undefined;
    return {
        rule: "node-condition",
        cause: "the node reports a problem",
        evidence: [
            ...bad.map((each) => `${each.type}=${each.status}: ${each.message}`),
            ...lastErrors(lines("journal kubelet")),
        ],
        next: onHost(host, "journalctl -u kubelet -n 50"),
    };
};

const servicesUnreachable: Rule = ({ host, lines, cluster }) => {
    if (lines("dns").length === 0 || dnsFailsEverywhere(cluster)) return undefined;
    const { kubeProxy = true } = cluster.inventory.network;
    const remedies = [
        `${onHost(host, "nft list ruleset")} to find a rule that drops it`,
        ...(hasOwnCni(cluster.inventory)
            ? [`check the policies of your CNI plugin, and its pod: ${podsOn(host)}`]
            : []),
        ...(kubeProxy ? [`restart kube-proxy: ${deleteOnNode("k8s-app=kube-proxy", host)}`] : []),
    ];
    return {
        rule: "services-unreachable",
        cause: "the node cannot reach the DNS Service, although other nodes can",
        evidence: lines("dns"),
        next: remedies.join(", or "),
    };
};

const uninitialized: Rule = ({ node }) => {
    if (node?.spec?.taints?.some(({ key }) => key === UNINITIALIZED_TAINT) !== true) return undefined;
    return {
        rule: "node-uninitialized",
        cause: "no cloud controller manager has initialized the node, so it takes no ordinary pods",
        evidence: [`the Node has the taint ${UNINITIALIZED_TAINT}`],
        next: "install your provider's cloud controller manager, or read its log",
    };
};

/** Causes come before what they cause. */
const RULES: readonly Rule[] = [
    drill,
    diskFull,
    hungMount,
    unitDown,
    runtimeUnresponsive,
    unresponsive("kubelet", "kubelet", "/healthz"),
    apiUnreachable,
    clockSkew,
    cniMissing,
    sysctlOff,
    registeredAgain,
    routeMissing,
    kernelError,
    notReady,
    servicesUnreachable,
    ({ host, cluster }) => podNetworkCause(host.name, cluster),
    uninitialized,
];

/** The rule name for a worker that is known to be down. The symptoms of its pods are listed under it. */
export const OUT_OF_SERVICE = "out-of-service";

function outOfService({ inventory }: Examination, host: string): Cause {
    const drained = drainOf(inventory, host);
    if (drained !== undefined)
        return {
            rule: OUT_OF_SERVICE,
            cause: "the host is drained",
            evidence: [`it was ${drainedText(drained)}, so it was not examined`],
            next: `after the repair, run \`quorate undrain ${host}\``,
        };
    return {
        rule: OUT_OF_SERVICE,
        cause: "the worker is out of service",
        evidence: ["it is declared out of service, so it was not examined"],
        next: remediesFor(inventory).editKey("repair the host, then remove its `outOfService` key"),
    };
}

/** The first cause that a rule finds on a host. Pure. */
export function hostCause(host: InventoryHost, cluster: Examination): Cause | undefined {
    const node = cluster.nodes.find(({ metadata }) => metadata?.name === host.name);
    if (cluster.inventory.outOfService?.includes(host.name))
        return node && isReady(node) ? undefined : outOfService(cluster, host.name);
    const state = cluster.hosts[host.name] ?? "it was not examined";
    if (typeof state === "string") {
        const next = `check its power, its console and the network to ${dialAddress(host)}${timeoutAdvice(state)}`;
        return { rule: "host-unreachable", cause: "the host is unreachable over SSH", evidence: [state], next };
    }
    const examined = { host, node, state, cluster, lines: (key: string) => state.lines[key] ?? [] };
    return RULES.reduce<Cause | undefined>((found, rule) => found ?? rule(examined), undefined);
}

/** Whether no node that could be examined resolves a name. */
export function dnsFailsEverywhere({ inventory, hosts }: Examination): boolean {
    const states = inventory.hosts.filter(isNode).flatMap(({ name }) => hosts[name] ?? []);
    const examined = states.filter((state) => typeof state !== "string");
    return examined.length > 0 && examined.every(({ lines }) => lines["dns"] !== undefined);
}

function podsOn({ name }: InventoryHost): string {
    return `\`kubectl get pods -A --field-selector spec.nodeName=${name}\``;
}

function deleteOnNode(label: string, { name }: InventoryHost): string {
    return `\`kubectl -n kube-system delete pod -l ${label} --field-selector spec.nodeName=${name}\``;
}
