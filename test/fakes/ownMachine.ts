import { existsSync, readFileSync } from "node:fs";

const FILE = "/proc/sys/kernel/random/boot_id";

/** Makes a simulated host the machine that runs the test. Skips the test on a system without a boot ID. */
export function runOn(test: Mocha.Context, { hosts, nodes }, own: string): void {
    if (!existsSync(FILE)) test.skip();
    const id = readFileSync(FILE, "utf8").trim();
    const [{ bootId }, { list }] = [hosts, nodes];
    hosts.bootId = async (name) => (name === own ? id : bootId(name));
    nodes.list = async (options) =>
        (await list(options)).map((node) => (node.name === own ? { ...node, bootId: id } : node));
}
