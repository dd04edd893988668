import { z } from "zod";
import { storedEtcdUrl, storedPort, storedText, storedUnit } from "./storedValues";

// These values are read from hosts that others have set up, and reach commands that root runs.
const path = storedText("an absolute path of letters, digits and ._@+-", (text) => /^(\/[\w@+][\w.@+-]*)+$/.test(text));

/** Where a host keeps what quorate reads and restarts. The defaults are those of hosts that quorate has installed. */
export const hostLayoutSchema = z.strictObject({
    runtimeUnit: storedUnit.default("containerd").describe("The systemd unit of the container runtime."),
    apiPort: storedPort.default(6443).describe("The API server's `--secure-port`."),
    pkiDirectory: path.default("/etc/kubernetes/pki").describe("kubeadm's `certificatesDir`."),
    encryptionFile: path.optional().describe("The host's path of the API server's `--encryption-provider-config`."),
    etcdUnit: storedUnit.optional().describe("etcd's systemd unit; omit it for a static pod."),
    etcdEndpoint: storedEtcdUrl
        .default("https://127.0.0.1:2379")
        .describe("Where clients on this host reach its etcd member."),
    etcdDataDirectory: path.default("/var/lib/etcd").describe("The host's path of etcd's data."),
    etcdCaFile: path.default("/etc/kubernetes/pki/etcd/ca.crt").describe("etcd's CA certificate."),
    etcdCertFile: path
        .default("/etc/kubernetes/pki/etcd/healthcheck-client.crt")
        .describe("The client certificate for `etcdctl`."),
    etcdKeyFile: path
        .default("/etc/kubernetes/pki/etcd/healthcheck-client.key")
        .describe("That certificate's private key."),
});

/** See {@link hostLayoutSchema}. */
export type HostLayout = z.output<typeof hostLayoutSchema>;

const DEFAULT_LAYOUT: HostLayout = hostLayoutSchema.parse({});

/** The layout of a host of the inventory. */
export function layoutOf({ layout }: { readonly layout?: HostLayout | undefined }): HostLayout {
    return layout ?? DEFAULT_LAYOUT;
}
