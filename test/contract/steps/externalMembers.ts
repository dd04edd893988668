import { readFileSync } from "node:fs";
import { type ClusterConfig, type HostConfig, etcdHosts } from "../../../model/clusterConfig";
import type { Remote } from "../../../maintenance/adapters/ssh/remote";
import type { ClusterInventory } from "../../../model/inventory";
import { memberOn } from "../../../steps/cluster/inventory";
import { renderEtcdBootstrap, renderEtcdIdentity, renderEtcdRollingUpdate } from "../../../steps/etcd/etcdHostScripts";
import { type HostScript, renderHostScript } from "../../../steps/hostScript";
import { inventoryWithExternalEtcd } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { configWith, hostInput } from "../../unit/model/sampleConfig";
import { BashHost, type Finished } from "../../unit/steps/bashHost";
import { IS_RUNNING, SAVE_PID, stopEtcd } from "./etcdProcess";
import { etcdTools } from "./etcdTools";
import { startedForEachTest } from "./startedForEachTest";

/** Members listen on etcd's standard ports, so each test process has its own part of the loopback range. */
const NETWORK = `127.${128 + ((process.pid >> 8) % 128)}.${process.pid % 256}.`;

/** The sample configuration with the external etcd hosts e1, e2 and so on. */
export function withEtcdHosts(...indices: readonly number[]): ClusterConfig {
    return configWith((input) => {
        input.etcd = { topology: "external" };
        input.hosts.push(...indices.map((index) => hostInput("etcd", `e${index}`, 40 + index)));
    });
}

/** The sample inventory with three external etcd hosts on loopback. */
function inventoryOnLoopback(): ClusterInventory {
    const inventory = inventoryWithExternalEtcd();
    const hosts = inventory.hosts.map((host) =>
        host.role === "etcd" ? { ...host, address: addressOf(host.name) } : host,
    );
    const members = hosts.filter(({ role }) => role === "etcd").map(memberOn);
    return { ...inventory, hosts, etcd: { ...inventory.etcd, members } };
}

/** External etcd test hosts, each with a directory as its file system, a loopback address and a real member. */
export class ExternalMembers {
    private readonly hosts = new Map<string, BashHost>();
    private readonly authority = testCa();
    readonly inventory = inventoryOnLoopback();

    /** A fake SSH port to these hosts. */
    readonly remote: Remote = {
        exec: ({ name }, command, { stdin = "" } = {}) => {
            const { code, ...output } = this.host(name).run(
                command.replaceAll("127.0.0.1:", `${addressOf(name)}:`),
                stdin,
            );
            return Promise.resolve({ code: code ?? 255, ...output });
        },
        close: () => undefined,
    };

    constructor(private readonly tools: ReadonlyMap<string, string>) {}

    /** Returns the named host. On first use it is empty, like a freshly installed machine. */
    host(name: string): BashHost {
        const known = this.hosts.get(name);
        if (known !== undefined) return known;
        const host = new BashHost();
        this.hosts.set(name, host);
        host.write("/var/lib/etcd/.kept", "", 0o700);
        for (const [tool, program] of this.tools) host.fake(tool, `exec ${program} "$@"`);
        host.fake("kubeadm", this.kubeadm(host, addressOf(name)));
        host.fake("systemctl", host.moved(SYSTEMCTL));
        host.fake("journalctl", `exec tail -n 0 -f ${host.at("/run/etcd.log")}`);
        return host;
    }

    /** Gives hosts the first control plane's PKI output, and bootstraps the members that it names. */
    found(config: ClusterConfig, founding: string): readonly Finished[] {
        return etcdHosts(config).map((host) => {
            this.run(host, renderEtcdIdentity(), this.handedOut(founding));
            return this.run(host, renderEtcdBootstrap(config, host));
        });
    }

    /** Runs each host's member step, with short waits. */
    turns(config: ClusterConfig): readonly Finished[] {
        return etcdHosts(config).map((host) => {
            const turn = renderEtcdRollingUpdate(config, host);
            return this.run(host, { ...turn, settings: { ...turn.settings, patience: 2, settling: 20 } });
        });
    }

    /** Kills a member, like a power cut. */
    kill(name: string): void {
        this.host(name).run(stopEtcd("KILL"));
    }

    /** Runs etcdctl against a host's member. */
    etcdctl(name: string, ...args: readonly string[]): string {
        const pki = "/etc/kubernetes/pki/etcd";
        const tls = `--cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;
        const timeouts = "--command-timeout=60s --dial-timeout=60s";
        const { code, stdout, stderr } = this.host(name).run(
            `etcdctl --endpoints https://${addressOf(name)}:2379 ${tls} ${timeouts} ${args.join(" ")}`,
        );
        if (code !== 0) throw new Error(stderr);
        return stdout.trim();
    }

    /** Each member's name, state and learner flag, as reported by one host's member. */
    list(name: string): string {
        const lines = this.etcdctl(name, "member", "list").split("\n");
        return lines
            .map((line) => [2, 1, 5].map((field) => line.split(", ")[field]).join(" "))
            .sort()
            .join("\n");
    }

    log(name: string): string {
        return readFileSync(this.host(name).at("/run/etcd.log"), "utf8");
    }

    remove(): void {
        for (const [name, host] of this.hosts) {
            this.kill(name);
            host.remove();
        }
    }

    private run({ name }: HostConfig, script: HostScript, stdin?: string): Finished {
        const text = renderHostScript({ ...script, bringsLibrary: true })
            .replaceAll(`https://127.0.0.1:2379,`, "")
            .replaceAll("127.0.0.1", addressOf(name))
            .replaceAll("10.89.0.4", NETWORK);
        return this.host(name).run(text, stdin);
    }

    private handedOut(founding: string): string {
        const host = new BashHost();
        host.write("/etc/pki/etcd/ca.crt", this.authority.pem);
        host.write("/etc/pki/etcd/ca.key", this.authority.key);
        const { stdout } = host.run("tar -czf - -C /etc/ pki | base64 -w0");
        host.remove();
        return `founding ${founding}\netcd-token ${founding === "none" ? "none" : "quorate-sample-1"}\nidentity ${stdout}\n`;
    }

    /** A fake kubeadm that only creates etcd's certificates. */
    private kubeadm(host: BashHost, address: string): string {
        const { cert, key } = this.authority.issue(`${address},IP:127.0.0.1`, new Date(Date.now() + 86_400_000));
        host.write("/run/made.crt", cert);
        host.write("/run/made.key", key);
        const pki = host.at("/etc/kubernetes/pki/etcd");
        return `
            pair=${pki}/\${4#etcd-}
            [ -e "$pair.crt" ] || { cp ${host.at("/run/made.key")} "$pair.key"; cp ${host.at("/run/made.crt")} "$pair.crt"; }`;
    }
}

const addressOf = (name: string) => `${NETWORK}${name.slice(1)}`;

const UNIT = "/etc/systemd/system/quorate-etcd.service";

/** A fake systemctl that only starts and stops the member's unit. */
const SYSTEMCTL = `
    case "$*" in
        "start --no-block quorate-etcd")
            ${IS_RUNNING} && exit 0
            [ ! -e "$(sed -n 's/^ConditionPathExists=!//p' ${UNIT})" ] || exit 0
            set -a
            eval "$(sed -n 's/^Environment=//p' ${UNIT})"
            beginning=$(sed -n 's/^EnvironmentFile=-//p' ${UNIT})
            [ ! -e "$beginning" ] || . "$beginning"
            command=$(sed -n '/^ExecStart=/,/[^\\\\]$/p' ${UNIT} | sed 's/^ExecStart=[^ ]*//; s/\\\\$//')
            setsid etcd $command </dev/null >>/run/etcd.log 2>&1 200>&- 3>&- 4>&- &
            ${SAVE_PID} ;;
        "stop quorate-etcd") ${stopEtcd("TERM")} ;;
        "is-active "*) ${IS_RUNNING} ;;
        "show --property=ActiveState"*) if ${IS_RUNNING}; then echo active; else echo inactive; fi ;;
    esac`;

/** The initial members, as in `--initial-cluster`. */
export const FOUNDING = [1, 2, 3].map((index) => `e${index}=https://${NETWORK}${index}:2380`).join(",");

/** A cluster of three for each test of a suite. The suite is skipped, with the reason, if etcd is unavailable. */
export function bootstrappedMembers(): () => ExternalMembers {
    return startedForEachTest({
        tools: etcdTools,
        start: (tools) => {
            const members = new ExternalMembers(tools);
            const three = withEtcdHosts(1, 2, 3);
            for (const { code, stderr } of [...members.found(three, FOUNDING), ...members.turns(three)])
                if (code !== 0) throw new Error(stderr);
            return Promise.resolve(members);
        },
        stop: (started) => started.remove(),
        logs: (started) => ["e1", "e2", "e3"].map((name) => `${name}: ${started.log(name).slice(-2000)}`).join("\n"),
    });
}
