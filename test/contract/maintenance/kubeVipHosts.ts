import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { ExecResult } from "../../../maintenance/adapters/ssh/remote";
import { VIP } from "../../fakes/kubeVip";

const NETWORK = `set -e
mount -t tmpfs run /run
ip link add switch up type bridge
for pair in cp1:21 cp2:22 cp3:23 client:99; do
    host=\${pair%:*} last=\${pair#*:}
    ip netns add $host
    ip link add $host up master switch type veth peer name eth0 address 02:00:00:00:00:$last netns $host
    printf '%s\\n' "address add 192.0.2.$last/24 dev eth0" "link set eth0 up" "link set lo up" | ip -n $host -batch -
done
echo ready
read -r`;

/**
 * A fake kube-vip. Its Lease is a file, which a host cannot acquire while `HOST.stuck` exists. It never forks, because
 * a child process would look like a second kube-vip.
 */
const KUBE_VIP = `ip addr del $address/32 dev eth0
exec 3<> <(:)
trap 'exit' TERM
set -o noclobber
until [ ! -e $HOST.stuck ] && echo -n $HOST >lease; do read -rt 0.5 -u 3; done
trap 'rm lease; [ -e preserve ] || ip addr del $address/32 dev eth0; exit' TERM
ip addr add $address/32 dev eth0 preferred_lft 0
[ $HOST = cp1 ] || read -rt 5 -u 3
ip -n client neighbour replace $address lladdr $(</sys/class/net/eth0/address) dev eth0 nud reachable
while :; do read -rt 0.2 -u 3; done`;

/** Fake host commands. An active systemd unit is a file, and a timer's file contains its command. */
const PROGRAMS = {
    "kube-vip": KUBE_VIP,
    "systemd-run": `while [[ $1 == --* ]]; do [[ $1 != --unit=* ]] || unit=\${1#*=}; shift; done; printf '%q ' "$@" >$HOST.$unit.timer`,
    systemctl: `case $1 in
is-active) [ -e $HOST.$3 ] ;;
stop) rm -f $HOST.$2 ;;
start) [ $2 = kubelet ] || exit 0
    : >$HOST.$2
    address=${VIP} vip_arp=true vip_arpRate=6000 cp_enable=true vip_nodename=$HOST bgp_peerpass=hunter2 \\
        kube-vip manager --peerPass hunter2 --leaseDuration 8 --services </dev/null &>>$HOST.log & ;;
esac`,
    curl: "echo 200",
};

/** Three control planes and a client on a bridge, all in private namespaces. */
export class KubeVipHosts {
    readonly directory = mkdtempSync(path.join(tmpdir(), "kube-vip-"));
    private readonly init = spawn("unshare", ["-mnpf", "--mount-proc", "--kill-child", "bash", "-c", NETWORK]);

    async start(): Promise<void> {
        for (const [name, text] of Object.entries(PROGRAMS))
            writeFileSync(path.join(this.directory, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
        const output = await Promise.race([once(this.init.stdout, "data"), once(this.init.stderr, "data")]);
        assert.equal(String(output), "ready\n");
    }

    exec({ name }: { name: string }, command: string): Promise<ExecResult> {
        const enter = ["-t", `${this.init.pid}`, "-m", `--pid=/proc/${this.init.pid}/ns/pid_for_children`];
        const args = [
            ...enter,
            "ip",
            "netns",
            "exec",
            name,
            "bash",
            "--norc",
            "-c",
            `cd ${this.directory}\n${command}`,
        ];
        const env = { PATH: `${this.directory}:${process.env["PATH"]}`, HOST: name };
        return new Promise((resolve) =>
            execFile("nsenter", args, { env }, (error, output, stderr) => {
                // The test creates no control groups.
                const stdout = output.replace(/^supervisor\t.*/gm, "supervisor\tpod");
                resolve({ code: error === null ? 0 : Number(error.code ?? 1), stdout, stderr });
            }),
        );
    }

    /** Runs a command that must succeed. */
    async run(name: string, command: string): Promise<string> {
        const { code, stdout, stderr } = await this.exec({ name }, command);
        assert.equal(code, 0, stderr);
        return stdout.trim();
    }

    holder(): string {
        try {
            return readFileSync(path.join(this.directory, "lease"), "utf8");
        } catch {
            return "";
        }
    }

    async close(): Promise<void> {
        this.init.stdin.end();
        if (this.init.exitCode === null) await once(this.init, "exit");
        rmSync(this.directory, { recursive: true });
    }
}
