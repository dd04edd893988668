import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { packageScript, SHOW_LOCK_HOLDER, SOURCE_REFUSED } from "../../../steps/packages/packageScript";
import type { PackageControl } from "../../ports/releases";
import type { Report } from "../../ports/report";
import { type Remote, RemoteError } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";
import { linesOf } from "../../base/linesOf";

/** For scripts that wait for the package manager's lock, and refresh package lists. */
const LONG = Duration.parse("30m");
const DETACHED = Duration.parse("1h");

/** OS packages, over SSH. */
export function openPackageControl(remote: Remote, inventory: ClusterInventory): PackageControl {
    const { run, change, perform, at } = openHostScripts(remote, inventory, Duration.seconds(90));
    const reportLockHolder = async (host: string, report: Report): Promise<void> => {
        const holder = (await run(host, SHOW_LOCK_HOLDER, "checking the package manager's lock")).trim();
        if (holder !== "") report(`${holder} holds the package manager's lock on ${host}`);
    };
    const detached =
        (verb: "download" | "install"): PackageControl[typeof verb] =>
        async (host, scope, reporter) => {
            const report: Report = (line) => reporter.report(line);
            await reportLockHolder(host, report);
            const script = packageScript(verb, scope, inventory, at(host));
            const step = { unit: `quorate-${verb}-packages`, what: `${verb}ing packages`, script, deadline: DETACHED };
            const output = await change(host, step, report).catch((error: unknown) => {
                throw new RemoteError(host, refusalsOf(error).join("; "), SOURCE_REFUSED);
            });
            for (const warning of linesOf(output, "warning")) reporter.warn(warning);
        };
    return {
        async updates(host, scope, report) {
            await reportLockHolder(host, report);
            const script = packageScript("list", scope, inventory, at(host));
            try {
                const output = await run(host, script, "listing package updates", LONG);
                const names = output.split("\n").filter((line) => /^\S+$/.test(line));
                return { names, problems: [], warnings: linesOf(output, "warning") };
            } catch (error) {
                return { names: [], problems: refusalsOf(error), warnings: [] };
            }
        },
        download: detached("download"),
        install: detached("install"),
        hold: async (host) =>
            perform(host, packageScript("hold", "all", inventory, at(host)), "holding packages", LONG),
    };
}

/** The script's reasons for a refusal. @throws every other error */
function refusalsOf(error: unknown): string[] {
    if (error instanceof RemoteError && error.exit === SOURCE_REFUSED) return error.stderrTail.split("\n");
    throw error;
}
