import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { openUnattendedStore } from "../../../maintenance/adapters/kubernetes/runRecords";
import { run } from "../../../maintenance/cli/main";
import { fakeIo } from "../../fakes/fakeIo";
import { simCluster } from "../../unit/maintenance/cli/simExecution";
import { refusal, startRebootApi } from "./rebootApi";

const CLI = "../../../maintenance/cli";
const RELOADED = [
    "proberProcess",
    "session",
    "unattended",
    "commands/runResume",
    "commands/runPause",
    "commands/runDrain",
    "commands/runDiff",
];

/** Runs real command lines against the ports of a simulated cluster, with a webhook, a scripted prober and a state directory. */
export class ManagementHost {
    notices = [];
    webhookStatus = 204;
    /** The ConfigMap quorate-unattended. */
    stored = undefined;
    isStoreDown = false;
    /** Returns the prober's finding that the error budget is exceeded, if any. */
    exceeded = () => "";
    /** Replaces parts of the simulated cluster. */
    cluster = {};
    /** Runs before each request to a port, with a name such as `hosts.reboot` and the arguments. */
    before = (_request, ..._args): unknown => undefined;

    async start(world, ports) {
        this.home = mkdtempSync(join(tmpdir(), "quorate-timer-"));
        this.api = await startRebootApi((request) => this.configMap(request));
        this.store = openUnattendedStore(this.api.api);
        Object.assign(this, { world, ports });
        this.webhook = createServer((request, response) => {
            void json(request).then((notice) => {
                this.notices.push(notice);
                response.writeHead(this.webhookStatus).end();
            });
        });
        await once(this.webhook.listen(0, "127.0.0.1"), "listening");
        this.url = `http://127.0.0.1:${this.webhook.address().port}/`;
        unload();
        replace("proberProcess", { startProber: async (...args) => this.prober(...args) });
        replace("session", { withCluster: (_options, io, work) => work(io.cluster) });
        return this;
    }

    close() {
        unload();
        rmSync(this.home, { recursive: true });
        this.webhook.close().closeAllConnections();
        return this.api.close();
    }

    /** Runs a command line. `kill()` simulates SIGKILL: no request returns afterwards, and no error handler runs. */
    async quorate(...args) {
        let isDead = false;
        const killed = new Promise((resolve) => (this.kill = () => resolve((isDead = true) && "killed")));
        const killable =
            (request, work) =>
            async (...args) => {
                if (!isDead) await this.before(request, ...args);
                return isDead ? new Promise(() => undefined) : work(...args);
            };
        const ports = mapValues({ ...this.ports, unattended: this.store }, (name, port) =>
            name === "clock" ? port : mapValues(port, (method, work) => killable(`${name}.${method}`, work)),
        );
        const cluster = simCluster(this.world, ports);
        const lanes = mapValues(
            cluster.laneSources(),
            (_name, read) => () => (isDead ? new Promise(() => undefined) : read()),
        );
        const { io, printed } = fakeIo({
            environment: { XDG_STATE_HOME: this.home },
            onInterrupt: (stop) => (this.interrupt = stop),
            cluster: { ...cluster, laneSources: () => lanes, ...this.cluster },
        });
        const notify = /pause|diff/.test(args[0]) ? [] : ["--notify", this.url];
        const code = await Promise.race([run([...args, ...notify], io), killed]);
        return { code, text: printed().out + printed().err };
    }

    prober(directory) {
        mkdirSync(join(directory, "availability"), { recursive: true });
        writeFileSync(join(directory, "availability/samples.ndjson"), "");
        return {
            exceededSoFar: async () => this.exceeded(),
            stop: async () => ({
                code: this.exceeded() ? 1 : 0,
                exceeded: this.exceeded(),
                summary: "Measured\n",
                report: "report.html",
            }),
        };
    }

    configMap({ method, body }) {
        if (this.isStoreDown) return refusal(403, "forbidden");
        if (method === "GET") return this.stored ? { body: this.stored } : refusal(404, "not found");
        const version = this.stored?.metadata.resourceVersion;
        if (body.metadata.resourceVersion !== version) return refusal(409, "conflict");
        this.stored = { ...body, metadata: { ...body.metadata, resourceVersion: String(Number(version ?? 0) + 1) } };
        return { body: this.stored };
    }
}

function mapValues(object, map) {
    return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(key, value)]));
}

function unload() {
    for (const name of RELOADED) delete require.cache[require.resolve(`${CLI}/${name}`)];
}

function replace(name, exports) {
    const real = module.require(`${CLI}/${name}`);
    require.cache[require.resolve(`${CLI}/${name}`)].exports = { ...real, ...exports };
}
