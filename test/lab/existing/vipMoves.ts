import assert from "node:assert/strict";
import { once } from "node:events";
import { readClusterText } from "../../../maintenance/adapters/readClusterFile";
import type { Remote } from "../../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../../maintenance/base/clock";
import { openVirtualAddress } from "../../fakes/endpoint";
import { whileProbing } from "../probing";
import { onEach } from "./hosts";
import type { Operator } from "./operator";

/** Moves keepalived's VIP as a reboot does, but stops no API server. Fails if a request fails, or a move leaves a rule. */
export async function movesVip(operator: Operator, count: number): Promise<void> {
    const { lab } = operator;
    const { inventory } = readClusterText(operator.clusterFile, "the cluster file");
    const remote: Remote = {
        async exec({ name }, command) {
            const { status, stdout, stderr } = await lab.login("root", name.split(".")[0]!, command);
            return { code: status ?? 1, stdout, stderr };
        },
        close() {},
    };
    const vip = openVirtualAddress(remote, inventory, systemClock, (line) => console.log(`      warning: ${line}`));
    const move = async (): Promise<void> => {
        const [owner] = await vip.owners();
        await vip.handOver(owner!);
        await vip.release(owner!, { now: false });
        assert.notDeepEqual(await vip.owners(), [owner]);
    };
    const { address, port } = inventory.endpoint;
    const moves = () =>
        onNewConnections(operator, `https://${address}:${port}/version`, async () => {
            for (let done = 0; done < count; done++) await move();
        });
    await whileProbing(operator, "vip-moves", moves, []);
    const hosts = inventory.loadBalancers.map(({ host }) => host.split(".")[0]!);
    assert.doesNotMatch(Object.values(await onEach(lab, hosts, "nft list tables")).join(), /quorate/);
}

/** The prober keeps its API connections open, so curl opens ten new ones a second during the work. None may fail. */
async function onNewConnections({ lab }: Operator, url: string, work: () => Promise<void>): Promise<void> {
    const curl = lab.startProgram(
        ...["curl", "--silent", "--insecure", "--noproxy", "*", "--http1.1", "--header", "Connection: close"],
        ...["--rate", "10/s", "--max-time", "15", "--write-out", "%{stderr}%{http_code} %{errormsg}\n"],
        `${url}?request=[1-20000]`,
    );
    let output = "";
    curl.stdout?.resume();
    curl.stderr?.on("data", (data: Buffer) => (output += String(data)));
    const closed = once(curl, "close");
    try {
        await work();
    } finally {
        curl.kill();
        await closed;
    }
    const results = output.split("\n").slice(0, -1);
    const failures = results.filter((line) => line !== "200 ");
    console.log(`      new connections: ${failures.length} of ${results.length} failed`);
    assert.ok(results.length > 100, output);
    assert.deepEqual(failures, []);
}
