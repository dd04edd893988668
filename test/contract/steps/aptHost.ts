import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import type { BashHost, Finished } from "../../unit/steps/bashHost";

/** A test package. Version 1 is installed, and the repository `suite` offers version 2. */
export interface TestPackage {
    readonly name: string;
    readonly suite: "stable" | "stable-security";
    readonly isHeld?: boolean;
    readonly postinst?: string;
    /** A binary that version 1 has installed. */
    readonly file?: string;
    /** The dependencies of version 2. */
    readonly depends?: string;
}

const DIRECTORIES = [
    "/etc/apt/apt.conf.d",
    "/etc/apt/preferences.d",
    "/var/lib/apt/lists/partial",
    "/var/cache/apt/archives/partial",
    "/var/lib/dpkg/updates",
    "/var/log/apt",
];

/** Gives the real apt and dpkg the host's directory as their root, and a repository in it. */
export function aptHost(host: BashHost, packages: readonly TestPackage[]): void {
    for (const directory of DIRECTORIES) mkdirSync(host.at(directory), { recursive: true });
    const options = `--root=${host.at("")} --log=/dev/null --force-not-root --force-script-chrootless --force-bad-path`;
    host.fake("dpkg", `exec /usr/bin/dpkg ${options} --force-unsafe-io "$@"`);
    host.write(
        "/apt.conf",
        `Dir "${host.at("/")}";
        Dir::State::status "${host.at("/var/lib/dpkg/status")}";
        Dir::Bin::dpkg "${host.at("/fakes/dpkg")}";
        APT::Sandbox::User "root";
        Acquire::Retries "0";
        Acquire::Languages "none";
        Dpkg::Inhibit-Shutdown "false";\n`,
    );
    const suites = ["stable", "stable-security"];
    const source = (suite: string) => `deb [trusted=yes arch=all] file:${host.at("/repository")} ${suite} main\n`;
    host.write("/etc/apt/sources.list", suites.map(source).join(""));
    for (const suite of suites) {
        const index = packages.flatMap((each) => (each.suite === suite ? [build(host, each)] : [])).join("\n");
        host.write(`/repository/dists/${suite}/main/binary-all/Packages`, index);
        const sums = `SHA256:\n ${sha256(index)} ${index.length} main/binary-all/Packages`;
        host.write(
            `/repository/dists/${suite}/Release`,
            `Suite: ${suite}\nDate: Wed, 01 Jan 2020 00:00:00 UTC\nArchitectures: all\nComponents: main\n${sums}\n`,
        );
    }
    const status = ({ name, isHeld }: TestPackage) =>
        `${control(name, 1)}Status: ${isHeld ? "hold" : "install"} ok installed\n`;
    host.write("/var/lib/dpkg/status", packages.map(status).join("\n"));
    for (const { name, file } of packages) {
        host.write(`/var/lib/dpkg/info/${name}.list`, file === undefined ? "" : `${host.at(file)}\n`);
        if (file !== undefined) host.write(file, "", 0o755);
    }
}

/** Runs a script with the host's apt. */
export function runWithApt(host: BashHost, script: string): Finished {
    return host.run(`export APT_CONFIG=${host.at("/apt.conf")}\n${script}`);
}

/** The version of each package, and whether it is held. */
export function installed(host: BashHost): Record<string, string> {
    const entries = host
        .read("/var/lib/dpkg/status")
        .matchAll(/^Package: (\S+)$(?=[^]*?^Status: (\w+))(?=[^]*?^Version: (\S+))/gm);
    return Object.fromEntries(
        [...entries].map(([, name = "", wanted, version]) => [name, `${version}${wanted === "hold" ? " held" : ""}`]),
    );
}

const sha256 = (content: string | Buffer) => createHash("sha256").update(content).digest("hex");

const control = (name: string, version: number) =>
    `Package: ${name}\nVersion: ${version}\nArchitecture: all\nMaintainer: test\nDescription: test\n`;

/** Builds version 2, and returns its entry in the repository's index. */
function build(host: BashHost, { name, postinst, depends }: TestPackage): string {
    const fields = control(name, 2) + (depends === undefined ? "" : `Depends: ${depends}\n`);
    host.write(`/build/${name}/DEBIAN/control`, fields);
    if (postinst !== undefined) host.write(`/build/${name}/DEBIAN/postinst`, `#!/bin/sh\n${postinst}\n`, 0o755);
    mkdirSync(host.at("/repository"), { recursive: true });
    const file = host.at(`/repository/${name}.deb`);
    execFileSync("dpkg-deb", ["--build", "--nocheck", "-Znone", host.at(`/build/${name}`), file], { stdio: "pipe" });
    const content = readFileSync(file);
    return `${fields}Filename: ${name}.deb\nSize: ${content.length}\nSHA256: ${sha256(content)}\n`;
}
