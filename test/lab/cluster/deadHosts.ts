import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { linkSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { hostProcesses, machineCgroups } from "../../../lab/hosts/cgroups";
import { foldersIn } from "../../../lab/hosts/folders";
import { hostPort } from "../../../lab/network/bridge";
import { bmcPort, findHost, labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { applyObjects, kubectlOk } from "./pods";

/** Controls the lab's BMCs, and injects host failures. */
export class Hardware {
    private bmcs: ChildProcess | undefined;

    constructor(private readonly lab: ClusterLab) {}

    async start(): Promise<void> {
        const child = (this.bmcs = this.lab.startLab(["bmc"]));
        let printed = "";
        for (const stream of [child.stdout, child.stderr]) stream!.on("data", (data) => (printed += String(data)));
        await until({
            what: "the BMCs to start",
            deadlineMs: 120_000,
            observe: () => printed.includes("are running") || child.exitCode !== null,
            satisfied: Boolean,
            describe: () => printed,
        });
        assert.equal(child.exitCode, null, printed);
    }

    async stop(): Promise<void> {
        if (this.bmcs?.exitCode !== null) return;
        this.bmcs.kill("SIGTERM");
        await once(this.bmcs, "exit");
    }

    /** The `hosts[].power` configuration for a host's BMC. */
    power(host: string) {
        const options = { ipport: String(bmcPort(findHost(host))) };
        return { agent: "/usr/sbin/fence_ipmilan", optionsFile: this.file("options"), options };
    }

    /** The power commands that the BMCs of these hosts receive during some work, as in `w1 off`. */
    async commandsDuring(hosts: readonly string[], work: () => Promise<unknown>): Promise<string[]> {
        for (const host of hosts) writeFileSync(this.file(host, "commands"), "");
        await work();
        const commands = (host: string) => readFileSync(this.file(host, "commands"), "utf8").match(/.+/g) ?? [];
        return hosts.flatMap((host) => commands(host).map((command) => `${host} ${command}`));
    }

    async withDeadBmc(host: string, work: () => Promise<unknown>): Promise<void> {
        const pid = Number(readFileSync(this.file(host, "pid"), "utf8"));
        process.kill(pid, "SIGSTOP");
        await work().finally(() => process.kill(pid, "SIGCONT"));
    }

    /** Simulates a network partition: the host keeps running and has a link, but receives no packets. */
    partition(host: string): Promise<void> {
        return this.ip("link", "set", hostPort(host), "nomaster");
    }

    reconnect(host: string): Promise<void> {
        return this.ip("link", "set", hostPort(host), "master", labNetwork.bridge);
    }

    /** Simulates a kernel lockup: the host has power, but all its processes are frozen. */
    async hang(host: string): Promise<void> {
        await this.partition(host);
        // A process may have exited since it was listed.
        await this.lab.inNamespace(["bash", "-c", `kill -STOP ${this.processes(host).join(" ")}`]);
    }

    /** Makes these addresses unreachable from the machine that runs quorate, and only from there. */
    async withoutRoute(addresses: readonly string[], work: () => Promise<unknown>): Promise<void> {
        for (const address of addresses) await this.ip("route", "add", "unreachable", address);
        try {
            await work();
        } finally {
            for (const address of addresses) await this.ip("route", "del", "unreachable", address);
        }
    }

    processes(host: string): number[] {
        return hostProcesses(machineCgroups(), host, this.lab.state);
    }

    private async ip(...args: string[]): Promise<void> {
        const { status, stderr } = await this.lab.inNamespace(["ip", ...args]);
        assert.equal(status, 0, stderr);
    }

    private file(...parts: string[]): string {
        return path.join(this.lab.state, "bmc", ...parts);
    }
}

const NAMESPACE = "shared-disk";
/** On a worker, this directory is unused, and on the same file system as that of the other hosts. */
const ON_HOST = "/var/lib/etcd/shared";

/** A StatefulSet whose only pod appends to a file that all workers share, and that a partition does not cut off, as on a SAN. */
export class SharedDiskWriter {
    constructor(
        private readonly lab: ClusterLab,
        private readonly workers: readonly string[],
    ) {}

    /** Returns once the pod writes on this node. */
    async start(node: string): Promise<void> {
        const [first, ...others] = this.files();
        writeFileSync(first, "");
        for (const file of others) linkSync(first, file);
        await applyObjects(this.lab, writerObjects(node));
        assert.equal((await this.awaitLine("the writer to start", () => true)).node, node);
    }

    async remove(): Promise<void> {
        await kubectlOk(
            this.lab,
            "-n",
            NAMESPACE,
            "delete",
            "statefulset",
            "--all",
            "--cascade=foreground",
            "--timeout=60s",
        );
        for (const file of this.files()) rmSync(file, { force: true });
    }

    /** The writer and time of each line. */
    lines(): { node: string; time: number }[] {
        const text = readFileSync(this.files()[0], "utf8");
        return [...text.matchAll(/^(\S+) ([\d.]+)\n/gm)].map(([, node, seconds]) => ({
            node,
            time: Number(seconds) * 1000,
        }));
    }

    async awaitLine(what: string, matches: (line: { node: string; time: number }) => boolean) {
        const observe = () => this.lines().find(matches);
        return (await until({
            what,
            deadlineMs: 120_000,
            observe,
            satisfied: Boolean,
            describe: () => "no such line",
        }))!;
    }

    private files(): string[] {
        return this.workers.map((host) =>
            path.join(foldersIn(path.join(this.lab.state, "hosts", host)).data.etcd, path.basename(ON_HOST)),
        );
    }
}

function writerObjects(node: string): object[] {
    const labels = { app: "writer" };
    // The lab's images have no shell, so the pod uses that of its host.
    const mounts = Object.entries({ "/usr": "/usr", "/lib": "/usr/lib", "/lib64": "/usr/lib64", "/shared": ON_HOST });
    const container = {
        name: "writer",
        image: imageReference("agnhost"),
        command: ["/usr/bin/bash", "-c", 'while echo "$NODE $EPOCHREALTIME" >>/shared; do /usr/bin/sleep 0.2; done'],
        env: [{ name: "NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
        volumeMounts: mounts.map(([mountPath], index) => ({
            name: `v${index}`,
            mountPath,
            readOnly: mountPath !== "/shared",
        })),
    };
    const preference = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] };
    const spec = {
        affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } },
        terminationGracePeriodSeconds: 1,
        containers: [container],
        volumes: mounts.map(([, onHost], index) => ({ name: `v${index}`, hostPath: { path: onHost } })),
    };
    return [
        {
            apiVersion: "v1",
            kind: "Namespace",
            metadata: { name: NAMESPACE, labels: { "pod-security.kubernetes.io/enforce": "privileged" } },
        },
        {
            apiVersion: "apps/v1",
            kind: "StatefulSet",
            metadata: { name: "writer", namespace: NAMESPACE },
            spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
        },
    ];
}
