import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { drainJob } from "../../../../../maintenance/actions/outOfService/drain";
import { undrainJob } from "../../../../../maintenance/actions/outOfService/undrain";
import { exitCodeOf, messageOf } from "../../../../../maintenance/base/exitCodes";
import { fenceHost, repairHost, repairUnattended } from "../../../../../maintenance/cli/commands/runRepair";
import { continueRun } from "../../../../../maintenance/cli/commands/runResume";
import { program } from "../../../../../maintenance/cli/main";
import {
    rebootCluster,
    renewCerts,
    probedSession,
    sessionOf,
    upgradeCluster,
} from "../../../../../maintenance/cli/session";
import { run } from "../../../../../maintenance/engine/run";
import { fakeIo } from "../../../../fakes/fakeIo";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { simCluster } from "../../cli/simExecution";
import { changeable } from "../../engine/simulation/invariants";
import { random } from "../../engine/simulation/random";
import { shapedWorld } from "../../engine/simulation/shapedWorld";
import { simPorts } from "../../engine/simulation/simPorts";
import { stage } from "../../engine/simulation/simReleases";
import { rotateKeys } from "../../../../../maintenance/cli/commands/runRotate";
import { EtcdWorld } from "../../engine/simulation/etcdWorld";

const COMMANDS = {
    reboot: rebootCluster,
    upgrade: upgradeCluster,
    certs: renewCerts,
    rotate(cluster, options, io, _host, { etcd }) {
        const recovery = etcd.ports({ changes: 0, isDead: false }, {}, () => undefined);
        return rotateKeys({ ...cluster, recovery }, options, io);
    },
    drain: async (cluster, options, io, host) =>
        run(drainJob(cluster, host, options, io), await probedSession(cluster, options, io)),
    undrain: async (cluster, options, io, host) => run(undrainJob(cluster, host, options, io), sessionOf(options, io)),
    fence: async (cluster, options, io, host) => fenceHost(cluster, host, options, io),
    repair: (cluster, options, io, host) =>
        options.unattended ? repairUnattended(cluster, options, io) : repairHost(cluster, host, options, io),
    resume: (cluster, options, io) => continueRun(cluster, "resume", options, io),
    abort: (cluster, options, io) => continueRun(cluster, "abort", options, io),
};

/** An operator's machine and a simulated cluster that has one alert gate, and whose hosts all require a reboot. */
export class Operator {
    readonly world;
    /** For the defragmentation of a rotation. */
    readonly etcd = new EtcdWorld();
    private readonly faults = [];
    private readonly home = mkdtempSync(join(tmpdir(), "quorate-operator-"));

    /** When the token in the kubeconfig expires, if it has one. */
    tokenExpiry?: Date;

    /** More of the cluster, such as a watch of its Services. */
    cluster = {};

    /** Sends the current command a signal. */
    interrupt = () => undefined;

    /** @param shape as for {@link shapedWorld} @param options `probe` needs a `SimProber` */
    constructor(
        shape = "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+",
        inventory = {},
        private readonly options = { probe: false },
    ) {
        const world = shapedWorld(shape);
        const healthChecks = [{ name: "alerts", alertmanager: { url: "http://127.0.0.1:9093" } }];
        this.world = { ...world, inventory: { ...world.inventory, release: OLD_RELEASE, healthChecks, ...inventory } };
        stage(this.world, OLD_RELEASE, OLD_RELEASE);
    }

    /** Changes the ports of every later command, until the returned function is called. */
    inject(fault: (ports) => unknown): () => void {
        this.faults.push(fault);
        return () => void this.faults.splice(this.faults.indexOf(fault), 1);
    }

    /** `error` is the message that the command exits with, and `text` all that it has printed. */
    async quorate(line: string, ask?) {
        const [verb, ...args] = line.split(" ");
        const { io, printed } = fakeIo({
            environment: { XDG_STATE_HOME: this.home },
            ask,
            onInterrupt: (stop) => void (this.interrupt = stop),
        });
        const top = program(io).commands.find((each) => each.name() === verb)!;
        const command = top.commands.find((each) => each.name() === args[0]) ?? top;
        const [host] = command.parseOptions(this.options.probe ? args : [...args, "--no-probe"]).operands;
        command._parseOptionsImplied();
        const ports = (_route?, _warn?, { loadBalancers } = this.world.inventory) => {
            const opened = simPorts(this.seenWith(loadBalancers), random(1), () => undefined);
            this.faults.forEach((fault) => fault(opened));
            return opened;
        };
        const cluster = {
            ...simCluster(this.world, ports()),
            ports,
            tokenExpiry: () => this.tokenExpiry,
            ...this.cluster,
        };
        const start = this.world.now;
        let error = "";
        const code = await COMMANDS[verb](cluster, command.opts(), io, host, this).catch((thrown: unknown) => {
            error = messageOf(thrown);
            return exitCodeOf(thrown);
        });
        const seconds = (this.world.now - start) / 1000;
        return { code, error, seconds, text: printed().out + printed().err + error };
    }

    /**
     * Runs a command that has no journal, and kills it after its nth change to the cluster. Returns false if it
     * finished first.
     */
    async killed(line: string, changes: number): Promise<boolean> {
        const { world } = this;
        const state = () => changeable(world) + JSON.stringify([world.drains, world.power]);
        let [last, count, lease] = [state(), 0, world.lease];
        const alive = () => {
            if (count < changes && last !== (last = state()) && ++count === changes) lease = world.lease;
            if (count === changes) throw new Error("killed");
        };
        // The engine retries a failed lock release in real time. So the release is allowed to succeed, and is reverted
        // below.
        const remove = this.inject((ports) => {
            for (const port of Object.values(ports).filter((each) => each !== ports.lease))
                for (const [name, call] of Object.entries(port).filter(([key]) => !["now", "monotonic"].includes(key)))
                    port[name] = async (...args) => (alive(), call(...args));
        });
        await this.quorate(line);
        remove();
        if (count === changes) world.lease = lease;
        return count === changes;
    }

    /** Like the real ports, these know only the load balancers that are in service. */
    private seenWith(loadBalancers) {
        if (loadBalancers.length === this.world.inventory.loadBalancers.length) return this.world;
        const inventory = { ...this.world.inventory, loadBalancers };
        return new Proxy(this.world, { get: (all, key) => (key === "inventory" ? inventory : all[key]) });
    }

    close(): void {
        rmSync(this.home, { recursive: true });
    }
}
