import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { findHost } from "../../lab/topology";
import type { StepRequest, StepOutcome } from "./detachedStepDriver";
import type { HostsLab } from "./hostsLab";
import { TYPESCRIPT } from "../runner/typescript";

const DRIVER = [...TYPESCRIPT, path.join(__dirname, "detachedStepDriver.ts")];

/**
 * The connection options of a step: the SSH user, an optional bastion, and whether the step runs inside the SSH
 * session.
 */
export interface ConnectionOptions {
    readonly user: string;
    readonly bastion?: true;
    readonly attached?: true;
}

/** Runs a script on a host as `quorate` does, from the lab's network. */
export async function driveStep(
    lab: HostsLab,
    name: string,
    script: string,
    way: ConnectionOptions,
): Promise<StepOutcome> {
    const keys = path.join(lab.state, "keys");
    const sshSettingsOf = (host: string) => {
        const key = readFileSync(path.join(keys, `host_${host}.pub`), "utf8");
        return { user: way.user, port: 22, hostKey: key.split(" ").slice(0, 2).join(" ") };
    };
    const order: StepRequest = {
        keyFile: path.join(keys, "id_ed25519"),
        host: { name, address: findHost(name).address, ssh: sshSettingsOf(name) },
        ...(way.bastion && { proxy: { host: findHost("bastion").address, ...sshSettingsOf("bastion") } }),
        script,
        ...(way.attached && { attached: true }),
    };
    const { stdout, stderr } = await lab.inNamespace(["node", ...DRIVER, JSON.stringify(order)]);
    assert.notEqual(stdout, "", stderr);
    return JSON.parse(stdout) as StepOutcome;
}
