import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exitCodeOf, messageOf } from "../../../../../maintenance/base/exitCodes";
import { rebootCluster } from "../../../../../maintenance/cli/session";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { REBOOT_W1 } from "../../actions/reboot/sampleRebootOptions";
import { simCluster } from "../../cli/simExecution";
import { random } from "./random";
import { simPorts } from "./simPorts";
import { idleWorld, type World } from "./world";

/** The hosts that have rebooted. */
export function rebooted(world: World): string[] {
    return [...world.hosts].flatMap(([name, { boots }]) => (boots > 0 ? [name] : [])).sort();
}

/** Runs a command, by default for w1, on a simulated cluster with one gate. `text` is all that it has printed or stored. */
export async function runGated(
    gate: object,
    blockers: World["blockers"],
    options = {},
    command = rebootCluster,
    prepare = (_world: World): void => undefined,
) {
    const healthChecks = [{ name: "own", timeout: "1m", ...gate }];
    const world = Object.assign(idleWorld({ ...sampleInventory(), healthChecks }), { blockers });
    prepare(world);
    const directory = mkdtempSync(join(tmpdir(), "quorate-gates-"));
    const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
    const cluster = simCluster(
        world,
        simPorts(world, random(1), () => undefined),
    );
    const code = await command(cluster, { ...REBOOT_W1, ...options }, io).catch((error: unknown) => {
        io.stderr.write(messageOf(error));
        return exitCodeOf(error);
    });
    const files = readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
    rmSync(directory, { recursive: true });
    return { code, world, rebooted: rebooted(world), text: [printed().out, printed().err, ...files].join("\n") };
}
