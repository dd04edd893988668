import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { run } from "../../../lab/process";
import { labNetwork } from "../../../lab/topology";
import { HOSTS, onEach } from "./hosts";
import type { Operator } from "./operator";

const USER = "maintainer";
export const SUDO_PASSWORD = "correct horse $battery";

/**
 * Gives every host a user who can log in only with a certificate and only through the bastion, and whose sudo needs a password.
 * @returns the variables with which quorate logs in that way
 */
export async function certifiedLogin(operator: Operator): Promise<Record<string, string>> {
    const { lab } = operator;
    const [ca, key, config, password] = [
        operator.file("ca"),
        operator.file("key"),
        operator.file("ssh_config"),
        operator.file("password"),
    ];
    for (const file of [ca, key]) await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);
    await run("ssh-keygen", ["-q", "-s", ca, "-I", "test", "-n", USER, "-V", "-5m:+2h", `${key}.pub`]);
    const { status, stderr } = await lab.lab("power", "bastion", "on");
    assert.equal(status, 0, stderr);
    const setUp = (settings: string) => `set -e
id ${USER} || useradd --create-home --groups sudo ${USER}
echo '${USER}:${SUDO_PASSWORD}' | chpasswd
${putFile("/etc/ssh/user_ca.pub", readFileSync(`${ca}.pub`, "utf8"))}
${putFile("/etc/ssh/sshd_config.d/20-certificates.conf", `TrustedUserCAKeys /etc/ssh/user_ca.pub\n${settings}`)}
systemctl restart ssh`;
    await lab.on("bastion", setUp(""));
    await onEach(lab, HOSTS, setUp(`DenyUsers ${USER}@${labNetwork.gateway}`));
    const plain = readFileSync(operator.environment["QUORATE_SSH_CONFIG"]!, "utf8");
    const certified = plain.replace("User root", `User ${USER}`).replace(/IdentityFile .*/, `IdentityFile ${key}`);
    writeFileSync(config, `Host * !bastion\n    ProxyJump bastion\n${certified}`);
    writeFileSync(password, `${SUDO_PASSWORD}\n`, { mode: 0o600 });
    return { QUORATE_SSH_CONFIG: config, QUORATE_SUDO_PASSWORD_FILE: password };
}
