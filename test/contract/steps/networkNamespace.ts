import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";

/** Runs in the namespace: listens on the ports of its arguments, and connects when it is told to. */
const AGENT = `
const listening = process.argv.slice(1).flatMap((port) => {
    const udp = dgram.createSocket("udp4", (data, from) => udp.send(data, from.port, from.address));
    const tcp = net.createServer((socket) => socket.on("error", () => {}).pipe(socket));
    return [udp.bind(Number(port)), tcp.listen(Number(port), "::")].map((one) => events.once(one, "listening"));
});
Promise.all(listening).then(() => process.send("ready"));
process.on("disconnect", () => process.exit());
process.on("message", async ({ targets, ms }) => process.send(await Promise.all(targets.map((target) => new Promise((done) => {
    const [host, port, isUdp] = target.split(" ");
    const socket = isUdp
        ? dgram.createSocket("udp4", () => done("open"))
        : net.connect(Number(port), host, () => { done("open"); socket.resetAndDestroy(); });
    if (isUdp) socket.send("x", Number(port), host);
    setTimeout(() => { done("silent"); socket.destroy?.(); }, ms);
    socket.on("error", ({ code }) => done(code));
})))));`;

/** A new network namespace, which exists as long as its process. */
export class NetworkNamespace {
    private constructor(private readonly agent) {}

    /** @param ports echo servers, for TCP in both families and for UDP */
    static async start(ports: readonly number[] = []): Promise<NetworkNamespace> {
        const agent = spawn("unshare", ["--net", process.execPath, "-e", AGENT, ...ports.map(String)], {
            stdio: ["ignore", "inherit", "inherit", "ipc"],
            env: { PATH: process.env.PATH },
        });
        await once(agent, "message");
        const namespace = new NetworkNamespace(agent);
        namespace.run("ip link set lo up");
        return namespace;
    }

    /** The words before a command that is to run in it. */
    get enter(): string {
        return `nsenter --net=/proc/${this.agent.pid}/ns/net`;
    }

    run(script: string, input = ""): string {
        const [program, option] = this.enter.split(" ");
        return execFileSync(program, [option, "bash", "-ec", script], { encoding: "utf8", input });
    }

    /** Adds a veth pair. The other end is `eth0`, and has its default routes through this one. */
    link(name: string, own: readonly string[], other: NetworkNamespace, theirs: readonly string[]): void {
        const assign = (device, addresses) =>
            addresses.map((one) => `ip addr add ${one} dev ${device} ${one.includes(":") ? "nodad" : ""}`).join("\n");
        this.run(`ip link add ${name} up type veth peer name eth0 netns ${other.agent.pid}\n${assign(name, own)}`);
        const routes = own.map((one) => `ip route add default via ${one.split("/")[0]}`);
        other.run(["ip link set eth0 up", assign("eth0", theirs), ...routes].join("\n"));
    }

    /** `open`, `silent` or an error code, for each `ADDRESS PORT` or `ADDRESS PORT udp`. */
    async connect(targets: readonly string[], ms = 30_000): Promise<Record<string, string>> {
        this.agent.send({ targets, ms });
        const [results] = await once(this.agent, "message");
        return Object.fromEntries(targets.map((target, index) => [target, results[index]]));
    }

    stop(): void {
        this.agent.kill();
    }
}
