import { hostsWithRole } from "../../model/clusterConfig";
import { onHost } from "./hostShell";
import type { Part } from "./part";

const REQUEST =
    "openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -addext keyUsage=critical,keyCertSign,digitalSignature";

/** Commands that create a cluster CA in a directory, signed by a root that is then deleted: ca.crt holds only the intermediate. */
export function intermediateCaScript(directory: string): string {
    return `mkdir -p ${directory} && cd ${directory}
${REQUEST} -subj '/CN=Lab Root CA' -keyout root.key -out root.crt 2>/dev/null
${REQUEST} -subj /CN=kubernetes -CA root.crt -CAkey root.key -keyout ca.key -out ca.crt 2>/dev/null
rm root.key root.crt`;
}

/** The cluster's CA is an intermediate below a company's root. kubeadm uses the CA that it finds. */
export const companyCa: Part = {
    async beforeInit({ config }) {
        for (const first of hostsWithRole(config, "control-plane").slice(0, 1))
            await onHost(first, intermediateCaScript("/etc/kubernetes/pki"));
    },
};
