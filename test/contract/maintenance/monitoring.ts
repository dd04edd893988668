import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { until } from "../../../lab/wait";
import { debianProgram } from "../steps/balancerPrograms";
import { freePort } from "../steps/freePort";
import { killAndWait } from "../steps/killAndWait";

/** Prometheus and Alertmanager of the lab's Debian release. They are only unpacked, so no service starts. */
export async function monitoringPrograms(): Promise<string> {
    await ensurePrograms(["mmdebstrap", "unshare"], new Progress());
    return ensureDebianFiles("monitoring", ["prometheus", "prometheus-alertmanager"], new Progress());
}

const ALERTMANAGER = {
    route: { receiver: "none" },
    receivers: [{ name: "none" }],
    inhibit_rules: [{ source_matchers: ["alertname=InfoInhibitor"], target_matchers: ["severity=info"] }],
};

/**
 * Prometheus and Alertmanager on loopback. Prometheus scrapes nothing, and Alertmanager has no peers and sends no
 * notifications.
 */
export class Monitoring {
    readonly urls = { prometheus: "", alertmanager: "" };
    private readonly directory = mkdtempSync(path.join(tmpdir(), "quorate-monitoring-"));
    private readonly running = new Map<string, ChildProcess>();
    private log = "";

    constructor(private readonly root: string) {}

    /** Returns once Alertmanager has all of these alerts from Prometheus. @param alerts labels by name */
    async start(alerts: Record<string, object>): Promise<void> {
        this.urls.alertmanager = await this.spawnAlertmanager("alertmanager");
        const rules = Object.entries(alerts).map(([alert, labels]) => ({ alert, labels, expr: "vector(1)" }));
        const config = {
            global: { evaluation_interval: "500ms" },
            rule_files: [this.write("rules.yml", { groups: [{ name: "test", rules }] })],
            alerting: { alertmanagers: [{ static_configs: [{ targets: [new URL(this.urls.alertmanager).host] }] }] },
        };
        this.urls.prometheus = await this.spawn("prometheus", [
            `--config.file=${this.write("prometheus.yml", config)}`,
            `--storage.tsdb.path=${this.directory}/prometheus`,
            // Alertmanager resolves an alert after four times this delay without Prometheus.
            "--rules.alert.resend-delay=8s",
        ]);
        await until({
            what: "Alertmanager to receive the alerts",
            deadlineMs: 90_000,
            observe: () => fetch(`${this.urls.alertmanager}/api/v2/alerts`).then((response) => response.text(), String),
            satisfied: (text) => rules.every(({ alert }) => text.includes(alert)),
            describe: (text) => `${text}\n${this.log}`,
        });
    }

    /** Starts a Prometheus without data, whose alert is pending for an hour, and an Alertmanager without alerts. */
    async startReplicas(alert: string): Promise<Monitoring["urls"]> {
        const rules = [{ alert, expr: "vector(1)", for: "1h" }];
        const config = { rule_files: [this.write("pending.yml", { groups: [{ name: "test", rules }] })] };
        const urls = {
            prometheus: await this.spawn("prometheus", [
                `--config.file=${this.write("replica.yml", config)}`,
                `--storage.tsdb.path=${this.directory}/prometheus-1`,
            ]),
            alertmanager: await this.spawnAlertmanager("alertmanager-1"),
        };
        await until({
            what: "the replicas to be ready",
            deadlineMs: 90_000,
            observe: () =>
                Promise.all(Object.values(urls).map((url) => fetch(`${url}/-/ready`).then(({ ok }) => ok, String))),
            satisfied: (results) => results.every((result) => result === true),
            describe: (results) => `${results.join()}\n${this.log}`,
        });
        return urls;
    }

    /** Sends Alertmanager alerts with these labels, as a rule would. */
    async fire(alerts: readonly object[]): Promise<void> {
        const response = await fetch(`${this.urls.alertmanager}/api/v2/alerts`, {
            method: "POST",
            headers: { "content-type": "application/json" },
            body: JSON.stringify(alerts.map((labels) => ({ labels }))),
        });
        if (!response.ok) throw new Error(await response.text());
    }

    async silence(value: string): Promise<void> {
        const [startsAt, endsAt] = [new Date(), new Date(Date.now() + 3_600_000)];
        const matchers = [{ name: "alertname", value, isRegex: false }];
        const response = await fetch(`${this.urls.alertmanager}/api/v2/silences`, {
            method: "POST",
            headers: { "content-type": "application/json" },
            body: JSON.stringify({ matchers, startsAt, endsAt, createdBy: "test", comment: "test" }),
        });
        if (!response.ok) throw new Error(await response.text());
    }

    stopPrometheus(): Promise<void> {
        return killAndWait(this.running.get(this.urls.prometheus));
    }

    async stop(): Promise<void> {
        await Promise.all([...this.running.values()].map(killAndWait));
        rmSync(this.directory, { recursive: true });
    }

    private write(name: string, content: object): string {
        writeFileSync(path.join(this.directory, name), JSON.stringify(content));
        return path.join(this.directory, name);
    }

    private spawnAlertmanager(name: string): Promise<string> {
        return this.spawn("prometheus-alertmanager", [
            `--config.file=${this.write(`${name}.yml`, ALERTMANAGER)}`,
            `--storage.path=${this.directory}/${name}`,
            "--cluster.listen-address=",
        ]);
    }

    private async spawn(name: string, flags: readonly string[]): Promise<string> {
        const address = `127.0.0.1:${await freePort()}`;
        const command = [...debianProgram(this.root, `usr/bin/${name}`), ...flags, `--web.listen-address=${address}`];
        // Debian's Alertmanager reads its templates from a fixed path. Only this process sees the mount.
        const script = 'mount --bind "$0/usr/share" /usr/share && exec "$@"';
        const child = spawn("unshare", ["--mount", "sh", "-c", script, this.root, ...command], { cwd: this.directory });
        child.stderr.on("data", (data) => (this.log += data));
        this.running.set(`http://${address}`, child);
        return `http://${address}`;
    }
}
