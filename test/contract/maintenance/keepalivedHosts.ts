import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync } from "node:fs";
import type { ExecResult, Remote } from "../../../maintenance/adapters/ssh/remote";
import { testCa } from "../../fakes/testCertificates";
import { BashHost } from "../../unit/steps/bashHost";
import { debianProgram } from "../steps/balancerPrograms";

export const VIP = "192.0.2.10";
export const ADDRESSES = { cp1: "192.0.2.21", cp2: "192.0.2.22", cp3: "192.0.2.23" };
const ENVIRONMENT = { PATH: "/etc/bin:/usr/sbin:/usr/bin:/sbin:/bin" };

/** Responds with its host's name, and is not ready while /run/unready exists. */
const API_SERVER = `const fs = require("fs"), pem = fs.readFileSync("/etc/server.pem"), name = require("os").hostname();
process.title = "kube-apiserver";
require("https").createServer({ key: pem, cert: pem, keepAliveTimeout: 0 }, (request, response) =>
    response.writeHead(fs.existsSync("/run/unready") ? 500 : 200).end(name)).listen(6443, () => console.log("ready"));`;

const FILES = {
    passwd: "root:x:0:0::/:\nnobody:x:9:9::/:\n",
    group: "root:x:0:\nnogroup:x:9:\n",
    "keepalived/keepalived.conf": `vrrp_instance api {
        state BACKUP
        nopreempt
        interface e0
        virtual_router_id 5
        virtual_ipaddress {
            ${VIP}
        }
    }\n`,
    "nginx.conf": `pid /run/nginx.pid; events {} http { access_log off;
        ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path /run/${name};`).join(" ")}
        server { listen 8443 ssl; ssl_certificate /etc/server.pem; ssl_certificate_key /etc/server.pem;
            location / { proxy_pass https://127.0.0.1:6443; } }
        server { listen 443 ssl; ssl_certificate /etc/server.pem; ssl_certificate_key /etc/server.pem;
            keepalive_time 15s; location / { proxy_pass https://127.0.0.1:6443; } } }`,
    // A fake systemd. A timer is a file, and never fires.
    "bin/systemd-run": '#!/bin/sh\ntouch "/run/${3#--unit=}.timer"\n',
    "bin/systemctl": `#!/bin/bash
        case "$*" in
            "start keepalived") keepalived --vrrp ;;
            "stop keepalived") kill "$(</run/keepalived.pid)" ;;
            stop*) cd /run && rm -f "\${@:2}" ;;
            *.timer) [ -e "/run/$3" ] ;;
        esac\n`,
};

/** Three hosts with real keepalived and nginx, and a `client`, in namespaces whose only network is a bridge between them. */
export class KeepalivedHosts implements Remote {
    private readonly files = new BashHost();
    private readonly hosts = new Map<string, ChildProcess>();

    /** @param root the directory with the unpacked Debian packages of keepalived and nginx */
    async start(root: string): Promise<void> {
        const { files } = this;
        const { cert, key } = testCa().issue(VIP, new Date(Date.now() + 3600_000));
        cpSync(`${root}/etc/keepalived`, files.at("keepalived"), { recursive: true });
        execFileSync("cp", ["-a", "/etc/alternatives", files.at("/")]);
        for (const [name, text] of Object.entries({ ...FILES, "server.pem": cert + key }))
            files.write(name, text, name.startsWith("bin/") ? 0o755 : 0o644);
        for (const name of ["nginx", "keepalived"]) {
            // The copy of the loader gives the process the program's name.
            const [loader, ...args] = debianProgram(root, `usr/sbin/${name}`);
            cpSync(loader, files.at(`loaders/${name}`), { dereference: true });
            files.write(`bin/${name}`, `#!/bin/sh\nexec /etc/loaders/${name} ${args.join(" ")} "$@"\n`, 0o755);
        }
        const client = await this.boot("client", ["sh", "-c", "echo ready; exec sleep infinity"]);
        await this.on("client", "ip link add br0 up type bridge && ip address add 192.0.2.1/24 dev br0");
        for (const [name, address] of Object.entries(ADDRESSES)) {
            const pid = await this.boot(name, [process.execPath, "-e", API_SERVER]);
            execFileSync(
                "nsenter",
                `-t${client} -n ip link add ${name} up master br0 type veth peer name e0 netns ${pid}`.split(" "),
            );
            await this.on(
                name,
                `ip link set e0 up && ip address add ${address}/24 dev e0 && keepalived --vrrp && nginx -e /run/log -c /etc/nginx.conf`,
            );
        }
    }

    exec({ name }: { readonly name: string }, command: string): Promise<ExecResult> {
        const { pid } = this.hosts.get(name)!;
        const args = [
            `-t${pid}`,
            "-m",
            "-n",
            "-u",
            `--pid=/proc/${pid}/ns/pid_for_children`,
            "bash",
            "--norc",
            "-c",
            command,
        ];
        return new Promise((resolve) =>
            execFile("nsenter", args, { env: ENVIRONMENT }, (error, stdout, stderr) =>
                resolve({ code: error ? 1 : 0, stdout, stderr }),
            ),
        );
    }

    /** The output of a command that must succeed. */
    async on(name: string, command: string): Promise<string> {
        const { code, stdout, stderr } = await this.exec({ name }, command);
        if (code !== 0) throw new Error(`${name}: ${stderr}`);
        return stdout.trim();
    }

    close(): void {
        for (const host of this.hosts.values()) host.kill("SIGKILL");
        this.files.remove();
    }

    private async boot(name: string, command: readonly string[]): Promise<number> {
        const setUp = `mount --bind ${this.files.at("/")} /etc; mount -t tmpfs run /run; mount -t tmpfs tmp /tmp
            hostname ${name}; ip link set lo up; "$@" & wait`;
        const args = ["-mnpu", "--mount-proc", "--kill-child", "sh", "-ec", setUp, "sh", ...command];
        const host = spawn("unshare", args, { cwd: "/", env: ENVIRONMENT, stdio: ["ignore", "pipe", "inherit"] });
        this.hosts.set(name, host);
        await once(host.stdout, "data");
        return host.pid!;
    }
}
