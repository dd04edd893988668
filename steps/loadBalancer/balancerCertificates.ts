import type { ClusterConfig } from "../../model/clusterConfig";
import { STATUS_PORT } from "../../model/ports";
import { PREFERENCE_FILE } from "../../model/preferenceFile";
import { certificateNames } from "../controlPlane/kubeadmConfig";
import { type HostScript, loadScript } from "../hostScript";
import { CERTIFICATE_FOLDER, SEAL_HEADER } from "./behindPound";
import { ADMIN_SOCKET } from "./haproxyConfig";
import { ENSURE_HAPROXY } from "./reloadHaproxy";

const CONTROL_PLANE = `${__dirname}/../controlPlane`;
const SECRETS = loadScript(CONTROL_PLANE, "secrets.sh");

/**
 * The step on the first control plane that creates and prints the certificates of load balancers that terminate TLS.
 * Its output is secret.
 * @param kubeconfigEdition changing it reruns the step, which checks whether they expire soon
 */
export function renderMakeCertificates(config: ClusterConfig, kubeconfigEdition: number): HostScript {
    return {
        step: "make-balancer-certificates",
        settings: { certificate_names: certificateNames(config), kubeconfig_edition: kubeconfigEdition },
        body: [SECRETS, loadScript(__dirname, "makeCertificates.sh")].join("\n"),
        output: "own",
    };
}

/** The step that installs those certificates on a load balancer, from its standard input. */
export function renderTakeCertificates({ endpoint }: Pick<ClusterConfig, "endpoint">): HostScript {
    return {
        step: "balancer-certificates",
        settings: {
            admin_socket: ADMIN_SOCKET,
            folder: CERTIFICATE_FOLDER,
            seal_header: SEAL_HEADER,
            vip: endpoint.address,
            status_port: STATUS_PORT,
            preference_file: PREFERENCE_FILE,
        },
        body: [
            SECRETS,
            ENSURE_HAPROXY,
            loadScript(__dirname, "stepAside.sh"),
            loadScript(__dirname, "takeCertificates.sh"),
        ].join("\n"),
    };
}
