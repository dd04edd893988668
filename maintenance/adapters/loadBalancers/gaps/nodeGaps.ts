import pLimit from "p-limit";
import { layoutOf } from "../../../../model/hostLayout";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../../model/inventory";
import type { Remedies } from "../../../../model/remedies";
import { MANIFESTS, showProxyScript } from "../../../../steps/handWritten/handWrittenScripts";
import { remediesFor } from "../../../ports/distributions/distribution";
import { type AvailabilityGap, type GapEdit, NODE_PROXY_GAP } from "../../../ports/gaps";
import { describedBy, type ScriptDescription } from "../../host/described";
import type { Remote } from "../../ssh/remote";
import { nodeFinder } from "../serverNodes";

const DELAY = "shutdown-delay-duration";
const RETRY_AFTER = "shutdown-send-retry-after";
/** The time that kube-proxy needs to drop the server from the `kubernetes` Service. */
const MIN_DELAY_SECONDS = 5;
const SUGGESTED_DELAY_SECONDS = 15;
/** Kubernetes' default. */
const DEFAULT_GRACE_SECONDS = 30;
/** After the delay, requests in flight have the default request timeout. */
const REQUEST_SECONDS = 60;
const UNITS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

const PARALLEL = 20;

function flagOf(node: ScriptDescription, name: string): string | undefined {
    return node.values("flag").findLast((flag) => flag.split("=")[0] === `--${name}`);
}

/**
 * What a control plane's API server lacks to shut down gracefully; nothing if it is not running. Pure.
 * @param noticeSeconds until the load balancers take a server out that fails its checks
 */
export function shutdownGaps(
    host: string,
    node: ScriptDescription,
    noticeSeconds: number,
    remedies: Remedies,
): AvailabilityGap[] {
    if (!node.has("api-server")) return [];
    const file = `${MANIFESTS}/kube-apiserver.yaml`;
    const [delayFlag, retryFlag] = [flagOf(node, DELAY), flagOf(node, RETRY_AFTER)];
    const parts = [...(delayFlag ?? "").matchAll(/([\d.]+)(ms|h|m|s)/g)];
    const present = parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (UNITS[unit] ?? 0), 0);
    const isShort = present < Math.max(MIN_DELAY_SECONDS, noticeSeconds);
    const delay = isShort ? Math.max(SUGGESTED_DELAY_SECONDS, noticeSeconds + MIN_DELAY_SECONDS) : Math.ceil(present);
    const lineWith = (text: string) => node.lines.find((line) => line.text.includes(text))?.text;
    const item = (flag: string) => `${/^ */.exec(lineWith("- kube-apiserver") ?? "    ")?.[0] ?? ""}- ${flag}`;
    const changes = [
        ...(isShort ? [{ old: delayFlag, flag: `--${DELAY}=${delay}s` }] : []),
        ...(retryFlag === undefined || /=(0|f|false)$/i.test(retryFlag)
            ? [{ old: retryFlag, flag: `--${RETRY_AFTER}=true` }]
            : []),
    ];
    const graceLine = lineWith("terminationGracePeriodSeconds");
    const grace = Number(/\d+/.exec(graceLine ?? "")?.[0] ?? DEFAULT_GRACE_SECONDS);
    const needsGrace = grace < delay + (changes.length > 0 ? REQUEST_SECONDS : MIN_DELAY_SECONDS);
    const flagEdit: GapEdit = {
        file,
        under: "- kube-apiserver",
        remove: changes.flatMap(({ old }) => (old === undefined ? [] : [item(old)])),
        add: changes.map(({ flag }) => item(flag)),
    };
    const graceEdit: GapEdit = {
        file,
        under: "spec:",
        remove: graceLine === undefined ? [] : [graceLine],
        add: [`  terminationGracePeriodSeconds: ${delay + REQUEST_SECONDS}`],
    };
    const edits = [...(changes.length > 0 ? [flagEdit] : []), ...(needsGrace ? [graceEdit] : [])];
    if (edits.length === 0) return [];
    return [
        {
            id: "shutdown-delay",
            hosts: [host],
            affects: [host],
            problem:
                "the API server stops before its clients have left, so requests that bypass a drained load balancer " +
                "can fail, such as those of pods through the kubernetes Service",
            edits,
            next:
                "saving the file restarts the API server, so edit one host at a time, wait until " +
                `\`quorate status\` is healthy, and keep no backup in that directory; ${remedies.keepShutdownDelay}`,
        },
    ];
}

/**
 * The workers whose node-local proxy reaches only one API server, as after control planes got new addresses. Each has
 * its own configuration, so all are inspected.
 * @param inspect runs a query of one host, and returns no result if that fails
 */
export async function nodeProxyGaps(
    remote: Remote,
    inventory: ClusterInventory,
    inspect: <T>(host: InventoryHost, read: () => Promise<T>) => Promise<T[]>,
): Promise<AvailabilityGap[]> {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    if (controlPlanes.length < 2) return [];
    const script = showProxyScript(layoutOf(controlPlanes[0] ?? {}).apiPort);
    const limit = pLimit(PARALLEL);
    const read = async (host: InventoryHost) => {
        const described = await limit(() => describedBy(remote, host, script, "inspecting its API proxy"));
        const upstreams = described.values("upstream");
        return upstreams.length === 1 ? upstreams.map((address) => ({ host: host.name, address })) : [];
    };
    const reads = inventoryHosts(inventory, "worker").map((host) => inspect(host, () => read(host)));
    const single = (await Promise.all(reads)).flat(2);
    // An upstream that is no control plane is a load balancer.
    const owners = await nodeFinder(remote, controlPlanes, inventory.endpoint.address, () => [])(
        single.map(({ address }) => address),
    );
    return single.flatMap(({ host, address }) => {
        const only = owners.get(address);
        if (only === undefined) return [];
        const problem = `the node-local proxy reaches no API server but that of ${only}, so the node loses the API while ${only} is down`;
        const next = remediesFor(inventory).updateNodeProxies;
        return { id: NODE_PROXY_GAP, hosts: [host], affects: [only], problem, edits: [], next };
    });
}
