import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { LabError, exitCode } from "../errors";
import { COMMA_LOCALE } from "../image/strangeParts";
import { stateDirectory } from "../settings";
import { type LabHost, labNetwork, managementAddress } from "../topology";
import { foldersIn } from "./folders";

// Traits make a lab host differ from a default installation, for example with another login shell or user.

/** One way in which a real site's hosts can differ from a default installation. */
export interface Trait {
    /** A description of such a host. */
    readonly is: string;
    /** Additional files, by path. */
    readonly files?: Readonly<Record<string, string>>;
    /** Variables of every login and of everything that sudo starts. */
    readonly environment?: Readonly<Record<string, string>>;
    /** Login shell of the user {@link LOGIN_USER}. */
    readonly shell?: string;
    /** The traits that it requires. */
    readonly needs?: readonly string[];
    /** Traits with which it cannot be combined. */
    readonly excludes?: readonly string[];
}

/** The login user on hosts that refuse root. */
export const LOGIN_USER = "deploy";
/** A proxy that does not exist, so anything that uses it fails. */
const DEAD_PROXY = `http://${labNetwork.gateway}:3128`;
const PROXY_VARIABLES = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"];
/** Has no final newline, like programs that set a terminal's title. */
const NOISE = `Welcome to this host
 12:00:00 up 3 days, load average: 0.42
{"changed":["noise"]}
last maintenance: `;

const home = `home/${LOGIN_USER}`;
const noise = `cat /etc/motd.noise\n`;
const loginShell = (program: string, kind: string): Trait => ({
    is: `${LOGIN_USER}'s login shell is ${kind}`,
    shell: program,
    needs: ["deploy"],
});

/** Every trait by its name. */
export const TRAITS: Readonly<Record<string, Trait>> = {
    deploy: {
        is:
            `only ${LOGIN_USER} can log in, with full sudo whose PATH lacks /usr/local; root only from the lab's ` +
            "machine, for the lab itself",
        files: {
            [`etc/sudoers.d/${LOGIN_USER}`]: `Defaults secure_path="/usr/sbin:/usr/bin:/sbin:/bin"\n${LOGIN_USER} ALL=(ALL:ALL) NOPASSWD: ALL\n`,
            "etc/ssh/sshd_config.d/05-users.conf": `AllowUsers root@${labNetwork.gateway} ${LOGIN_USER}\n`,
        },
    },
    bastioned: {
        is: `${LOGIN_USER} may not log in from the lab's machine: the bastion is the only way`,
        files: { "etc/ssh/sshd_config.d/06-bastion.conf": `DenyUsers ${LOGIN_USER}@${labNetwork.gateway}\n` },
        needs: ["deploy"],
    },
    dash: loginShell("/usr/bin/dash", "dash"),
    fish: loginShell("/usr/bin/fish", "fish"),
    csh: loginShell("/usr/bin/tcsh", "tcsh"),
    noisy: {
        is: `every login of ${LOGIN_USER} prints messages, even without a terminal`,
        files: {
            "etc/motd.noise": NOISE,
            "etc/issue.net": "Authorised users only\n",
            "etc/ssh/sshd_config.d/07-banner.conf": "Banner /etc/issue.net\n",
            // .ssh/rc runs for every shell, and the others for bash, csh and fish.
            [`${home}/.ssh/rc`]: noise,
            [`${home}/.bashrc`]: noise,
            [`${home}/.profile`]: noise,
            [`${home}/.tcshrc`]: noise,
            [`${home}/.config/fish/config.fish`]: noise,
        },
        needs: ["deploy"],
    },
    proxied: {
        is: `its environment sets an unreachable HTTP proxy (${DEAD_PROXY}), and sudo keeps it`,
        files: { "etc/sudoers.d/proxy": `Defaults env_keep += "${PROXY_VARIABLES.join(" ")}"\n` },
        environment: Object.fromEntries(PROXY_VARIABLES.map((name) => [name, DEAD_PROXY])),
    },
    comma: {
        is: `its locale is ${COMMA_LOCALE}, which uses a decimal comma`,
        files: { "etc/locale.conf": `LANG=${COMMA_LOCALE}\n` },
        environment: { LANG: COMMA_LOCALE, LC_ALL: COMMA_LOCALE },
    },
    management: {
        is: `its SSH server listens only on a second address, in ${managementAddress(labNetwork.cidr)}`,
        // That trait lets root log in only from the first network.
        excludes: ["deploy"],
    },
    "etcd-disk": { is: "its /var/lib/etcd is a 2 GiB ext4 file system of its own" },
    vm: {
        is: "a virtual machine with its own kernel: Debian 12, cgroup v2, swap, loadable modules",
        // Only the containers' image has these shells and this locale, and a virtual machine has its own disk.
        excludes: ["fish", "csh", "comma", "etcd-disk"],
    },
};

/** The traits with which a host was created; undefined if it does not exist. */
export function hostTraits(name: string, state = stateDirectory()): readonly string[] | undefined {
    const { prepared } = foldersIn(path.join(state, "hosts", name));
    return existsSync(prepared) ? readFileSync(prepared, "utf8").split(",").filter(Boolean) : undefined;
}

/** Whether a host exists and is a virtual machine. */
export function isVm(name: string): boolean {
    return hostTraits(name)?.includes("vm") ?? false;
}

/** Where a host's SSH server listens. @param state the lab's state directory */
export function sshAddress({ name, address }: LabHost, state = stateDirectory()): string {
    return hostTraits(name, state)?.includes("management") ? managementAddress(address) : address;
}

/** Parses a list of traits, such as `deploy,dash`. @throws LabError naming the problem and every known trait */
export function parseTraits(text: string): readonly string[] {
    const names = text.split(",").filter(Boolean);
    const unknown = names.filter((name) => !(name in TRAITS));
    if (unknown.length > 0) {
        const all = Object.entries(TRAITS).map(([name, { is }]) => `  ${name}: ${is}`);
        throw new LabError(
            `unknown trait ${unknown.join(" or ")}; expected one or more of\n${all.join("\n")}`,
            exitCode.usage,
        );
    }
    for (const name of names) {
        const lacking = (TRAITS[name]?.needs ?? []).filter((needed) => !names.includes(needed));
        if (lacking.length > 0)
            throw new LabError(`trait ${name} needs ${lacking.join(", ")}: add it to the list`, exitCode.usage);
        const excluded = (TRAITS[name]?.excludes ?? []).filter((other) => names.includes(other));
        if (excluded.length > 0)
            throw new LabError(`trait ${name} cannot be combined with ${excluded.join(", ")}`, exitCode.usage);
    }
    const shells = names.filter((name) => TRAITS[name]?.shell !== undefined);
    if (shells.length > 1) throw new LabError(`${shells.join(" and ")}: a user has one login shell`, exitCode.usage);
    return Object.keys(TRAITS).filter((name) => names.includes(name));
}

/** The files that traits add to a host, by path. */
export function traitFiles(names: readonly string[], authorizedKeys: string): Readonly<Record<string, string>> {
    const traits = names.map((name) => TRAITS[name] ?? { is: name });
    const environment = Object.entries(Object.assign({}, ...traits.map((trait) => trait.environment)) as object);
    return {
        ...(Object.assign({}, ...traits.map(({ files }) => files)) as Record<string, string>),
        ...(names.includes("deploy") && { [`${home}/.ssh/authorized_keys`]: `${authorizedKeys}\n` }),
        ...(environment.length > 0 && {
            "etc/environment": environment.map(([name, value]) => `${name}=${String(value)}\n`).join(""),
        }),
    };
}

/**
 * The script that root runs in a host's file system before its first boot, after {@link traitFiles}; empty if none is
 * needed.
 */
export function traitScript(names: readonly string[]): string {
    if (!names.includes("deploy")) return "";
    const shell = names.map((name) => TRAITS[name]?.shell).find((program) => program !== undefined) ?? "/bin/bash";
    return `set -e
useradd --uid 1000 --no-create-home --home-dir /${home} --shell ${shell} ${LOGIN_USER}
chown -R ${LOGIN_USER}:${LOGIN_USER} /${home}
chmod 700 /${home}/.ssh
chmod 440 /etc/sudoers.d/*
`;
}
