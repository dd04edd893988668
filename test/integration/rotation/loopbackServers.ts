import { type ChildProcess, spawn } from "node:child_process";
import { openSync } from "node:fs";
import { parse } from "yaml";
import { until } from "../../../lab/wait";
import { freePort } from "../../contract/steps/freePort";
import { killAndWait } from "../../contract/steps/killAndWait";
import type { KeyedCluster } from "./keyedCluster";

const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager"];

/** The servers of the control plane cp1 as its manifests start them, but on free ports of the loopback interface. */
export class LoopbackServers {
    private running: ChildProcess[] = [];
    api: number;
    etcd: number;
    private flags;

    constructor(private readonly cluster: KeyedCluster) {}

    async start(): Promise<void> {
        this.flags ??= await this.choosePorts();
        const host = this.cluster.on("cp1");
        for (const name of COMPONENTS) {
            const [, ...args] = parse(host.read(`/etc/kubernetes/manifests/${name}.yaml`)).spec.containers[0].command;
            const own = Object.entries(this.flags[name]).map(([flag, value]) => `--${flag}=${value}`);
            const kept = args.filter((arg) => !(arg.slice(2).split("=")[0] in this.flags[name]));
            const log = openSync(host.at(`/${name}.log`), "w");
            const moved = [...kept, ...own].map((arg) => host.moved(arg));
            this.running.push(spawn(this.cluster.programs.get(name)!, moved, { stdio: ["ignore", log, log] }));
            if (name !== "kube-apiserver") continue;
            await until({
                what: "the API server to be ready",
                deadlineMs: 15 * 60_000,
                intervalMs: 2000,
                observe: () =>
                    host.start(`curl --silent --insecure --max-time 20 https://127.0.0.1:${this.api}/readyz`),
                satisfied: ({ stdout }) => stdout === "ok" || this.running.some(({ exitCode }) => exitCode !== null),
                describe: ({ stdout }) => stdout,
            });
        }
    }

    /** The end of the log of each server that has exited. */
    crashes(): string[] {
        return COMPONENTS.filter((_, index) => this.running[index].exitCode !== null).map((name) =>
            this.cluster.on("cp1").read(`/${name}.log`).slice(-1000),
        );
    }

    async stop(): Promise<void> {
        await Promise.all(this.running.splice(0).map(killAndWait));
    }

    private async choosePorts() {
        [this.api, this.etcd] = [await freePort(), await freePort()];
        const [client, peer] = [this.etcd, await freePort()].map((port) => `https://127.0.0.1:${port}`);
        this.cluster.replacements.set("127.0.0.1:6443", `127.0.0.1:${this.api}`).set("https://127.0.0.1:2379", client);
        this.cluster.run("cp1", `sed -i 's|server: .*|server: https://127.0.0.1:${this.api}|' /etc/kubernetes/*.conf`);
        return {
            etcd: {
                "listen-client-urls": client,
                "advertise-client-urls": client,
                "listen-peer-urls": peer,
                "initial-advertise-peer-urls": peer,
                "initial-cluster": `cp1=${peer}`,
                "listen-metrics-urls": `http://127.0.0.1:${await freePort()}`,
            },
            "kube-apiserver": {
                "bind-address": "127.0.0.1",
                "secure-port": this.api,
                "etcd-servers": client,
                "endpoint-reconciler-type": "none",
            },
            "kube-controller-manager": {
                "secure-port": 0,
                "leader-elect": false,
                controllers: "serviceaccount-token,root-ca-cert-publisher,csrsigning",
                "flex-volume-plugin-dir": "/run/plugins",
            },
        };
    }
}
