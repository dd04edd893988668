import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { Duration } from "../../../model/duration";
import { attempt } from "../../../model/attempt";
import { errorLine } from "../../base/errors";
import { runProgram } from "../../base/localProgram";
import { PowerError } from "../../ports/power";
import { type Options, valueOf, without } from "./agentOptions";

// Some fence agents pass credentials to another program as arguments, which every user of the machine can see. Those
// agents never get the credentials. Their program gets them from its environment or its configuration instead.

/** What to run an agent with. */
export interface AgentCall {
    readonly options: Options;
    /** In addition to that of this process. */
    readonly environment?: Readonly<Record<string, string>>;
    /** Releases what the call has needed. */
    close?(): void;
}

/** The names of the options that hold a credential, and of those that name a command that prints it. */
const CREDENTIALS = {
    password: { names: ["password", "passwd"], scripts: ["password_script", "passwd_script"] },
    kg: { names: ["hexadecimal_kg"], scripts: [] },
    community: { names: ["community"], scripts: [] },
    privacy: { names: ["snmp_priv_passwd"], scripts: ["snmp_priv_passwd_script"] },
} as const;

type Credential = keyof typeof CREDENTIALS;
type Secrets = Partial<Record<Credential, string>>;

/** net-snmp's argument and its `snmp.conf` directive for each credential. */
const SNMP = [
    { credential: "community", flag: "c", directive: "defCommunity" },
    { credential: "password", flag: "A", directive: "defAuthPassphrase" },
    { credential: "privacy", flag: "X", directive: "defPrivPassphrase" },
] as const;

/**
 * Prepares a call in which no credential becomes an argument. The agent is recognized by its source, because each has
 * many names, such as `fence_idrac` for `fence_ipmilan`.
 * @param timeout for a `password_script`
 * @throws PowerError
 */
export async function hideSecrets(agent: string, options: Options, timeout: Duration): Promise<AgentCall> {
    // An agent that may only be executed is no script.
    const source = attempt(() => readFileSync(agent, "latin1")) ?? "";
    if (source.includes("vmware_prepare_command")) {
        const found = `${basename(agent)} shows the password to every user of this machine`;
        throw new PowerError(`${found}; use fence_vmware_rest or fence_vmware_soap`);
    }
    if (/ipmitool[-_]path/.test(source)) return forIpmitool(...(await extract(options, ["password", "kg"], timeout)));
    if (!source.includes("fencing_snmp")) return { options };
    return forNetSnmp(...(await extract(options, ["community", "password", "privacy"], timeout)));
}

/** Splits options into the others and these credentials. As in the agents, a script overrides a value. */
async function extract(options: Options, wanted: Credential[], timeout: Duration): Promise<[Options, Secrets]> {
    const secrets: Secrets = {};
    for (const credential of wanted) {
        const { names, scripts } = CREDENTIALS[credential];
        const script = valueOf(options, scripts);
        const value = script === undefined ? valueOf(options, names) : await outputOf(script, `${scripts[0]}`, timeout);
        if (value !== undefined) secrets[credential] = value;
    }
    const names = wanted.flatMap((credential) => [
        ...CREDENTIALS[credential].names,
        ...CREDENTIALS[credential].scripts,
    ]);
    return [without(options, names), secrets];
}

async function outputOf(script: string, option: string, timeout: Duration): Promise<string> {
    const result = await runProgram("/bin/sh", [], { input: script, timeout }).catch((error: unknown) => {
        throw new PowerError(`the ${option} ${errorLine(error)}`);
    });
    if (result.code !== 0) throw new PowerError(`the ${option} failed with ${result.exit}`);
    if (/[\0\n]/.test(result.stdout.trimEnd())) throw new PowerError(`the ${option} must print one line`);
    return result.stdout.trimEnd();
}

/**
 * `-E` and `-K` read the environment, and override the empty `-P` that the agent passes. `sudo_path` is the agent's only
 * way to wrap ipmitool, which needs no privileges for a BMC on the network.
 */
function forIpmitool(options: Options, { password = "", kg }: Secrets): AgentCall {
    // The key is binary. The dot keeps a trailing newline.
    const withKg = 'key=$(printf "$QUORATE_KG."); IPMI_KGKEY=${key%.} exec "$@" -E -K';
    const wrapper = `/bin/sh -c '${kg ? withKg : 'exec "$@" -E'}' sh`;
    return {
        options: [...options, ["use_sudo", "1"], ["sudo_path", wrapper]],
        environment: { IPMITOOL_PASSWORD: password, ...(kg && { QUORATE_KG: octalEscapes(kg) }) },
    };
}

/** ipmitool pads the key with zero bytes, but an environment variable cannot contain one. */
function octalEscapes(hexadecimal: string): string {
    if (!/^(0x)?([\da-f]{2})+$/i.test(hexadecimal)) throw new PowerError("hexadecimal_kg is not hexadecimal");
    const bytes = [...Buffer.from(hexadecimal.replace(/^0x/i, ""), "hex")];
    const key = bytes.slice(0, bytes.findLastIndex(Boolean) + 1);
    if (key.includes(0))
        throw new PowerError(
            "hexadecimal_kg has a zero byte, so ipmitool would show it to every user; set another key",
        );
    return key.map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}

/**
 * The agent gets placeholders, from which it infers the SNMP version and security level. A wrapper removes them from
 * the arguments, so that net-snmp uses its `snmp.conf`.
 */
function forNetSnmp(options: Options, secrets: Secrets): AgentCall {
    const given = SNMP.filter(({ credential }) => secrets[credential] !== undefined);
    if (given.length === 0) return { options };
    const flags = given.map(({ flag }) => `-${flag}`).join("|");
    const filter = `for word; do shift; case $word in ${flags}) skip=1;; *) [ "$skip" ] || set -- "$@" "$word"; skip=;; esac; done`;
    const wrapped = ["snmpget", "snmpset", "snmpwalk"].map((name) => {
        const program = valueOf(options, [`${name}_path`]) ?? name;
        return [`${name}_path`, `/bin/sh -c 'skip=; ${filter}; exec "$@"' sh ${program}`] as const;
    });
    const placeholders = given.map(({ credential }) => [CREDENTIALS[credential].names[0], "hidden"] as const);
    const lines = given.map(
        ({ credential, directive }) => `${directive} "${secrets[credential]?.replace(/["\\]/g, "\\$&")}"\n`,
    );
    const { directory, close } = volatileFile("snmp.conf", lines.join(""));
    const usual = process.env["SNMPCONFPATH"] ?? `/etc/snmp:${join(homedir(), ".snmp")}`;
    return {
        options: [...options, ...placeholders, ...wrapped],
        environment: { SNMPCONFPATH: `${usual}:${directory}` },
        close,
    };
}

/** A file in a new private directory. It links to a deleted file, so that a killed process leaves no content behind. */
function volatileFile(name: string, content: string): { directory: string; close: () => void } {
    const directory = mkdtempSync(join(tmpdir(), "quorate-power-"));
    const path = join(directory, name);
    const descriptor = openSync(path, "wx", 0o600);
    rmSync(path);
    writeFileSync(descriptor, content);
    symlinkSync(`/proc/${process.pid}/fd/${descriptor}`, path);
    const close = () => {
        rmSync(directory, { recursive: true, force: true });
        closeSync(descriptor);
    };
    return { directory, close };
}
