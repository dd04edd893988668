import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { discardHost, hostKey, isRunning, resetHosts } from "../../../lab/hosts";
import { hostFolders } from "../../../lab/hosts/folders";
import { whileLocked } from "../../../lab/lock";
import { prepareLab } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import { stateDirectory } from "../../../lab/settings";
import { findHost } from "../../../lab/topology";
import { type BootedMachine, deletionsFile } from "./plan";

const idFile = (machine: string): string => path.join(hostFolders(machine).directory, "instance-id");

/** Boots an empty lab host with a new host key. */
async function create(machine: string, id: string): Promise<void> {
    if (isRunning(machine)) throw new Error(`cannot create ${id}: a machine is running at the address of ${machine}`);
    const { image } = await prepareLab(new Progress());
    await resetHosts([machine], image, { newKeys: true });
    writeFileSync(idFile(machine), id);
    const booted: BootedMachine = { address: findHost(machine).address, hostKey: await hostKey(machine) };
    console.log(JSON.stringify(booted));
}

/** Does nothing if the machine is gone, even if another one has its address by now. */
async function remove(machine: string, id: string): Promise<void> {
    if (!existsSync(idFile(machine)) || readFileSync(idFile(machine), "utf8") !== id) return;
    const isMember = existsSync(path.join(hostFolders(machine).root, "var/lib/quorate/owner"));
    appendFileSync(deletionsFile(stateDirectory()), `${machine} ${isMember ? "member" : "reset"}\n`);
    await discardHost(machine);
}

/** The lab as a provider of machines, run in the lab's network: create|delete LAB_HOST ID */
async function main([action, machine = "", id = ""]: readonly string[]): Promise<void> {
    if (action !== "create" && action !== "delete") throw new Error(`unknown action ${action}`);
    await whileLocked(() => (action === "create" ? create : remove)(machine, id));
}

void main(process.argv.slice(2));
