import { Duration } from "../../../model/duration";
import { groupBy } from "../../../model/groupBy";
import { inventoryHosts, inventoryMembers, type InventoryHost } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import {
    certifiedHosts,
    endsBy,
    NEEDED_TO_SERVE,
    SHOWN_BY_API,
    type HostCertificates,
} from "../../cluster/certificates";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { askToBegin, mustAsk } from "../../command/agreement";
import { dataFormat } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { finishAtSignal } from "../../command/finishAtSignal";
import type { Io } from "../../base/io";
import type { MaintenanceCluster } from "../../command/maintenanceCluster";
import { readCertificates } from "../../facts/takeOut/readCertificates";
import { ApiError } from "../../adapters/kubernetes/apiCaller";
import { dataText } from "../../report/dataText";
import type { RunPlan } from "../../engine/plan";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { until } from "../../base/until";
import { isOpen, parseWindow } from "../../base/window";
import type { CertsOptions } from "./certsCommand";

type Say = (line: string) => void;

const SUBJECT = "renewal of ended certificates";
/** From the first API server that is ready, until the one that is asked is. */
const ANSWER_DEADLINE = Duration.seconds(60);

/**
 * Where no API server answers because certificates of control planes or of etcd have ended: makes them anew over SSH alone, on all of them
 * at once, for they serve nobody. No lock keeps others out, as there is none without an API; each host carries its part out by itself, and
 * once if several ask for it.
 * @returns the exit status; undefined where the API answers, or nothing that is meant has ended
 * @throws RefusedError before anything is stopped
 * @throws InterruptedError when it was not agreed to
 */
export async function renewEnded(
    cluster: MaintenanceCluster,
    options: CertsOptions,
    io: Io,
): Promise<number | undefined> {
    const ports = cluster.ports(undefined, () => undefined);
    if (await isAnswered(ports)) return undefined;
    const hosts = await endedHosts(cluster, options, ports);
    if (hosts.length === 0) return undefined;
    const ended = hosts.map(({ name }) => name);
    const found = `no API server answers, and certificates of ${ended.join(", ")} have ended`;
    const text = `Would renew certificates over SSH, for ${found}.\nAPI servers, etcd members and kubelets of these hosts begin anew at the same time; pods go on.`;
    if (options.dryRun) {
        const steps = [...groupBy(hosts, ({ role }) => role)].map(([role, alike]) => ({
            role,
            hosts: alike.map(({ name }) => name),
        }));
        const plan: RunPlan = { steps, skipped: [] };
        const format = dataFormat(options);
        io.stdout.write(format === undefined ? `${text}\n` : dataText(plan, format));
        return EXIT.ok;
    }
    const say = (line: string) => io.stderr.write(`quorate: ${line}\n`);
    if (options.window !== undefined && !isOpen(parseWindow(options.window), ports.clock.now())) {
        say(`${found}; nothing was changed, because the window ${options.window} is closed`);
        return EXIT.outsideWindow;
    }
    if (mustAsk(options) && io.ask) await askToBegin(text, io.ask);
    finishAtSignal(io, "the renewal", "hosts with certificates that have ended");
    await renewTogether(ended, ports, say);
    sayWhatIsNext(cluster, ports.clock.now(), say);
    return EXIT.ok;
}

/** Those that are meant. @throws RefusedError while an API server serves, or when too few can be asked for the API to come back */
async function endedHosts(
    { inventory }: MaintenanceCluster,
    { host: meant }: CertsOptions,
    ports: ClusterPorts,
): Promise<InventoryHost[]> {
    const servers = certifiedHosts(inventory).filter(({ role }) => role === "control-plane" || role === "etcd");
    const found = await readCertificates(
        servers.map(({ name }) => name),
        ports,
    );
    const hasEnded = (name: string, paths: readonly string[]) => {
        const said = found[name];
        if (!Array.isArray(said)) return false;
        return endsBy(
            said.filter(({ path }) => paths.includes(path)),
            ports.clock.now(),
        );
    };
    const ended = servers.filter(
        ({ name }) => hasEnded(name, NEEDED_TO_SERVE) && (meant.length === 0 || meant.includes(name)),
    );
    if (ended.length === 0) return [];
    const accepted = inventoryHosts(inventory, "control-plane").filter(({ name }) => !hasEnded(name, [SHOWN_BY_API]));
    await refuseWhileServing(accepted, ports);
    refuseWithoutQuorum(inventoryMembers(inventory), found);
    return ended;
}

/** This machine may have no way to an API that others use. @param accepted those whose clients accept what they show */
async function refuseWhileServing(accepted: readonly InventoryHost[], { hosts }: ClusterPorts): Promise<void> {
    const why = await Promise.all(accepted.map(({ name }) => hosts.unreadyApiServer(name).catch(errorLine)));
    const serving = accepted.filter((_, index) => why[index] === "").map(({ name }) => name);
    if (serving.length === 0) return;
    const seen = `the API answers on ${serving.join(", ")}, but not from here`;
    const next = "nothing was changed; run it on a machine that reaches the API, where hosts are renewed one by one";
    throw new RefusedError(SUBJECT, [seen], next);
}

/** A refusal is an answer, too. */
async function isAnswered({ lease }: ClusterPorts): Promise<boolean> {
    const isRefusal = (error: unknown) =>
        error instanceof StoredFormatError || (error instanceof ApiError && error.code < 500);
    return lease.read().then(() => true, isRefusal);
}

/** etcd needs more than half of its members, and the API needs etcd. */
function refuseWithoutQuorum(members: readonly InventoryHost[], found: HostCertificates): void {
    const unread = members.flatMap(({ name }) => {
        const said = found[name];
        return typeof said === "string" ? [`${name} cannot be asked (${said})`] : [];
    });
    if (unread.length * 2 < members.length) return;
    const next = `nothing was changed; more than half of the ${members.length} members of etcd are needed: bring them back, then run again`;
    throw new RefusedError(SUBJECT, unread, next);
}

async function renewTogether(hosts: readonly string[], ports: ClusterPorts, say: Say): Promise<void> {
    const { certificates, clock } = ports;
    const prepared = await failuresOf(hosts, (host) => certificates.prepare(host));
    if (prepared.length > 0)
        throw new RefusedError(SUBJECT, prepared, "nothing was stopped; run again when this is mended");
    const failures = await failuresOf(hosts, async (host) => {
        await certificates.renewInPlace(host, (line) => say(`${host}: ${line}`));
        say(`${host} has new certificates`);
    });
    if (failures.length > 0)
        throw new Error(`${SUBJECT}: ${failures.join("; ")}; see to these hosts, then run \`quorate status\``);
    await until({
        what: "the API to answer",
        deadline: ANSWER_DEADLINE,
        clock,
        observe: () => isAnswered(ports),
        satisfied: (answers) => answers,
        describe: () => "no API server answers",
    });
}

function sayWhatIsNext(cluster: MaintenanceCluster, now: Date, say: Say): void {
    if (cluster.ownCertificates().some(({ notAfter }) => notAfter.getTime() <= now.getTime()))
        say("the certificate in your kubeconfig has ended, too: run `pulumi up`, which brings a new one");
    say("the API answers again; run `quorate certs renew --within 30d` for the other hosts");
}

async function failuresOf(hosts: readonly string[], work: (host: string) => Promise<void>): Promise<string[]> {
    const results = await Promise.allSettled(hosts.map(work));
    return results.flatMap((result) => (result.status === "rejected" ? [errorLine(result.reason)] : []));
}
