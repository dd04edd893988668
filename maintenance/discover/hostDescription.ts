import { posix } from "node:path";
import type { Duration } from "../../model/duration";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import { DESCRIBE_MANIFESTS, describeScript } from "../../steps/discover/discoverScripts";
import { execOk, type Remote, type RemoteHost } from "../adapters/ssh/remote";

/** What steps/discover/describe.sh prints, by key. Empty values are omitted, and the others are not validated. */
export type HostDescription = Readonly<Record<string, string>>;

interface Query {
    readonly timeout: Duration;
    readonly peer?: string | undefined;
    /** Whether the static pod manifests count, too. */
    readonly withManifests?: boolean;
}

/** Reads a host's identity and the settings of its running API server and etcd member. @throws RemoteError */
export async function describeHost(
    remote: Remote,
    host: RemoteHost,
    { timeout, peer, withManifests }: Query,
): Promise<HostDescription> {
    const read = (script: string) => execOk(remote, host, script, { timeout, what: "reading its settings" });
    const output = (withManifests ? await read(DESCRIBE_MANIFESTS) : "") + (await read(describeScript(peer)));
    return Object.fromEntries(
        [...output.matchAll(/^(\S+) +(\S.*)$/gm)].map(([, key = "", value = ""]) => [key, value]),
    );
}

/** An address of the host as IPv4: for an IPv6 address, that of the same interface. Undefined if the host does not have it. */
export function ownIpv4(found: HostDescription, address: string): string | undefined {
    if (found["addresses"]?.split(" ").includes(address)) return address;
    const pairs = found["ipv6"]?.split(" ").map((pair) => pair.split("="));
    return pairs?.find(([ipv6]) => ipv6 === address)?.[1];
}

/** The parts of the layout that the host's running processes show. */
export function observedLayout(found: HostDescription): { [Key in keyof HostLayout]?: HostLayout[Key] | undefined } {
    const ca = found["api.client-ca-file"];
    const [etcdCertFile, etcdKeyFile] = etcdClient(found);
    return {
        ...(found["api"] && {
            apiPort: Number(found["api.secure-port"] ?? layoutOf({}).apiPort),
            pkiDirectory: ca && posix.dirname(ca),
            encryptionFile: found["api.encryption-provider-config"],
        }),
        ...(found["etcd"] && {
            etcdUnit: found["etcd.unit"],
            etcdEndpoint: etcdEndpoint(found["etcd.listen-client-urls"]),
            etcdDataDirectory: found["etcd.data-dir"]?.replace(/\/+$/, ""),
            etcdCaFile: found["etcd.ETCDCTL_CACERT"] ?? found["etcd.trusted-ca-file"],
            etcdCertFile,
            etcdKeyFile,
        }),
    };
}

/** Kubespray names a client certificate for etcdctl, and kubeadm creates one for probes. Peers are clients of each other, too. */
function etcdClient(found: HostDescription): readonly (string | undefined)[] {
    const probe = found["etcd.healthcheck-client"];
    const pairs = [
        [found["etcd.ETCDCTL_CERT"], found["etcd.ETCDCTL_KEY"]],
        [probe && `${probe}.crt`, probe && `${probe}.key`],
        [found["api.etcd-certfile"], found["api.etcd-keyfile"]],
        [found["etcd.peer-cert-file"], found["etcd.peer-key-file"]],
    ];
    return pairs.find((pair) => pair.every(Boolean)) ?? [];
}

function etcdEndpoint(listened = ""): string | undefined {
    const urls = listened
        .split(",")
        .filter((url) => /^https:\/\/([\d.]+|\[[\da-f:]+]):/i.test(url))
        .map((url) => url.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:"));
    return urls.find((url) => /\/\/(127\.0\.0\.1|\[::1]):/.test(url)) ?? urls[0];
}
