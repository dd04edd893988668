import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { parse } from "yaml";
import type { ExecResult, Remote } from "../../../maintenance/adapters/ssh/remote";
import { RETRY } from "../../../steps/maintenanceScript";
import { shellQuote } from "../../../steps/shellQuote";

/** On the loopback interface of the host's own network namespace; kubeadm refuses 127.0.0.1. */
export const ADDRESS = "192.0.2.21";

/** What systemd shows of the unit that the packages install. */
const KUBELET_UNIT = `MainPID=0
ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS ; ignore_errors=no ; pid=0 }
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf" KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml
EnvironmentFiles=/var/lib/kubelet/kubeadm-flags.env (ignore_errors=yes)
EnvironmentFiles=/etc/default/kubelet (ignore_errors=yes)`;

/** Everything that scripts write is in memory. The namespaces end when standard input is closed. */
const SETUP = `set -e
mount -t tmpfs none "$1"; cd "$1"; mkdir etc work bin programs
for directory in "\${@:2}"; do mkdir "programs/\${directory##*/}"; mount --bind -o ro "$directory" "programs/\${directory##*/}"; done
mount -t overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/work" none /etc
for directory in /var /run /opt /etc/kubernetes; do mkdir -p $directory; mount -t tmpfs none $directory; done
ip link set lo up; ip address add ${ADDRESS}/32 dev lo
echo ${shellQuote(KUBELET_UNIT)} >kubelet.service
printf '#!/bin/sh\\ncase $2 in --property=MainPID) echo 0 ;; kubelet.service) cat ~/kubelet.service ;; esac\\n' >bin/systemctl
chmod +x bin/systemctl; ln -s /bin/true bin/sync
echo ready; read -r _`;

/** A host with its own files, processes and network, but without systemd or kubelet. */
export class KubeadmHost implements Omit<Remote, "close"> {
    private constructor(
        private readonly holder: ChildProcess,
        private readonly root: string,
    ) {}

    /** @param directories of the binaries that it may run */
    static async start(directories: readonly string[]): Promise<KubeadmHost> {
        const root = mkdtempSync(path.join(tmpdir(), "quorate-kubeadm-"));
        const namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
        const holder = spawn("unshare", [...namespaces, "bash", "-c", SETUP, "-", root, ...directories], {
            stdio: ["pipe", "pipe", "inherit"],
        });
        assert.equal(String(await Promise.race([once(holder.stdout, "data"), once(holder, "exit")])), "ready\n");
        return new KubeadmHost(holder, root);
    }

    async exec(_host: unknown, command: string, { stdin = "" } = {}): Promise<ExecResult> {
        const ns = `/proc/${this.holder.pid}/ns`;
        const enter = [`--mount=${ns}/mnt`, `--net=${ns}/net`, `--pid=${ns}/pid_for_children`];
        const env = { PATH: `${this.root}/bin:/usr/sbin:/usr/bin:/sbin:/bin`, HOME: this.root };
        // As over SSH, a command starts in the home directory.
        const child = spawn("nsenter", [...enter, "bash", "--norc", "-c", `cd\n${command}`], { env });
        child.stdin.on("error", () => undefined).end(stdin);
        const [stdout, stderr, [code]] = await Promise.all([
            text(child.stdout),
            text(child.stderr),
            once(child, "exit"),
        ]);
        return { code, stdout, stderr };
    }

    /** Runs a script that must succeed, with kubectl as the administrator. */
    async sh(script: string, stdin = ""): Promise<string> {
        const whole = `set -e\nexport KUBECONFIG=/etc/kubernetes/admin.conf\n${RETRY}\n${script}`;
        const { code, stdout, stderr } = await this.exec(undefined, whole, { stdin });
        assert.equal(code, 0, `${script.slice(0, 200)}\n${stderr}`);
        return stdout;
    }

    /** Links a binary from one of the directories, by default into PATH. */
    async install(directory: string, name: string, to = `${this.root}/bin/${name}`): Promise<void> {
        await this.sh(`mkdir -p ${path.dirname(to)}; ln -sf ~/programs/${path.basename(directory)}/${name} ${to}`);
    }

    /** Starts or restarts a static pod's command, as kubelet would. */
    async startPod(component: string): Promise<void> {
        const { command } = parse(await this.sh(`cat /etc/kubernetes/manifests/${component}.yaml`)).spec.containers[0];
        await this.sh(`[ ! -e ~/${component}.pid ] || kill -KILL "$(<~/${component}.pid)"
            exec 9>~/${component}.lock; flock 9
            ${command.map(shellQuote).join(" ")} >~/${component}.log 2>&1 </dev/null &
            echo $! >~/${component}.pid`);
    }

    async close(): Promise<void> {
        this.holder.stdin!.end();
        await once(this.holder, "exit");
        rmSync(this.root, { recursive: true });
    }
}
