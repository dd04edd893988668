import { z } from "zod";
import { destinationSchema } from "../../../model/clusterFile";
import { nameSchema } from "../../../model/fields";
import { inventoryHosts } from "../../../model/inventory";
import { parseConfig } from "../../../model/parseConfig";
import { storedUser } from "../../../model/storedValues";
import { openApiCaller } from "../../adapters/kubernetes/apiCaller";
import { readKubeconfig } from "../../adapters/kubernetes/kubeconfig";
import type { Io } from "../../base/io";
import { discover, type Discovery } from "../../discover/discover";
import { availabilityGaps } from "../../endpoints/gaps/availabilityGaps";
import { gapsText } from "../../report/gapsText";
import { userKubeconfig } from "../clusterSource";
import { openRemote } from "../openRemote";
import type { DiscoverOptions } from "./discoverCommand";

const OPTIONS = z.object({
    "--name": nameSchema.optional(),
    "--balancer": z.array(destinationSchema),
    "--ssh-user": storedUser.optional(),
    "--ssh-address": z.record(z.string(), destinationSchema),
});

/** Prints the cluster file, and the findings on standard error. @throws ConfigError, RefusedError */
export async function runDiscover(options: DiscoverOptions, io: Io): Promise<void> {
    const { name, balancer: balancers, sshUser: user, sshPort: port, sshAddress: destinations = {}, timeout } = options;
    const given = { "--name": name, "--balancer": balancers, "--ssh-user": user, "--ssh-address": destinations };
    parseConfig(OPTIONS, given, "command line");
    const source = userKubeconfig(options, io.environment);
    const access = readKubeconfig(source);
    const api = openApiCaller(access, [access.server], timeout);
    const report = (text: string) => void io.stderr.write(`${text}\n`);
    report(`quorate: reading the cluster of context ${source.context} and its hosts; nothing is changed`);
    const remote = await openRemote(options, io);
    try {
        const ssh = { ...(user !== undefined && { user }), ...(port !== undefined && { port }) };
        const login = { remote, ssh, destinations, timeout };
        const found = await discover({ api, access, login, context: source.context, name, balancers });
        io.stdout.write(found.text);
        report(`quorate: ${summary(found)}`);
        for (const warning of found.warnings) report(`quorate: warning: ${warning}`);
        const gaps = await availabilityGaps(remote, found.inventory);
        if (gaps.length > 0) report(`\nRequests can fail during maintenance:\n\n${gapsText(gaps)}\n`);
        report("quorate: save and review the file, then run `quorate status --cluster FILE`");
    } finally {
        remote.close();
    }
}

function summary({ inventory }: Discovery): string {
    const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? "" : "s"}`;
    const { installer, versions, etcd, loadBalancers, outOfService = [] } = inventory;
    return [
        `found a ${installer} cluster with Kubernetes ${versions.kubernetes}, ${count(inventoryHosts(inventory, "control-plane").length, "control plane")}`,
        count(inventoryHosts(inventory, "worker").length + outOfService.length, "worker"),
        `${etcd.topology} etcd ${versions.etcd}`,
        `and HAProxy on ${count(loadBalancers.length, "host")}`,
    ].join(", ");
}
