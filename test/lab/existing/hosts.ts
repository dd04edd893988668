import assert from "node:assert/strict";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { profiles } from "../../../lab/profiles";
import { untilSucceeds } from "../../../lab/wait";
import { applyEdit, printedGaps } from "../../fakes/printedGaps";
import { kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";
import type { Operator } from "./operator";

export const HOSTS = [...profiles.kubeadm.hosts];
export const CONTROL_PLANES = HOSTS.filter((host) => host.startsWith("cp"));
export const NODES = HOSTS.filter((host) => !host.startsWith("lb"));

/** The output of a command, by host. */
export async function onEach(
    lab: ClusterLab,
    hosts: readonly string[],
    command: string,
): Promise<Record<string, string>> {
    return Object.fromEntries(
        await Promise.all(hosts.map(async (host) => [host, await lab.on(host, command)] as const)),
    );
}

/** Every entry of every host's /etc, with its mode, owner and content. */
export async function etcOfHosts(lab: ClusterLab, hosts: readonly string[] = HOSTS): Promise<string[]> {
    const list = "{ find /etc -printf '%p %y %m %u %l\\n'; find /etc -type f -exec sha256sum {} +; } | sort";
    const lists = Object.entries(await onEach(lab, hosts, list));
    return lists.flatMap(([host, text]) => text.split("\n").map((line) => `${host} ${line}`));
}

export async function assertEtcUnchanged(
    lab: ClusterLab,
    before: readonly string[],
    hosts: readonly string[] = HOSTS,
): Promise<void> {
    const [then, now] = [new Set(before), new Set(await etcOfHosts(lab, hosts))];
    const differences = {
        gone: [...then].filter((line) => !now.has(line)),
        added: [...now].filter((line) => !then.has(line)),
    };
    assert.deepEqual(differences, { gone: [], added: [] });
}

/**
 * Adds the lines and installs the packages that discovery prints, until it prints no more. Nothing is measured meanwhile, so the
 * API servers restart together.
 * @param inherent the gaps that no edit of this cluster closes
 */
export async function closeGaps(operator: Operator, inherent: readonly string[] = []): Promise<void> {
    const { lab } = operator;
    const open = async () => printedGaps(await operator.discover()).filter(({ id }) => !inherent.includes(id));
    const gaps = await open();
    if (gaps.length === 0) return;
    const restarting: string[] = [];
    for (const host of operator.hosts) {
        const own = gaps.filter(({ hosts }) => hosts.some((name) => name.split(".")[0] === host));
        for (const { install } of own) if (install !== undefined) await lab.install(host, install);
        const edits = own.flatMap((gap) => gap.edits);
        for (const file of new Set(edits.map((edit) => edit.file))) {
            const content = edits
                .filter((edit) => edit.file === file)
                .reduce(applyEdit, await lab.on(host, `cat ${file}`));
            // kubelet ignores a manifest whose name starts with a dot.
            const staged = file.replace(/[^/]+$/, ".new");
            await lab.on(
                host,
                `set -e\n${putFile(staged, content)}\nchmod --reference=${file} ${staged}; mv ${staged} ${file}`,
            );
            const unit = /^\/etc\/(haproxy|keepalived)\//.exec(file)?.[1];
            if (unit === undefined) restarting.push(host);
            else await lab.on(host, `systemctl reload ${unit}`);
        }
    }
    for (const host of restarting) await awaitRestart(lab, host);
    await operator.awaitHealthy();
    assert.deepEqual(await open(), []);
    if (restarting.length > 0) await awaitKubeProxies(operator);
}

/** After an API outage, kube-proxy resumes its watches with a backoff. Until then it routes to evicted pods, although it is ready. */
async function awaitKubeProxies({ lab, hosts }: Operator): Promise<void> {
    const service = ["--name=watched", "--port=8080", "--output=jsonpath={.spec.clusterIP}"];
    const address = (await kubectlOk(lab, "expose", "deployment/web", ...service)).trim();
    const nodes = hosts.filter((host) => !host.startsWith("lb"));
    await untilSucceeds("every node to forward a new Service", 300_000, () =>
        onEach(lab, nodes, `curl -fsS --max-time 2 http://${address}:8080/healthz`),
    );
    await kubectlOk(lab, "delete", "service/watched");
}

async function awaitRestart(lab: ClusterLab, host: string): Promise<void> {
    const isRestarted = "pgrep -f '^kube-apiserver.*--shutdown-delay' && curl -fsk https://127.0.0.1:6443/readyz";
    await untilSucceeds(`the API server of ${host} to restart`, 300_000, () => lab.on(host, isRestarted));
}
