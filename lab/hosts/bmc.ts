import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { shellQuote } from "../../steps/shellQuote";
import { LabError } from "../errors";
import { finish } from "../process";
import { until } from "../wait";

/** The only account of a BMC. */
export const BMC_USER = "admin";

/** A simulated BMC, and the machine whose power it controls. */
export interface Bmc {
    /** For its configuration, `pid`, `commands` (`on` or `off` for each power command) and `log`. */
    readonly directory: string;
    /** On the loopback interface. */
    readonly address: string;
    readonly port: number;
    readonly password: string;
    /** A shell condition. */
    readonly isOn: string;
    /** The command that switches the power; it gets `on` or `off` as one more argument. */
    readonly switchPower: readonly string[];
}

/** Starts OpenIPMI's `ipmi_sim`, which exits with this process, and waits until it responds. @throws LabError */
export async function startBmc(bmc: Bmc): Promise<ChildProcess> {
    const file = (name: string): string => path.join(bmc.directory, name);
    // The saved state would override the password.
    rmSync(bmc.directory, { recursive: true, force: true });
    mkdirSync(bmc.directory, { recursive: true, mode: 0o700 });
    writeFileSync(file("chassis.sh"), chassisScript(bmc), { mode: 0o700 });
    writeFileSync(file("lan.conf"), lanConfig(bmc));
    writeFileSync(file("startup"), STARTUP);
    writeFileSync(file("commands"), "");
    const options = ["-n", "-c", "lan.conf", "-f", "startup", "-s", "."];
    const child = spawn("setpriv", ["--pdeathsig", "KILL", "ipmi_sim", ...options], {
        cwd: bmc.directory,
        stdio: "ignore",
    });
    writeFileSync(file("pid"), `${child.pid}\n`);
    await awaitResponse(bmc, child).catch((error: unknown) => {
        child.kill("SIGKILL");
        throw error;
    });
    return child;
}

async function awaitResponse({ address, port, password }: Bmc, child: ChildProcess): Promise<void> {
    const login = ["-I", "lanplus", "-C", "3", "-H", address, "-p", String(port), "-U", BMC_USER, "-E"];
    const words = [...login, "-N", "1", "-R", "1", "chassis", "power", "status"];
    const what = `the BMC at ${address}:${port}`;
    await until({
        what: `${what} to respond`,
        deadlineMs: 60_000,
        observe: () => finish("ipmitool", words, { env: { IPMI_PASSWORD: password } }),
        satisfied: ({ status }) => status === 0 || child.exitCode !== null,
        describe: ({ stderr }) => stderr,
    });
    if (child.exitCode !== null) throw new LabError(`${what} exited with ${child.exitCode}; is the port in use?`);
}

/** One management controller, of a chassis. */
const STARTUP = `mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 1 1 0 0x80 0 0
mc_enable 0x20
`;

function lanConfig({ address, port, password }: Bmc): string {
    return `name "lab"
set_working_mc 0x20
startlan 1
addr ${address} ${port}
priv_limit admin
allowed_auths_admin md5
guid 00000000000000000000000000000001
endlan
chassis_control "./chassis.sh"
user 2 true "${BMC_USER}" "${password}" admin 16 md5
`;
}

/**
 * `ipmi_sim` does not respond while this script runs, so the power is switched in the background. Meanwhile the status
 * is on, because off must mean that nothing runs any more.
 */
function chassisScript({ isOn, switchPower }: Bmc): string {
    return `#!/bin/sh
case "$*" in
"get power")
    if flock --nonblock switching true && ! { ${isOn}; }; then echo power:0; else echo power:1; fi
    exit ;;
"set power 0") state=off ;;
"set power 1") state=on ;;
*) echo "$*" >>commands; exit 1 ;;
esac
echo $state >>commands
flock --close switching ${switchPower.map(shellQuote).join(" ")} $state </dev/null >>log 2>&1 &
`;
}
