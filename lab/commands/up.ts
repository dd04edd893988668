import { writeCiliumManifest } from "../cilium/manifest";
import { ensureCiliumSoftware } from "../cilium/software";
import { awaitHealthy, discoverCluster } from "../cluster/quorate";
import { bringUp, bringUpWorkloads } from "../cluster/cluster";
import { forgetApplied, isApplied, programHash, recordApplied } from "../cluster/applied";
import { ensureCompiled } from "../cluster/compiled";
import { isHealthy } from "../cluster/health";
import { installOrdinary } from "../cluster/ordinaryApplication";
import { labClusterConfig } from "../cluster/stackConfig";
import { applicationHost, labWorkloadsConfig } from "../cluster/workloadsConfig";
import { exitCode } from "../errors";
import { hostInventory } from "../hosts";
import { ensureKubeadmCluster } from "../kubeadm/create";
import { apiBalancers } from "../kubeadm/variants";
import { whileLocked } from "../lock";
import { machineFacts } from "../machine";
import { type PreparedLab, prepareLab, startHosts } from "../prepare";
import { chooseProfile, labProfile } from "../profiles";
import { Progress, formatSeconds } from "../progress";
import { chooseRelease, labReleaseName } from "../releaseChoice";
import { installStateful } from "../stateful/install";
import { ensureStatefulSoftware } from "../stateful/software";
import { labNetwork } from "../topology";

const NEXT =
    "\n" +
    "Next steps:\n" +
    '  eval "$(npm run --silent lab -- env)"    then kubectl and pulumi work on the lab\n' +
    "  npm run lab -- status                    hosts and cluster\n" +
    "  npm run lab -- reboot                    reboot every host under load\n" +
    "  npm run lab -- ssh cp1                   a shell on a host\n" +
    `  curl -H "Host: ${applicationHost}" http://${labNetwork.virtualAddress}/hostname\n` +
    "                                           a pod of the application, through load balancers and ingress\n" +
    "  npm run lab -- down                      remove everything but the cache\n";

/**
 * How long load balancers and controllers get to settle after `pulumi up`. Any remaining problem shows in the status.
 */
const SETTLE_MS = 60_000;

/** The options of `up`, as typed. */
export interface UpOptions {
    readonly profile?: string;
    readonly release?: string;
    readonly etcdDisk?: boolean;
}

/** `npm run lab`: creates whatever is missing of the lab. @returns 4 if the cluster is unhealthy */
export async function up({ profile, release, etcdDisk = false }: UpOptions = {}): Promise<number> {
    const progress = new Progress();
    const started = Date.now();
    await whileLocked(async () => {
        await chooseProfile(profile);
        await chooseRelease(release);
        const lab = await prepareLab(progress, await labReleaseName());
        const { hosts, stateful, variant } = await labProfile();
        const software = stateful && (await ensureStatefulSoftware(progress));
        await ensureCompiled(progress);
        const { started: fresh } = await startHosts(lab, progress, etcdDisk);
        await cluster(lab, fresh.length > 0, progress);
        if (!variant) await progress.during("the ordinary application", () => installOrdinary({ hasIngress: true }));
        if (software) await installStateful(software, hosts, progress);
    });
    const { status, stdout, stderr } = await progress.during("cluster health checks", () => awaitHealthy(SETTLE_MS));
    process.stderr.write(stderr);
    process.stdout.write(stdout);
    if ((await labProfile()).stateful) progress.note("the workloads in the namespace tenant are broken on purpose");
    progress.note(`the lab is up after ${formatSeconds(Date.now() - started)}`);
    progress.note(NEXT);
    return isHealthy({ status, stdout }) ? exitCode.ok : status;
}

async function cluster(lab: PreparedLab, hostsAreFresh: boolean, progress: Progress): Promise<void> {
    const { cgroupVersion } = await machineFacts();
    const config = labClusterConfig(
        await hostInventory(),
        lab.bundle.sha256sums,
        cgroupVersion === 1,
        await labProfile(),
        await labReleaseName(),
    );
    const { variant, hosts } = await labProfile();
    if (variant !== undefined) {
        await ensureKubeadmCluster(config, variant, lab.image, progress);
        return progress.during("quorate discover", () => discoverCluster(apiBalancers(variant, hosts)));
    }
    const workloads = labWorkloadsConfig(config, await labProfile());
    if (hostsAreFresh) await forgetApplied();
    const { cilium } = await labProfile();
    const manifests = cilium
        ? [{ cilium: await writeCiliumManifest(await ensureCiliumSoftware(progress), config) }]
        : [];
    const hash = await programHash(config, ...manifests);
    if (await isApplied("cluster", hash)) {
        progress.note("the cluster is up to date");
    } else {
        await progress.during("pulumi up: the cluster", () => bringUp(config));
        await recordApplied("cluster", hash);
    }
    const workloadsHash = await programHash(config, workloads);
    if (await isApplied("workloads", workloadsHash)) return progress.note("its workloads are up to date");
    await progress.during("pulumi up: ingress and application", () => bringUpWorkloads(workloads));
    await recordApplied("workloads", workloadsHash);
}
