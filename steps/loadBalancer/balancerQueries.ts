import { balancerUnits, type InventoryLoadBalancer } from "../../model/inventory";
import { KEEPALIVED_RETURN } from "../handWritten/handWrittenScripts";
import { shellQuote } from "../shellQuote";

/** Prints the states of a load balancer's units, and then the listening addresses, one per line. */
export function balancerStatesScript(balancer: InventoryLoadBalancer): string {
    const stoppable = "keepalivedUnit" in balancer ? balancer.keepalivedUnit : undefined;
    // A keepalived that the run has stopped counts as active, because the run starts it only once the other units
    // serve.
    const states = balancerUnits(balancer).map((unit) =>
        unit === stoppable
            ? `systemctl is-active --quiet ${KEEPALIVED_RETURN}.timer && echo active || systemctl is-active ${unit}`
            : `systemctl is-active ${unit}`,
    );
    return [...states, "ss -Hltn | awk '{ print $4 }'"].join("; ");
}

/**
 * Runs `poundctl` commands, then prints Pound's state as JSON, and its connections to these servers.
 * @param commands such as `disable /web/web/0`
 */
export function poundServersScript(
    controlSocket: string,
    servers: readonly { readonly address: string; readonly port: number }[],
    commands: readonly string[],
): string {
    const control = `poundctl -s ${shellQuote(controlSocket)}`;
    const peers = servers.map(({ address, port }) => `dst ${address}:${port}`).join(" or ");
    return [
        "set -e",
        ...commands.map((command) => `${control} ${command} >&2`),
        `${control} -j list`,
        "echo",
        `ss -HtinO state established ${shellQuote(`( ${peers} )`)}`,
    ].join("\n");
}
