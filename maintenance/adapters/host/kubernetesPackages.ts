import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import {
    kubernetesPackagesScript,
    type PackagesVerb,
    unpackedKubeadm,
} from "../../../steps/packages/kubernetesScripts";
import { RefusedError } from "../../base/errors";
import type { KubernetesPackages, PackageOffer } from "../../ports/releases";
import type { Report } from "../../ports/report";
import type { Remote } from "../ssh/remote";
import { type HostScripts, openHostScripts } from "./hostScripts";
import { linesOf } from "../../base/linesOf";

const DEADLINE = Duration.parse("30m");

/** Kubernetes' packages, over SSH. */
export function openKubernetesPackages(remote: Remote, inventory: ClusterInventory): KubernetesPackages {
    return kubernetesPackages(openHostScripts(remote, inventory, DEADLINE));
}

/** Kubernetes' packages, through any script runner. */
export function kubernetesPackages({ run, change }: Pick<HostScripts, "run" | "change">): KubernetesPackages {
    const detached = (verb: PackagesVerb, what: string) => (host: string, version: string, report: Report) => {
        const script = kubernetesPackagesScript(verb, version);
        return change(host, { unit: `quorate-packages-${verb}`, script, what, deadline: DEADLINE }, report);
    };
    return {
        async resolve(host, version) {
            const script = kubernetesPackagesScript("resolve", version);
            return parseOffer(host, version, await run(host, script, "reading the Kubernetes repository"));
        },
        async download(host, version, report) {
            const output = await detached("download", "downloading the Kubernetes packages")(host, version, report);
            parseOffer(host, version, output);
        },
        async install(host, version, part, report) {
            await detached(`install-${part}`, `installing ${part}`)(host, version, report);
        },
        async rollBack(host, version, report) {
            await detached("roll-back", "reinstalling the previous Kubernetes packages")(host, version, report);
        },
        async clean(host, scope) {
            await run(host, kubernetesPackagesScript(`clean-${scope}`, ""), "deleting the cached Kubernetes packages");
        },
    };
}

/** @throws RefusedError if the script has refused */
function parseOffer(host: string, version: string, output: string): PackageOffer {
    const reasons = linesOf(output, "refused").map((reason) => `${host}: ${reason}`);
    if (reasons.length > 0) throw new RefusedError(`upgrade to ${version}`, reasons, linesOf(output, "advice").join());
    const packages = linesOf(output, "package").map((line) => {
        const [name = "", installed = "", target = ""] = line.split(" ");
        return { name, installed, target };
    });
    const source = linesOf(output, "source").join();
    return { packages, source, kubeadm: unpackedKubeadm(version), warnings: linesOf(output, "warning") };
}
