import { z } from "zod";
import { nameSchema } from "../../../model/fields";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { parseConfig } from "../../../model/parseConfig";
import { storedUser } from "../../../model/storedValues";
import { shellQuote } from "../../../steps/shellQuote";
import { ApiError, NoAnswerError } from "../../ports/apiErrors";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { logIn, readKubeconfig, requireAuthority } from "../../adapters/kubernetes/client/kubeconfig";
import { withSshFallback } from "../../adapters/kubernetes/client/sshFallback";
import { describeEndpoint, electsServiceAddresses } from "../../adapters/loadBalancers/design";
import { availabilityGaps } from "../../adapters/loadBalancers/gaps/availabilityGaps";
import { announcingWaits } from "../../adapters/ssh/announcingWaits";
import type { Tunnels } from "../../adapters/ssh/remote";
import type { Io } from "../../base/io";
import { givenDestination, type Login, relayHosts } from "../../discover/reachHosts";
import { discover, type Discovery } from "../../discover/discover";
import type { PreviousFile } from "../../discover/previousFile";
import { openSavedFile } from "../../discover/savedFile";
import { discoverWithoutApi } from "../../discover/withoutApi";
import { distributionOf } from "../../ports/distributions/distribution";
import { gapsText } from "../../report/gapsText";
import { userKubeconfig } from "../clusterSource";
import { openRemote } from "../openRemote";
import type { ClusterOptions } from "../options/commonOptions";

/** Options of `quorate discover`. */
export interface DiscoverOptions extends ClusterOptions {
    readonly name?: string;
    readonly balancer: readonly string[];
    readonly controlPlane: readonly string[];
    readonly save?: string;
    readonly sshUser?: string;
    readonly sshPort?: number;
    readonly sshAddress?: Readonly<Record<string, string>>;
}

const OPTIONS = z.object({
    "--name": nameSchema.optional(),
    "--balancer": z.array(givenDestination),
    "--control-plane": z.array(givenDestination),
    "--ssh-user": storedUser.optional(),
    "--ssh-address": z.record(z.string(), givenDestination),
});

const INGRESS_UNCHECKED =
    "could not check how requests reach your applications, because the cluster file has no load balancer for them; measure them during a run with --probe-ingress URL";

const repairSteps = (
    file: string,
): string => `this file serves only to repair etcd, and to renew expired certificates. Next:
  1. If certificates have expired, run \`quorate certs renew --cluster ${file}\`. If your kubeconfig has expired too, copy /etc/kubernetes/admin.conf from a control plane.
  2. If etcd has permanently lost its quorum, run \`quorate recover --cluster ${file}\`.
  3. Once every control plane works, complete the file with \`quorate discover --save ${file}\`.`;

/** The cluster file in a suggested command. */
function fileArgument({ save = "-" }: DiscoverOptions): string {
    return save === "-" ? "FILE" : shellQuote(save);
}

/** Saves or prints the cluster file, and prints the findings on standard error. @throws ConfigError, RefusedError */
export async function runDiscover(
    options: DiscoverOptions,
    io: Io,
    open: typeof openRemote = openRemote,
): Promise<void> {
    const { name, balancer, controlPlane, save, sshUser: user, sshAddress: destinations = {}, timeout } = options;
    const given = { "--name": name, "--balancer": balancer, "--ssh-user": user, "--ssh-address": destinations };
    parseConfig(OPTIONS, { ...given, "--control-plane": controlPlane }, "command line");
    const saved = save === undefined || save === "-" ? undefined : openSavedFile(save);
    const previous = saved?.previous ?? {};
    const report = (text: string) => void io.stderr.write(`quorate: ${text}\n`);
    const read =
        controlPlane.length === 0
            ? throughApi(options, previous, io)
            : (login: Login) => discoverWithoutApi({ login, name, previous, balancers: balancer }, controlPlane);
    const remote = announcingWaits(await open(options, io), report);
    try {
        const port = options.sshPort ?? (Number(previous.ssh?.port) || undefined);
        const ssh = { user: user ?? previous.ssh?.user, port };
        const found = await read({ remote, ssh, destinations, timeout, known: previous.hosts }, remote);
        if (saved === undefined) io.stdout.write(found.text);
        else report(saved.save(found.text));
        report(controlPlane.length === 0 ? summary(found) : repairSteps(fileArgument(options)));
        for (const warning of found.warnings) report(`warning: ${warning}`);
        if (controlPlane.length > 0) return;
        const gaps = await availabilityGaps(remote, found.inventory);
        const hasIngress = knowsIngress(found.inventory);
        if (gaps.length > 0) io.stderr.write(`\nRequests can fail during maintenance:\n\n${gapsText(gaps)}\n\n`);
        else report(`found no availability gaps${hasIngress ? "" : " for the API"}`);
        if (!hasIngress) report(INGRESS_UNCHECKED);
        report(
            `${saved ? "" : "save and "}review the file, then run \`quorate status --cluster ${fileArgument(options)}\``,
        );
    } finally {
        remote.close();
    }
}

/** Reads the kubeconfig at once, so that a mistake shows before any password prompt. */
function throughApi(
    options: DiscoverOptions,
    previous: PreviousFile,
    io: Io,
): (login: Login, tunnels: Tunnels) => Promise<Discovery> {
    const { name, balancer: balancers, timeout } = options;
    const source = userKubeconfig(options, io.environment, previous.context);
    const access = readKubeconfig(source);
    requireAuthority(source, access);
    const context = options.context ?? previous.context ?? source.context;
    io.stderr.write(`quorate: reading the cluster of context ${source.context} and its hosts; nothing is changed\n`);
    return async (login, tunnels) => {
        await logIn(() => access);
        const report = (line: string) => io.stderr.write(`quorate: ${line}\n`);
        const dial = withSshFallback(access.dial, {
            tunnels,
            hosts: relayHosts(login, balancers, access.server),
            report,
        });
        const api = openApiCaller({ ...access, dial }, [access.server], timeout);
        return discover({ api, access, login, context, name, balancers, previous, report }).catch((error: unknown) => {
            // Suggest a renewal: behind a load balancer, expired certificates show only as a closed connection.
            const isDown = error instanceof NoAnswerError || (error instanceof ApiError && error.code >= 500);
            if (isDown) error.message += `; ${withoutApiAdvice(options, previous)}`;
            if (error instanceof NoAnswerError)
                error.message += "; if only SSH reaches the cluster, name one node with --ssh-address NODE=DESTINATION";
            throw error;
        });
    };
}

/** The command that works over SSH alone. It keeps the options that only the operator knows. */
function withoutApiAdvice(options: DiscoverOptions, previous: PreviousFile): string {
    const file = fileArgument(options);
    if (previous.hosts)
        return `if the cluster's certificates have expired, run \`quorate certs renew --cluster ${file}\`, and if etcd has permanently lost its quorum, \`quorate recover --cluster ${file}\`; both need only SSH`;
    const { balancer, name, sshUser, sshPort, sshAddress = {} } = options;
    const given = [
        ...balancer.map((host) => ["--balancer", host]),
        ...Object.entries({ "--name": name, "--ssh-user": sshUser, "--ssh-port": sshPort }),
        ...Object.entries(sshAddress).map((pair) => ["--ssh-address", pair.join("=")]),
    ];
    const kept = given
        .map(([flag, value]) => (value === undefined ? "" : ` ${flag} ${shellQuote(String(value))}`))
        .join("");
    return `if the cluster's certificates have expired, or etcd has lost its quorum, run \`quorate discover --control-plane HOST${kept} --save ${file}\` with one control plane that SSH reaches`;
}

/** Whether the inventory has a load balancer of the applications. */
function knowsIngress(inventory: ClusterInventory): boolean {
    return inventory.hosts.some(({ ingress }) => ingress) || electsServiceAddresses(inventory);
}

function summary({ inventory }: Discovery): string {
    const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? "" : "s"}`;
    const { versions, etcd, outOfService = [] } = inventory;
    return [
        `found a ${distributionOf(inventory).name} cluster with Kubernetes ${versions.kubernetes}, ${count(inventoryHosts(inventory, "control-plane").length, "control plane")}`,
        count(inventoryHosts(inventory, "worker").length + outOfService.length, "worker"),
        `${etcd.topology} etcd ${versions.etcd}`,
        `and ${describeEndpoint(inventory)}`,
    ].join(", ");
}
