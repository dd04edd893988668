import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { ConfigError } from "../../../model/configError";
import { hostsWithRole } from "../../../model/hosts";
import { parseInventory, type StackInventory } from "../../../model/inventory";
import { formedCluster } from "../../../steps/machines";
import { reachable } from "../../command/quorateCommand";
import { findInputs, resolveInputs } from "../../inputs";
import type { ClusterSettings } from "./config";
import type { RecordedOutputs } from "./records";

/**
 * Names the cluster that a stack without state takes over. It takes consent, because a second stack for the same hosts
 * could destroy them. It is a variable, because it applies to one update.
 */
const ADOPT = "QUORATE_ADOPT";

/**
 * The record of a stack that has lost its state, read from the cluster if {@link ADOPT} asks for that. The update then
 * has the defaults, the checks and the order of any other update of that cluster. Any other record is returned as it is.
 * @param settings the settings, as they are read without a record
 * @throws ConfigError if the variable names another cluster, or the cluster cannot be read
 */
export async function orAdopted(
    record: RecordedOutputs,
    settings: () => ClusterSettings | Promise<ClusterSettings>,
): Promise<RecordedOutputs> {
    const wanted = process.env[ADOPT];
    if (!wanted || formedCluster(record.inventory)) return record;
    const { config, access } = await settings();
    if (wanted !== config.name) throw refusal(`is ${wanted}, but this stack's cluster is named ${config.name}`);
    const [key] = await resolveInputs(findInputs([access.privateKey]));
    if ([...(access.inputs ?? []), ...(key ? [key] : [])].some(({ isKnown }) => !isKnown))
        throw refusal("needs settings that are unknown; import the resources that they come from first");
    const request = {
        purpose: "inventory",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        proxy: access.ssh.proxy,
        privateKey: key?.value,
    };
    return { inventory: await readInventory(request), kubeconfig: undefined };
}

/** The request is passed on standard input, because it may hold the private key. */
async function readInventory(request: object): Promise<StackInventory> {
    const child = spawn(process.execPath, [require.resolve("quorate/leave")]);
    child.stdin.on("error", () => undefined).end(JSON.stringify(request));
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    if (child.exitCode !== 0) throw refusal(stderr.trim().replace(/^quorate: /gm, ""));
    return parseInventory(JSON.parse(Buffer.from(stdout, "base64").toString())) as StackInventory;
}

function refusal(message: string): ConfigError {
    return new ConfigError("environment", [{ path: ADOPT, message }]);
}
