import { once } from "node:events";
import { createWriteStream, readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../../lab/process";
import type { ClusterLab } from "../clusterLab";
import type { Locate } from "../../../lab/artifacts/artifact";

/** The fields of a test in Ginkgo's JSON report that are read here. */
interface SpecReport {
    readonly LeafNodeType: string;
    readonly LeafNodeText: string;
    readonly ContainerHierarchyTexts: readonly string[] | null;
    readonly State: string;
    readonly Failure?: { readonly Message: string };
}

/** The tests of one run. */
export interface SuiteResult {
    readonly passed: readonly string[];
    /** Name, state and reason of each test that was selected and did not pass. */
    readonly problems: readonly string[];
}

/** The images that the suite's tests can use. */
export async function suiteImages(locate: Locate): Promise<string[]> {
    return (await run(locate("e2e.test/e2e.test"), ["--list-images"])).trim().split("\n");
}

/**
 * Runs the conformance tests that Ginkgo's options select, without retries.
 *
 * @param directory gets `suite.log` and `report.json`
 */
export async function runSuite(
    lab: ClusterLab,
    locate: Locate,
    options: readonly string[],
    directory: string,
): Promise<SuiteResult> {
    const suite = lab.startProgram(
        locate("ginkgo/ginkgo"),
        ...["--no-color", "--silence-skips", "--timeout=2h", ...options],
        ...["--label-filter=Conformance", `--output-dir=${directory}`, "--json-report=report.json"],
        locate("e2e.test/e2e.test"),
        ...["--", "--provider=skeleton", `--kubeconfig=${lab.kubeconfig}`, "--disable-log-dump"],
    );
    const log = createWriteStream(path.join(directory, "suite.log"));
    for (const stream of [suite.stdout!, suite.stderr!]) stream.pipe(log, { end: false });
    await once(suite, "close");
    log.end();
    const [{ SpecReports }] = JSON.parse(readFileSync(path.join(directory, "report.json"), "utf8"));
    return resultOf(SpecReports);
}

/** A test that skips itself has a reason, unlike one that the filter excludes. */
function resultOf(specs: readonly SpecReport[]): SuiteResult {
    const name = (spec: SpecReport) =>
        [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText || spec.LeafNodeType].join(" ");
    return {
        passed: specs.filter((spec) => spec.LeafNodeType === "It" && spec.State === "passed").map(name),
        problems: specs
            .filter(({ Failure }) => Failure)
            .map((spec) => `${name(spec)}: ${spec.State}: ${spec.Failure!.Message.slice(0, 500)}`),
    };
}
