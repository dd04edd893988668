import { loadScript, type ShellSettings } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { dnsQuery } from "./dnsQuery";

/** Every target must respond this many times in a row. */
export const ROUNDS = 5;
/** While the network is still coming up, the targets are first tried up to this many times with a short timeout. */
const QUICK_ROUNDS = 40;

const ASK_NETWORK = loadScript(__dirname, "askNetwork.sh");

/** A pod's port on another node. */
export interface NetworkTarget {
    readonly pod: string;
    readonly address: string;
    readonly port: number;
}

/**
 * Prints the first target that does not respond, and stops; prints nothing on success.
 * @param dns the address of the cluster's DNS Service, if there is one
 * @param domain the cluster's domain
 */
export function networkScript(targets: readonly NetworkTarget[], dns: string | undefined, domain: string): string {
    const pods = targets.map(({ pod, address, port }) => `${pod} ${address} ${port}`);
    return maintenanceScript("ask-network", { pods, ...networkSettings(dns, domain) }, ASK_NETWORK);
}

/**
 * {@link networkScript} as the shell function `ask_network 'POD ADDRESS PORT'...`, for a step that has {@link
 * networkSettings}.
 */
export const ASK_NETWORK_FUNCTION = `ask_network() (\nset +euo pipefail\npods=("$@")\n${ASK_NETWORK})\n`;

/** What the probes need besides the pods. */
export function networkSettings(dns: string | undefined, domain: string): ShellSettings {
    const name = `kubernetes.default.svc.${domain}`;
    return { dns: dns ?? "", name, question: octal(dnsQuery(name)), quick_rounds: QUICK_ROUNDS, rounds: ROUNDS };
}

/** Octal escapes for printf. */
function octal(bytes: Buffer): string {
    return [...bytes].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}
