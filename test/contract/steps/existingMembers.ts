import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { untilSucceeds } from "../../../lab/wait";
import { keyHashes } from "../../../maintenance/adapters/host/keyHashes";
import { type Remote, UnreachableError } from "../../../maintenance/adapters/ssh/remote";
import { clusterFileInventory, parseClusterFile } from "../../../model/clusterFile";
import type { ClusterInventory } from "../../../model/inventory";
import { DetachedHost } from "../../fakes/detachedHost";
import { testCa } from "../../fakes/testCertificates";
import { BashHost } from "../../unit/steps/bashHost";
import { PRINT_PID, SAVE_PID, stopEtcd } from "./etcdProcess";
import { freePort } from "./freePort";
import { startedForEachTest } from "./startedForEachTest";

export const NAMES = ["cp1", "cp2", "cp3"];
export const DATA = "/var/data/etcd";
const PKI = "/etc/kubernetes/pki/etcd";
const MANIFESTS = "/etc/kubernetes/manifests";
const LOG = "/var/log/pods/kube-system_etcd-cp_0f1e/etcd/0.log";
const WAIT_MS = 180_000;

type Installer = "kubeadm" | "kubespray";
type Tools = ReadonlyMap<string, string>;

const addressOf = (name: string) => `127.0.2.${name.slice(-1)}`;

/**
 * Creates an {@link ExistingMembers} cluster for each test of a suite.
 * @param tools the etcd binaries, which kubeadm has in an image and Kubespray on the hosts
 */
export function existingMembers(installer: Installer, tools: () => Promise<Tools>): () => ExistingMembers {
    return startedForEachTest({
        tools,
        start: async (found) => new ExistingMembers(installer, found, await freePort(), await freePort()).start(),
        stop: (cluster) => cluster.remove(),
    });
}

/**
 * Three control planes of a cluster from another installer, with real etcd members on loopback. With kubeadm the
 * members are static pods, and etcd's binaries exist only in their image. With Kubespray they are systemd units. Each
 * host is a directory; kubelet, systemd and the API servers are fakes.
 */
export class ExistingMembers {
    private readonly hosts = new Map(NAMES.map((name) => [name, new BashHost()]));
    private readonly lost = new Set<string>();
    private readonly authority = testCa();

    constructor(
        private readonly installer: Installer,
        private readonly tools: Tools,
        private readonly clientPort: number,
        private readonly peerPort: number,
    ) {}

    /** SSH to the hosts that are not lost, by address. */
    readonly remote: Remote = new DetachedHost({
        exec: async ({ name, address }, command, { stdin = "" } = {}) => {
            const found = NAMES.find((each) => addressOf(each) === address && !this.lost.has(each));
            if (found === undefined) throw new UnreachableError(name, "no SSH");
            const host = this.host(found);
            const text = command.replaceAll("/proc/$pid/root/usr/local/bin", host.at("/image"));
            const { code, ...output } = await host.start(text, stdin);
            return { code: code ?? 255, ...output };
        },
        close: () => undefined,
    });

    /** The inventory that `quorate discover` would write for the healthy cluster. */
    inventory(more: object = {}): ClusterInventory {
        const hosts = NAMES.map((name) => ({
            ...{ name, role: "control-plane", address: addressOf(name) },
            etcd: { name: this.memberName(name), clientUrl: this.clientUrl(name), peerUrl: this.peerUrl(name) },
            layout: {
                ...{ etcdDataDirectory: DATA, etcdEndpoint: this.clientUrl(name) },
                ...(this.installer === "kubespray" && { etcdUnit: "etcd" }),
            },
        }));
        const file = {
            ...{ kind: "ClusterFile", formatVersion: 1, name: "prod", installer: this.installer, id: "0f1e2d3c4b" },
            ...{ caHash: keyHashes(this.authority.pem)[0], versions: { kubernetes: "v1.36.3", etcd: "3.6.10" } },
            ...{ endpoint: { address: addressOf("cp1") }, hosts, ...more },
        };
        return clusterFileInventory(parseClusterFile(file, "test"), "test");
    }

    host(name: string): BashHost {
        return this.hosts.get(name)!;
    }

    /** The files and directories in each host's /etc. */
    filesInEtc(): unknown {
        return NAMES.map((name) => new Map([...this.host(name).tree()].filter(([path]) => path.startsWith("/etc"))));
    }

    /** Simulates a boot of the host, which starts its member. */
    boot(name: string): void {
        this.host(name).run("systemctl start kubelet; systemctl start --no-block etcd");
    }

    kill(name: string): void {
        this.host(name).run(stopEtcd("KILL"));
    }

    /** Simulates the permanent loss of a host. */
    lose(name: string): void {
        this.kill(name);
        this.lost.add(name);
    }

    /** Simulates a host that boots without its etcd data. */
    wipe(name: string): void {
        this.kill(name);
        rmSync(this.host(name).at(`${DATA}/member`), { recursive: true });
        this.boot(name);
    }

    /** Repeats a request to a host's member until it succeeds. */
    async etcdctl(name: string, ...args: readonly string[]): Promise<string> {
        const files = { cacert: "ca.crt", cert: "healthcheck-client.crt", key: "healthcheck-client.key" };
        const tls = Object.entries(files).map(([flag, file]) => `--${flag}=${PKI}/${file}`);
        const command = [this.host(name).at("/client"), `--endpoints=${this.clientUrl(name)}`, ...tls, ...args].join(
            " ",
        );
        const host = this.host(name);
        let output = "";
        await untilSucceeds(`etcdctl ${args.join(" ")} on ${name}`, WAIT_MS, async () => {
            const { code, stdout, stderr } = await host.start(command);
            assert.equal(code, 0, `${stderr}\n${host.read(LOG).slice(-1500)}`);
            output = stdout.trim();
        });
        return output;
    }

    async start(): Promise<this> {
        const joins = this.installer === "kubeadm";
        for (const [index, name] of NAMES.entries()) {
            this.install(name, joins ? NAMES.slice(0, index + 1) : NAMES, joins && index > 0 ? "existing" : "new");
            if (joins && index > 0)
                await this.etcdctl("cp1", "member", "add", name, `--peer-urls=${this.peerUrl(name)}`);
            this.boot(name);
        }
        for (const name of NAMES)
            await this.etcdctl(name, "put", "/registry/configmaps/kube-system/kubeadm-config", name);
        return this;
    }

    remove(): void {
        for (const [name, host] of this.hosts) {
            this.kill(name);
            host.remove();
        }
    }

    private memberName(name: string): string {
        return this.installer === "kubeadm" ? name : name.replace("cp", "etcd");
    }

    private clientUrl(name: string): string {
        return `https://${addressOf(name)}:${this.clientPort}`;
    }

    private peerUrl(name: string): string {
        return `https://${addressOf(name)}:${this.peerPort}`;
    }

    private install(name: string, members: readonly string[], state: string): void {
        const host = this.host(name);
        this.installControlPlane(name);
        const tls = { "trusted-ca-file": "ca.crt", "cert-file": "peer.crt", "key-file": "peer.key" };
        const flags = Object.entries({
            name: this.memberName(name),
            "data-dir": host.at(DATA),
            ...{ "listen-client-urls": this.clientUrl(name), "advertise-client-urls": this.clientUrl(name) },
            ...{ "listen-peer-urls": this.peerUrl(name), "initial-advertise-peer-urls": this.peerUrl(name) },
            "initial-cluster": members.map((each) => `${this.memberName(each)}=${this.peerUrl(each)}`).join(),
            "initial-cluster-state": state,
            ...{ "heartbeat-interval": 250, "election-timeout": 5000 },
            ...{ "client-cert-auth": true, "peer-client-cert-auth": true },
            ...Object.fromEntries(
                Object.entries(tls).flatMap(([flag, file]) =>
                    [flag, `peer-${flag}`].map((each) => [each, host.at(`${PKI}/${file}`)]),
                ),
            ),
        });
        const isPod = this.installer === "kubeadm";
        const binaries = isPod ? "/image" : "/fakes";
        mkdirSync(host.at(binaries), { recursive: true });
        for (const [tool, program] of this.tools) symlinkSync(program, host.at(`${binaries}/${tool}`));
        symlinkSync(this.tools.get("etcdctl")!, host.at("/client"));
        if (isPod) {
            const command = ["etcd", ...flags.map((pair) => `--${pair.join("=")}`)].map((word) => `    - ${word}\n`);
            const rest = `    image: registry.k8s.io/etcd:3.6.10-0\n  volumes:\n  - hostPath:\n      path: ${host.at(DATA)}\n`;
            host.write(
                `${MANIFESTS}/etcd.yaml`,
                `spec:\n  containers:\n  - command:\n${command.join("")}${rest}`,
                0o600,
            );
        } else {
            const lines = flags.map(([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll("-", "_")}=${value}\n`);
            host.write("/etc/etcd.env", lines.join(""));
            host.write("/etc/systemd/system/etcd.service", `EnvironmentFile=${host.at("/etc/etcd.env")}\n`);
            host.write("/run/loaded", host.moved(host.read("/etc/systemd/system/etcd.service")));
        }
        const cgroup = isPod ? "kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x" : "etcd.service";
        host.fake("ps", `echo 0::/${cgroup}`);
        host.fake("pgrep", host.moved(`[[ $* == *etcd* ]] && ${PRINT_PID}`));
        host.fake("systemctl", host.moved(isPod ? KUBELET : SYSTEMD));
        host.fake(
            "ctr",
            `[ "$4" != mount ] || { mkdir -p "$6/usr/local" && cp -r ${host.at("/image")} "$6/usr/local/bin"; }
            [ "$4" != unmount ] || rm -rf "$6/usr"`,
        );
    }

    private installControlPlane(name: string): void {
        const host = this.host(name);
        const { cert, key } = this.authority.issue(
            NAMES.map(addressOf).concat("127.0.0.1").join(",IP:"),
            new Date(Date.now() + 86_400_000),
        );
        for (const pair of ["healthcheck-client", "peer"]) {
            host.write(`${PKI}/${pair}.crt`, cert);
            host.write(`${PKI}/${pair}.key`, key, 0o600);
        }
        for (const file of [`${PKI}/ca.crt`, "/etc/kubernetes/pki/ca.crt"]) host.write(file, this.authority.pem);
        const request = `req -x509 -newkey ed25519 -nodes -subj /CN=system:node:${name} -keyout - -out -`;
        const kubelet = execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
        host.write("/var/lib/kubelet/pki/kubelet-client-current.pem", kubelet);
        const image = "    image: registry.k8s.io/kube-apiserver:v1.36.3\n";
        host.write(`${MANIFESTS}/kube-apiserver.yaml`, `    - --advertise-address=${addressOf(name)}\n${image}`);
        const rootCa = host.at("/etc/kubernetes/pki/ca.crt");
        host.write(`${MANIFESTS}/kube-controller-manager.yaml`, `    - --root-ca-file=${rootCa}\n`);
        host.write(LOG, "");
        mkdirSync(host.at(DATA), { recursive: true, mode: 0o700 });
        for (const program of ["systemd-run", "kubectl"]) host.fake(program);
        const real = (program: string) => `PATH=\${PATH#*:} exec ${program} "$@"`;
        host.fake("curl", `[[ $* != */readyz* ]] || { printf 'ok\\n200'; exit; }; ${real("curl")}`);
        host.fake("ip", `[[ $* != *"address show" ]] || exec echo 2: eth0 inet ${addressOf(name)}/24; ${real("ip")}`);
    }
}

const DETACHED = `</dev/null >>${LOG} 2>&1 & ${SAVE_PID}`;

/** A fake kubelet that starts etcd from its manifest, and fails if there is more than one. */
const KUBELET = `
    [ "$*" = "start kubelet" ] && ! pgrep etcd >/dev/null || exit 0
    mapfile -t flags < <(cat ${MANIFESTS}/*etcd*.yaml 2>/dev/null | sed -n 's/^ *- \\(--.*\\)/\\1/p')
    [ \${#flags[@]} != 0 ] || exit 0
    setsid "\${0%/*}/../image/etcd" "\${flags[@]}" ${DETACHED}`;

/** A fake systemctl that uses the unit and its drop-ins as of the last daemon-reload. */
const SYSTEMD = `
    files() { sed -n 's/^EnvironmentFile=-\\?//p' /run/loaded; }
    case "$*" in
        daemon-reload) cat /etc/systemd/system/etcd.service{,.d/*.conf} >/run/loaded 2>/dev/null; true ;;
        "start --no-block etcd")
            ! pgrep etcd >/dev/null && [ ! -e "$(sed -n 's/^ConditionPathExists=!//p' /run/loaded)" ] || exit 0
            set -a
            for file in $(files); do [ ! -e "$file" ] || . "$file"; done
            setsid etcd ${DETACHED} ;;
        "stop etcd") ${stopEtcd("TERM")} ;;
        *ActiveState*) if pgrep etcd >/dev/null; then echo active; else echo inactive; fi ;;
        *LoadState*) echo loaded ;;
        *MainPID*) pgrep etcd ;;
        *EnvironmentFiles*) files | sed 's/$/ (ignore_errors=no)/' ;;
    esac`;
