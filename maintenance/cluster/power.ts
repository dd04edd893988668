import type { InventoryHost } from "../../model/inventory";

/** What a fence agent reports. */
export type PowerState = "on" | "off";

/** A fence agent has failed, or its settings are wrong. The message contains no credentials. */
export class PowerError extends Error {
    override readonly name = "PowerError";
}

/** The command that declares a host dead. */
export function fenceCommandFor({ name, power }: Pick<InventoryHost, "name" | "power">): string {
    return `quorate fence ${name}${power === undefined ? " --is-off" : ""}`;
}
