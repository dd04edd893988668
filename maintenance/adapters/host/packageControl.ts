import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { packageScript, SHOW_LOCK_HOLDER } from "../../../steps/packages/packageScript";
import type { PackageControl } from "../../cluster/releases";
import type { Report } from "../../cluster/report";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";
import { linesOf } from "./releaseOutput";

/** For scripts that wait for the package manager's lock, and refresh package lists. */
const LONG = Duration.parse("15m");
const INSTALLATION = { unit: "quorate-install-packages", what: "installing packages", deadline: Duration.parse("1h") };

/** OS packages, over SSH. */
export function openPackageControl(remote: Remote, inventory: ClusterInventory): PackageControl {
    const { run, change, at } = openHostScripts(remote, inventory, Duration.seconds(90));
    const reportLockHolder = async (host: string, report: Report): Promise<void> => {
        const holder = (await run(host, SHOW_LOCK_HOLDER, "checking the package manager's lock")).trim();
        if (holder !== "") report(`${holder} holds the package manager's lock on ${host}`);
    };
    return {
        async updates(host, scope, report) {
            await reportLockHolder(host, report);
            const script = packageScript("list", scope, inventory, at(host));
            const output = await run(host, script, "listing package updates", LONG);
            const names = output.split("\n").filter((line) => /^\S+$/.test(line));
            return { names, warnings: linesOf(output, "warning") };
        },
        async install(host, scope, report) {
            await reportLockHolder(host, report);
            const script = packageScript("install", scope, inventory, at(host));
            await change(host, { ...INSTALLATION, script }, report);
        },
        hold: async (host) =>
            void (await run(host, packageScript("hold", "all", inventory, at(host)), "holding packages", LONG)),
    };
}
