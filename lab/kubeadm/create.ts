import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import {
    type ClusterConfig,
    type ClusterConfigInput,
    type HostConfig,
    hostsWithRole,
    nodeHosts,
} from "../../model/clusterConfig";
import { isApplied, recordApplied } from "../cluster/applied";
import { kubectl } from "../cluster/kubectl";
import { installOrdinary } from "../cluster/ordinaryApplication";
import { ensureCertificate } from "../cluster/tls";
import { kubeconfigPath } from "../environment";
import { LabError } from "../errors";
import { resetHosts } from "../hosts";
import { sshConfigPath } from "../hosts/keys";
import { type HostImage, releaseOnHost } from "../image/hostImage";
import type { Progress } from "../progress";
import { labReleaseName } from "../releaseChoice";
import { statePath } from "../settings";
import { untilSucceeds } from "../wait";
import { webManifest } from "./application";
import { balancerScript, openHealthCheckPorts } from "./balancers";
import { dualStack, dualStackFlannel, nodeAddresses } from "./dualStack";
import { nodeName, onHost, putFile, renderSshConfig } from "./hostShell";
import {
    caHashFrom,
    documents,
    type InitChanges,
    newSecrets,
    podNetwork,
    renderInit,
    renderJoin,
} from "./kubeadmConfig";
import { cniScript, nodeScript, POD_SUBNETS, usesDefaultTags } from "./nodes";
import type { Part, Site } from "./part";
import { downloadVariant, variantConfig, type VariantName, VARIANTS } from "./variants";

const DEADLINE_MS = 300_000;

/**
 * Creates the cluster as an operator would who follows kubeadm's guide to high availability, unless it exists. kubeadm cannot resume,
 * so after a failure or a reset it starts again on new hosts.
 * @param input gives the hosts, addresses and versions
 */
export async function ensureKubeadmCluster(
    input: ClusterConfigInput,
    variant: VariantName,
    image: HostImage,
    progress: Progress,
): Promise<void> {
    await writeFile(sshConfigPath(), renderSshConfig(), { mode: 0o600 });
    if (await isApplied("cluster", variant)) return progress.note("the cluster exists");
    await downloadVariant(variant, progress);
    const config = variantConfig(input, variant);
    const started = statePath("kubeadm-started");
    const names = config.hosts.map(({ name }) => name);
    if (existsSync(started)) await progress.during("new hosts", () => resetHosts(names, image));
    await writeFile(started, "");
    const release = await labReleaseName();
    const bundle = releaseOnHost(release);
    const certificate = await ensureCertificate();
    const parts: readonly Part[] = VARIANTS[variant].parts;
    const containerd = parts.find((part) => part.containerd)?.containerd;
    const isDualStack = parts.includes(dualStack);
    const prepare = (host: HostConfig) =>
        onHost(
            host,
            host.role === "load-balancer"
                ? balancerScript(config, host, certificate, isDualStack)
                : nodeScript(release, containerd),
        );
    await progress.during("packages and load balancers", () => Promise.all(config.hosts.map(prepare)));
    await initAndJoin({ config, bundle, progress }, parts);
    await progress.during("pod network and applications", () => startWorkloads(config, isDualStack));
    await recordApplied("cluster", variant);
}

async function beforeInit(site: Site, parts: readonly Part[]): Promise<InitChanges> {
    const cluster = usesDefaultTags(await labReleaseName()) ? { dns: {}, etcd: { local: {} } } : {};
    const all = { cluster, kubelet: {}, kubeProxy: {} };
    for (const part of parts) {
        const changes = (await part.beforeInit?.(site)) ?? {};
        Object.assign(all.cluster, changes.cluster);
        Object.assign(all.kubelet, changes.kubelet);
        Object.assign(all.kubeProxy, changes.kubeProxy);
    }
    return all;
}

async function initAndJoin(site: Site, parts: readonly Part[]): Promise<void> {
    const { config, progress } = site;
    const [first, ...others] = hostsWithRole(config, "control-plane");
    if (first === undefined) throw new LabError("the profile has no control plane");
    const secrets = newSecrets();
    const node = (host: HostConfig) => ({
        ...host,
        name: nodeName(host),
        ...(parts.includes(dualStack) && { addresses: nodeAddresses(host) }),
    });
    const kubeadm = (host: HostConfig, command: string, settings: string) =>
        onHost(
            host,
            `${putFile("/root/kubeadm.yaml", settings, "0600")}\nkubeadm ${command} --config /root/kubeadm.yaml`,
        );
    const caHash = await progress.during("kubeadm init", async () => {
        const settings = renderInit(config, node(first), secrets, await beforeInit(site, parts));
        return caHashFrom(await kubeadm(first, "init --upload-certs", settings));
    });
    await writeFile(kubeconfigPath(), await onHost(first, "cat /etc/kubernetes/admin.conf"), { mode: 0o600 });
    const join = (host: HostConfig) => kubeadm(host, "join", renderJoin(config, node(host), secrets, caHash));
    await progress.during("kubeadm join", async () => {
        await Promise.all(hostsWithRole(config, "worker").map(join));
        // etcd accepts one new member at a time.
        for (const host of others) await join(host);
    });
    for (const part of parts)
        await untilSucceeds("the variant's own changes", DEADLINE_MS, async () => part.afterJoin?.(site));
}

async function startWorkloads(config: ClusterConfig, isDualStack: boolean): Promise<void> {
    const retried = (words: readonly string[], input = "") =>
        untilSucceeds(`kubectl ${words.join(" ")}`, DEADLINE_MS, () => kubectl(words, { input }));
    const rollout = (verb: string, object: string, namespace = "kube-system") =>
        retried(["--namespace", namespace, "rollout", verb, object, ...(verb === "status" ? ["--timeout=60s"] : [])]);
    await retried(
        ["apply", "--filename", "-"],
        isDualStack ? documents(...dualStackFlannel(config)) : podNetwork(config),
    );
    await rollout("status", "daemonset/flannel");
    await Promise.all(
        nodeHosts(config).map(async (host) => {
            const subnets = await retried(["get", "node", nodeName(host), POD_SUBNETS]);
            await onHost(host, cniScript(subnets));
        }),
    );
    await retried(["wait", "--for=condition=Ready", "nodes", "--all", "--timeout=60s"]);
    if (hostsWithRole(config, "worker").length === 0)
        await retried(["taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-"]);
    // Restart CoreDNS to spread its pods: both were scheduled on the first node that became Ready.
    await rollout("restart", "deployment/coredns");
    await retried(["apply", "--filename", "-"], webManifest());
    await installOrdinary({ hasIngress: false });
    await openHealthCheckPorts(config);
    await rollout("status", "deployment/coredns");
    await rollout("status", "deployment/web", "default");
}
