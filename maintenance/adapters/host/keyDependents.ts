import type { V1ObjectMeta } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { type ClusterInventory, hasMember } from "../../../model/inventory";
import { readEach } from "../../base/concurrently";
import { errorLine } from "../../base/errors";
import { qualifiedName } from "../../drain/objects/podView";
import { orUndefined } from "../../ports/apiErrors";
import type { KeyDependents } from "../../ports/rotation";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { listPages, METADATA_ONLY } from "../kubernetes/client/freshReads";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

/** The programs on control planes and etcd hosts that read the rotated files. The last two are quorate's probes. */
const OWN_CLIENTS = ["kube-apiserver", "etcd", "etcdctl", "openssl", "curl"];

/** Observes, over SSH and the API, what a rotation affects or depends on. */
export function openKeyDependents(remote: Remote, inventory: ClusterInventory, api: ApiCaller): KeyDependents {
    // The default parser drops managedFields.
    const list = (resource: string) =>
        listPages<{ metadata: V1ObjectMeta }>(api, { path: `/api/v1/${resource}`, accept: METADATA_ONLY }, (body) =>
            JSON.parse(body.toString()),
        );
    return {
        etcdClients: () => etcdClients(remote, inventory),
        async pulumiObjects(resource) {
            return (await list(resource))
                .filter(({ metadata }) => metadata.managedFields?.some(({ manager }) => manager?.startsWith("pulumi")))
                .map(({ metadata: { namespace, name = "" } }) => (namespace ? `${namespace}/${name}` : name));
        },
        async secretBlockers() {
            // Webhooks select by namespace and labels, so one Secret stands for all that are like it.
            const samples = new Map(
                (await list("secrets")).map(({ metadata }) => [
                    [metadata.namespace, ...Object.keys(metadata.labels ?? {})].join(),
                    metadata,
                ]),
            );
            const found = await readEach([...samples.values()], (secret) => blockerOf(api, secret));
            return [...new Map(found.flat())].map(([blocker, secret]) => `${blocker} (for example of ${secret})`);
        },
    };
}

/** Tries the empty patch that re-encrypts a Secret. A denial's own text may quote the Secret, so only the name is kept. */
async function blockerOf(api: ApiCaller, metadata: V1ObjectMeta): Promise<[blocker: string, secret: string][]> {
    const request = {
        method: "PATCH",
        path: `/api/v1/namespaces/${metadata.namespace}/secrets/${metadata.name}`,
        query: { dryRun: "All" },
        accept: METADATA_ONLY.replace("List", ""),
        contentType: "application/merge-patch+json",
        body: "{}",
    } as const;
    try {
        await orUndefined(api.call(request, { isAdmitted: true }));
        return [];
    } catch (error) {
        const [blocker] = /webhook "[^"]+"|ValidatingAdmissionPolicy '[^']+'/.exec(errorLine(error)) ?? [];
        if (blocker === undefined) throw error;
        return [[blocker, qualifiedName({ metadata })]];
    }
}

async function etcdClients(remote: Remote, inventory: ClusterInventory): Promise<string[]> {
    const { run } = openHostScripts(remote, inventory, Duration.seconds(30));
    const ports = new Set(inventory.etcd.members.map(({ clientUrl }) => new URL(clientUrl).port));
    const filter = [...ports].map((port) => `sport = :${port} or dport = :${port}`).join(" or ");
    const command = `timeout 20 ss -Htnp state established '( ${filter} )'`;
    const servers = inventory.hosts.filter(({ name, role }) => role === "control-plane" || hasMember(inventory, name));
    const socketsOn = async (host: string) =>
        (await run(host, command, "listing etcd's connections")).split("\n").flatMap((line) => {
            const [, , local, peer] = line.replaceAll(/\[|\]|::ffff:/g, "").split(/\s+/);
            if (local === undefined || peer === undefined) return [];
            const isIncoming = ports.has(local.replace(/.*:/, ""));
            const [client, server] = isIncoming ? [peer, local] : [local, peer];
            const address = client.replace(/:\d+$/, "");
            const isLoopback = /^(127\.|::1$)/.test(address);
            const from = isLoopback ? host : inventory.hosts.find((each) => each.address === address)?.name;
            const program = /"([ -~]*?)"/.exec(line)?.[1];
            return [{ id: [from, client, server].join(), isIncoming, address, from, program }];
        });
    const sockets = async () => (await Promise.all(servers.map(({ name }) => socketsOn(name)))).flat();
    // The hosts do not respond at the same moment. A connection that is open before and after has both its ends in between.
    const [before, between, after] = [await sockets(), await sockets(), await sockets()];
    const clients = before
        .filter(({ id, isIncoming }) => isIncoming && after.some((socket) => socket.isIncoming && socket.id === id))
        .flatMap(({ id, address, from }) => {
            // A pod's connection may have its node's address, but is not among that node's sockets.
            const program = between.find((socket) => socket.id === id && !socket.isIncoming)?.program;
            if (program !== undefined && OWN_CLIENTS.includes(program)) return [];
            return from === undefined ? address : `${program ?? "a pod or process"} on ${from}`;
        });
    return [...new Set(clients)].sort();
}
