import { z } from "zod";
import { storedEtcdUrl, storedPort, storedText } from "./storedValues";

// These values are read from hosts that others have set up, and reach commands that root runs.
const path = storedText("an absolute path of letters, digits and ._@+-", (text) => /^(\/[\w@+][\w.@+-]*)+$/.test(text));
const unit = storedText("the name of a systemd unit", (text) => /^\w[\w.@-]*$/.test(text));

/** Where a host keeps what quorate reads and restarts. The defaults are those of hosts that quorate has installed. */
export const hostLayoutSchema = z.strictObject({
    /** The systemd unit of the container runtime. */
    runtimeUnit: unit.default("containerd"),
    apiPort: storedPort.default(6443),
    pkiDirectory: path.default("/etc/kubernetes/pki"),
    /** The API server's `--encryption-provider-config`, if another installer has set it. */
    encryptionFile: path.optional(),
    /** The unit of an etcd member that another installer runs with systemd instead of as a static pod. */
    etcdUnit: unit.optional(),
    /** Where clients on this host reach its member. The external etcd of kubeadm's guide does not listen on loopback. */
    etcdEndpoint: storedEtcdUrl.default("https://127.0.0.1:2379"),
    etcdDataDirectory: path.default("/var/lib/etcd"),
    etcdCaFile: path.default("/etc/kubernetes/pki/etcd/ca.crt"),
    /** The client certificate for `etcdctl`. */
    etcdCertFile: path.default("/etc/kubernetes/pki/etcd/healthcheck-client.crt"),
    etcdKeyFile: path.default("/etc/kubernetes/pki/etcd/healthcheck-client.key"),
});

/** See {@link hostLayoutSchema}. */
export type HostLayout = z.output<typeof hostLayoutSchema>;

const DEFAULT_LAYOUT: HostLayout = hostLayoutSchema.parse({});

/** The layout of a host of the inventory. */
export function layoutOf({ layout }: { readonly layout?: HostLayout | undefined }): HostLayout {
    return layout ?? DEFAULT_LAYOUT;
}
