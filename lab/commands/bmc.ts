import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { shellQuote } from "../../steps/shellQuote";
import { projectDirectory } from "../cluster/pulumi";
import { hasCluster } from "../cluster/quorate";
import { LabError } from "../errors";
import { BMC_USER, startBmc } from "../hosts/bmc";
import { hostCgroups, machineCgroups } from "../hosts/cgroups";
import { labProfile } from "../profiles";
import { bmcPrograms, ensurePrograms } from "../programs";
import { Progress } from "../progress";
import { statePath } from "../settings";
import { bmcPort, findHost } from "../topology";

/** `npm run lab -- bmc`: runs a BMC for each host of the lab until it is interrupted. */
export async function bmc(): Promise<void> {
    if (!hasCluster()) throw new LabError("there is no lab to give BMCs to; create it: npm run lab");
    await ensurePrograms(bmcPrograms, new Progress());
    const { hosts } = await labProfile();
    const [address, password] = ["127.0.0.1", randomBytes(8).toString("hex")];
    const interrupted = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
    const lab = ["env", "-C", projectDirectory, process.execPath, ...process.execArgv, "lab/main.ts"];
    for (const host of hosts) {
        const groups = hostCgroups(machineCgroups(), host).map(shellQuote).join(" ");
        await startBmc({
            directory: statePath("bmc", host),
            address,
            port: bmcPort(findHost(host)),
            password,
            isOn: `grep -rqs --include=cgroup.procs . ${groups}`,
            // The lab refuses concurrent changes.
            switchPower: ["flock", "--close", statePath("bmc", "switching"), ...lab, "power", host],
        });
    }
    const optionsFile = statePath("bmc", "options");
    const options = { ip: address, username: BMC_USER, password, lanplus: 1, cipher: 3, power_timeout: 60 };
    const lines = Object.entries(options).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(optionsFile, lines.join(""), { mode: 0o600 });
    console.log(`power: { agent: /usr/sbin/fence_ipmilan, optionsFile: ${optionsFile} }`);
    for (const host of hosts) console.log(`${host}: power: { options: { ipport: ${bmcPort(findHost(host))} } }`);
    console.log("The BMCs are running; Ctrl-C stops them.");
    await interrupted;
}
