import { ConfigError } from "../../../model/configError";
import { urlSchema } from "../../../model/fields";
import { CATALOGUE_DATE, releaseProblems } from "../../../steps/artifacts/catalogue";
import { neededImages } from "../../../steps/artifacts/digests";
import { type Component, downloads } from "../../../steps/artifacts/downloads";
import { COMPONENTS, minorOf, newestInCatalogue } from "../../../steps/artifacts/newestVersions";
import { versionWarnings } from "../../../steps/artifacts/versionWarnings";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { dataText } from "../../report/dataText";
import { plainTable } from "../../report/plainTable";
import { type BundleSpec, parseBundleSpec } from "../../setup/bundle/bundleContents";
import { edited } from "../../setup/init/stackFile";
import type { YamlEdit } from "../../setup/init/yamlEdit";
import { LookupError } from "../../setup/versions/lookupError";
import { pinEdits, withoutEmptySections } from "../../setup/versions/pins";
import { checkedArtifacts, newestPatch } from "../../setup/versions/releases";
import type { Source } from "../../setup/versions/upstream";
import { readVersionedStack, sourceOf, type VersionedStack } from "../../setup/versions/versionedStack";
import { type FormatOptions, dataFormat } from "../options/commonOptions";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

/** Options of `quorate versions`. */
export interface VersionsOptions extends FormatOptions {
    readonly stack?: string;
    readonly cwd: string;
    readonly pin?: boolean;
    readonly dryRun?: boolean;
    readonly from?: string;
    readonly registry?: string;
}

/** One argument: a component, and the version or minor version that it names. */
interface Choice {
    readonly component: Component;
    readonly version?: string;
    readonly isExact?: boolean;
}

/** The result for one component: `version`, or `error`. */
interface Row {
    readonly component: Component;
    readonly configured: string;
    /** Whether the stack file omits the key, so that the default version applies. */
    readonly isDefault: boolean;
    readonly version?: string;
    readonly error?: string;
    /** What to do about `error`, unless that message already says it. */
    readonly advice?: string;
    readonly edits: readonly YamlEdit[];
}

const BEFORE_UP: Readonly<Record<string, string>> = {
    mirror: "copy what `quorate bundle list` shows to the mirror, ",
    bundle: "distribute a new bundle from `quorate bundle create`, ",
};

/** `quorate versions`. @throws ConfigError; with --pin, Error for failed lookups. The file is then unchanged */
export async function runVersions(words: readonly string[], options: VersionsOptions, io: Io): Promise<void> {
    const chosen = words.map(parseChoice);
    checkUsage(chosen, options);
    const stack = readVersionedStack(options.cwd, options.stack);
    const source = sourceOf(stack, options.from, options.registry);
    if (stack.warning !== undefined) warn(io, stack.warning);
    if (options.pin && [source?.mirror, source?.registry?.url].some((url) => url?.startsWith("http:")))
        warn(io, "the source uses plain HTTP, so the pinned checksums are only as trustworthy as the network");
    const choices = chosen.length > 0 ? chosen : componentsInUse(stack.spec);
    const rows = await Promise.all(choices.map((choice) => lookUp(choice, stack, source, options)));
    const failures = rows.flatMap(({ component, error }) => (error === undefined ? [] : `  ${component}: ${error}`));
    const advice = [...failures, ...new Set(rows.flatMap((row) => row.advice ?? []))].join("\n");
    if (options.pin && failures.length > 0) throw new Error(`a lookup failed, so nothing was written:\n${advice}`);
    if (options.pin) return pin(rows, stack, options, io);
    print(rows, `Versions of ${stack.name}. quorate's catalogue is dated ${CATALOGUE_DATE}.`, options, io);
    if (failures.length === 0) return;
    io.stderr.write(`quorate: a lookup failed:\n${advice}\n`);
    io.exit(EXIT.failed);
}

function parseChoice(word: string): Choice {
    const [name = "", version] = word.split(/=(.*)/s);
    const component = COMPONENTS.find((key) => key.toLowerCase() === name.replaceAll("-", "").toLowerCase());
    if (component === undefined) throw usageError(name, `is not a component; write one of ${COMPONENTS.join(", ")}`);
    if (version === undefined) return { component };
    // The pause image has exact versions with only two parts, such as 3.10.
    const isExact = component === "pause" || !/^v?\d+\.\d+$/.test(version);
    try {
        const { versions } = checkedArtifacts(component, isExact ? version : `${version}.0`);
        return { component, version: String(versions[component]), isExact };
    } catch (error) {
        throw usageError(name, (error as Error).message);
    }
}

function checkUsage(choices: readonly Choice[], { pin, dryRun, stack, from, registry }: VersionsOptions): void {
    if (pin && !dryRun && stack === undefined)
        throw usageError("--pin", "needs --stack, or --dry-run to print the keys");
    const twice = choices.find(({ component }, index) =>
        choices.slice(0, index).some((each) => each.component === component),
    );
    if (twice !== undefined) throw usageError(twice.component, "is named twice; name it once");
    // Without the value: it may hold a password.
    const url = "a URL such as https://mirror.example.org, and put any login in ~/.netrc";
    if (![undefined, "upstream", "catalogue"].includes(from) && !urlSchema.safeParse(from).success)
        throw usageError("--from", `write upstream, catalogue or ${url}`);
    if (registry !== undefined && !urlSchema.safeParse(registry).success)
        throw usageError("--registry", `write ${url}`);
}

function componentsInUse(spec: BundleSpec): Choice[] {
    const used = [
        ...downloads(spec.versions).map(({ component }) => component),
        ...neededImages(spec, "control-plane").map(({ version }) => version),
    ];
    return COMPONENTS.filter((component) => used.includes(component)).map((component) => ({ component }));
}

async function lookUp(
    choice: Choice,
    { cluster, spec }: VersionedStack,
    source: Source | undefined,
    { pin }: VersionsOptions,
): Promise<Row> {
    const { component } = choice;
    const configured = String(spec.versions[component]);
    const row = { component, configured, isDefault: !cluster.versions[component], edits: [] };
    try {
        const start = startOf(choice, configured);
        if (!source && !choice.isExact && start !== configured && !newestInCatalogue(component, minorOf(start)))
            throw new Error(`the catalogue has no release of ${minorOf(start)}; omit --from catalogue`);
        const version = pin && choice.isExact ? start : await newestPatch(component, start, source);
        const edits = pin ? await pinEdits(spec, component, version, source) : [];
        // An omitted key stays omitted unless its version changes: the cluster may have recorded another one.
        const keepsKey = version === configured && choice.version === undefined;
        return { ...row, version, edits: edits.filter(({ path }) => !keepsKey || path[0] !== "versions") };
    } catch (error) {
        return {
            ...row,
            error: (error as Error).message,
            ...(error instanceof LookupError && { advice: error.advice }),
        };
    }
}

/** The search in the stack's own minor version starts at its release, so that it cannot end at an older one. */
function startOf({ version, isExact }: Choice, configured: string): string {
    return version !== undefined && (isExact || minorOf(version) !== minorOf(configured)) ? version : configured;
}

function pin(rows: readonly Row[], stack: VersionedStack, options: VersionsOptions, io: Io): void {
    const edits = withoutEmptySections(
        stack.spec,
        rows.flatMap((row) => row.edits),
    );
    const added = edits.filter(({ value }) => value !== undefined);
    const spec = parseBundleSpec(edits.reduce(edited, stack.cluster), stack.name);
    const refused = releaseProblems(spec).filter((problem) =>
        added.some(({ path }) => problem.path.includes(`"${path[2]}"`)),
    );
    if (refused.length > 0) throw new ConfigError("the source's checksums", refused);
    for (const { path, message } of versionWarnings(spec, options.stack)) warn(io, `${path}: ${message}`);
    for (const { component, configured, version = configured } of options.stack === undefined ? [] : rows)
        if (version.localeCompare(configured.replace(/-.*/, ""), "en", { numeric: true }) < 0)
            warn(io, `versions.${component}: ${version} is older than the configured ${configured}`);
    if (options.dryRun) return void io.stdout.write(dataText(added.reduce(edited, {}), dataFormat(options) ?? "yaml"));
    const next = `${BEFORE_UP[stack.cluster.artifacts?.source ?? ""] ?? ""}run \`pulumi up\`, and on an existing cluster \`quorate upgrade\``;
    const hasChanged = stack.save?.(edits);
    print(rows, hasChanged ? `Wrote ${stack.name}. Next, ${next}.` : `${stack.name} is unchanged.`, options, io);
}

function print(rows: readonly Row[], summary: string, options: VersionsOptions, io: Io): void {
    const components = rows.map(({ edits, advice, ...row }) => row);
    const cells = rows.map(({ component, configured, isDefault, version = "unknown" }) => [
        component,
        isDefault ? `${configured} (default)` : configured,
        version === configured ? "same" : version,
    ]);
    const heads = ["COMPONENT", ...(options.pin ? ["BEFORE", "PINNED"] : ["CONFIGURED", "NEWEST PATCH"])];
    const data = { catalogueDate: CATALOGUE_DATE, components };
    printResult(io, options, data, (paint) => `${plainTable(heads, cells, paint)}\n${summary}`);
}

function warn(io: Io, text: string): void {
    io.stderr.write(`quorate: warning: ${text}\n`);
}
