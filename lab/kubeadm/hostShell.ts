import { posix } from "node:path";
import type { HostConfig } from "../../model/clusterConfig";
import { knownHostsPath, privateKeyPath, sshOptions } from "../hosts/keys";
import { run } from "../process";
import { labHosts } from "../topology";

/** The name of a host's node. It differs from the host name and from the name in HAProxy, as at many sites. */
export function nodeName({ name }: Pick<HostConfig, "name">): string {
    return `${name}.lab.test`;
}

/** Runs a bash script on a host as root, and returns its output. @throws LabError when a command fails */
export function onHost({ address }: Pick<HostConfig, "address">, script: string): Promise<string> {
    const input = `set -euo pipefail\n{\n${script}\n} </dev/null\n`;
    return run("ssh", [...sshOptions(), `root@${address}`, "bash", "-s"], { input });
}

/** Commands that write a file, and create its directory. */
export function putFile(file: string, content: string, mode = "0644"): string {
    return `mkdir -p ${posix.dirname(file)}\ncat >${file} <<'END_OF_FILE'\n${content.trimEnd()}\nEND_OF_FILE\nchmod ${mode} ${file}`;
}

/** Commands that install packages from the host's repository. */
export function aptInstall(...packages: readonly string[]): string {
    return `apt-get -qq update\nDEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends ${packages.join(" ")}`;
}

/** An OpenSSH configuration that reaches each host by its host name and its node name. */
export function renderSshConfig(): string {
    const hosts = labHosts.map((host) => `Host ${host.name} ${nodeName(host)}\n    HostName ${host.address}\n`);
    return `${hosts.join("")}Host *
    User root
    IdentityFile "${privateKeyPath()}"
    IdentitiesOnly yes
    UserKnownHostsFile "${knownHostsPath()}"
`;
}
