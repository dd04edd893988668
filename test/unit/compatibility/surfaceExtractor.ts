import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import type { Command } from "commander";
import ts from "typescript";
import { add, formatItems, frozenFile, type Items, OPTIONAL, PARTS, type Surface } from "./surface";
import { Source } from "./surfaceTypes";

/** A declaration by its name, or the object passed to a call in a file of that name, in any directory. */
type Location = string | readonly [file: string, callee: string, index?: number];

/** Where each JSON document gets its type. Update an entry when its code is renamed. */
const JSON_OUTPUTS: Readonly<Record<string, Location>> = {
    "bundle list": ["runBundle.ts", "printResult"],
    "certs list": ["runCertsList.ts", "printResult"],
    "certs renew --dry-run, expired": "RunPlan",
    diff: ["runDiff.ts", "printResult"],
    doctor: ["runDoctor.ts", "dataText"],
    "doctor, kubeconfig only": "WorkloadReport",
    drill: "DrillReport",
    "drill --dry-run": "DrillPlan",
    "drill --list": ["runDrill.ts", "printResult", 1],
    "etcd check": ["runEtcdCheck.ts", "printResult"],
    "etcd compact": "CompactResult",
    "etcd defrag --dry-run": "DefragPlan",
    "etcd defrag": "DefragResult",
    "etcd members": ["runEtcdMembers.ts", "printResult"],
    "etcd repair": "RepairResult",
    export: ["runExport.ts", "printResult"],
    import: ["runImport.ts", "printResult"],
    "member change --dry-run": "PlanSummary",
    pause: "UnattendedReport",
    probe: ["runProbe.ts", "printResult"],
    "probe sample": "Sample",
    "restore --dry-run": "RestorePlan",
    restore: "RestoreResult",
    "run --dry-run": "RunPlan",
    "shutdown and start": "PowerResult",
    "run event": ["runReporters.ts", "write"],
    "run lane event": ["runDisplay.ts", "write"],
    "run webhook": "Notice",
    "snapshot create": ["runSnapshotCreate.ts", "printResult"],
    "snapshot list": ["runSnapshotList.ts", "printResult"],
    "snapshot prune": ["runSnapshotPrune.ts", "printResult"],
    "snapshot pull": ["runSnapshotPull.ts", "printResult"],
    "snapshot verify": ["runSnapshotVerify.ts", "dataText"],
    status: ["runStatus.ts", "printResult"],
    "upgrade --dry-run": "UpgradePlan",
    "users list": "UserList",
    "users revoke": "RevokedUser",
    versions: ["runVersions.ts", "printResult"],
    version: ["versionCommand.ts", "printResult"],
};

/** The program of each stack. */
const STACKS = { cluster: "clusterStack", workloads: "workloadsStack" };

/** The tables of exit codes. */
const EXIT_CODES = { EXIT: "exit code", EXIT_OF: "exit code for outcome", PROBE_EXIT: "exit code for outcome" };

/** Files of the package that users name by path. */
const PATHS = ["policies/PulumiPolicy.yaml", "policies/index.ts", "policies/comment/main.ts"];

interface Manifest {
    readonly bin: Readonly<Record<string, string>>;
    readonly exports: Readonly<Record<string, string>>;
}

/** The public surface of a checkout whose dependencies are installed. What cannot be found is left out. */
export function extractSurface(root: string): Surface {
    const surface = Object.fromEntries(Object.keys(PARTS).map((part) => [part, new Map()])) as Surface;
    const load = createRequire(path.join(root, "package.json"));
    const manifest = load("./package.json") as Manifest;
    const source = new Source(root, ["stacks", "components/cluster/settings", "maintenance", "policies"]);
    const sourceOf = (built = "") => path.join(root, built.replace("dist/", "").replace(/\.js$/, ".ts"));

    const io = { environment: {}, stdout: process.stdout, stderr: process.stderr };
    addCommand(surface["command-line"], "quorate", load(sourceOf(manifest.bin["quorate"])).program(io));
    const { stackSchema, clusterFileJsonSchema } = load("./docs/generate/stackSchema");
    addSchema(surface.configuration, "config", stackSchema().properties.config);
    addSchema(surface.configuration, "clusterFile", clusterFileJsonSchema());
    for (const { name, configSchema } of load(sourceOf(manifest.exports["./policies"])).policies) {
        add(surface["policy-rules"], name, "rule");
        addSchema(surface["policy-rules"], name, configSchema ?? {});
    }
    for (const [name, location] of Object.entries(JSON_OUTPUTS)) {
        const node = locate(source, location);
        if (node) source.describe(surface["json-output"], `${name}: $`, source.checker.getTypeAtLocation(node));
    }
    for (const [name, file] of Object.entries(manifest.bin))
        if (existsSync(sourceOf(file))) add(surface.names, `bin ${name}`);
    for (const file of PATHS)
        if (existsSync(path.join(root, file))) add(surface.names, `file dist/${file.replace(/\.ts$/, ".js")}`);
    const entries = Object.entries(manifest.exports).map(
        ([name, file]) => [path.posix.join("quorate", name), sourceOf(file)] as const,
    );
    addExports(
        surface,
        source,
        entries.filter(([, file]) => existsSync(file)),
    );
    addNames(surface.names, source);
    const workloadRules = path.join(root, "policies/rules/workloadRules.ts");
    const { WORKLOAD_RULES = [], LIVE_RULES = [] } = existsSync(workloadRules) ? load(workloadRules) : {};
    for (const { name } of [...WORKLOAD_RULES, ...LIVE_RULES]) add(surface.names, `check ${name}`);
    addMonitoring(surface.names, path.join(root, "steps"));
    return surface;
}

function locate(source: Source, location: Location): ts.Node | undefined {
    if (typeof location === "string") return source.declared(location)[0];
    const [file, callee, index = 0] = location;
    const calls = source
        .all(ts.isCallExpression)
        .filter((call) => fileOf(call) === file && call.expression.getText() === callee);
    const isObject = (node: ts.Node) => !(source.checker.getTypeAtLocation(node).flags & ts.TypeFlags.StringLike);
    return calls.flatMap((call) => call.arguments[callee === "printResult" ? 2 : 0] ?? []).filter(isObject)[index];
}

const fileOf = (node: ts.Node): string => path.basename(node.getSourceFile().fileName);

function addCommand(items: Items, name: string, command: Command): void {
    const values = (choices?: readonly string[]) => choices?.map((choice) => JSON.stringify(choice)) ?? ["string"];
    const when = (condition: boolean, word: string) => (condition ? [word] : []);
    add(items, name, "command");
    // By position: users do not type an argument's name.
    for (const [index, { argChoices, required, variadic }] of command.registeredArguments.entries()) {
        add(
            items,
            `${name} <${index + 1}>`,
            ...values(argChoices),
            ...when(!required, OPTIONAL),
            ...when(variadic, "variadic"),
        );
    }
    for (const option of command.options) {
        const flag = `${name} ${option.long ?? option.short}`;
        add(items, flag, ...when(!option.mandatory, OPTIONAL), ...when(option.variadic, "variadic"));
        if (option.required || option.optional) add(items, flag, ...values(option.argChoices));
        if (!option.required) add(items, flag, "no value");
        if (option.short) add(items, flag, option.short);
        if (option.envVar) add(items, flag, `$${option.envVar}`);
    }
    for (const child of command.commands) {
        for (const alias of [child.name(), ...child.aliases()]) addCommand(items, `${name} ${alias}`, child);
    }
}

interface Schema {
    readonly type?: string | readonly string[];
    readonly const?: unknown;
    readonly enum?: readonly unknown[];
    readonly properties?: Readonly<Record<string, Schema>>;
    readonly additionalProperties?: Schema | boolean;
    readonly required?: readonly string[];
    readonly items?: Schema;
    readonly oneOf?: readonly Schema[];
    readonly anyOf?: readonly Schema[];
}

function addSchema(items: Items, name: string, schema: Schema): void {
    const values = schema.const === undefined ? schema.enum : [schema.const];
    add(items, name, ...(values?.map((value) => JSON.stringify(value)) ?? [schema.type ?? []].flat()));
    for (const [key, property] of Object.entries(schema.properties ?? {})) {
        addSchema(items, `${name}.${key}`, property);
        if (!schema.required?.includes(key)) add(items, `${name}.${key}`, OPTIONAL);
    }
    if (schema.items) addSchema(items, `${name}[]`, schema.items);
    if (typeof schema.additionalProperties === "object") addSchema(items, `${name}.*`, schema.additionalProperties);
    for (const variant of schema.oneOf ?? schema.anyOf ?? []) {
        const [key, value] = Object.entries(variant.properties ?? {}).find(([, field]) => "const" in field) ?? [];
        if (value) add(items, name, "object");
        addSchema(items, value ? `${name}(${key}=${JSON.stringify(value.const)})` : name, variant);
    }
}

/** Exported names, the arguments and outputs of components, and the outputs of stacks. */
function addExports(surface: Surface, source: Source, entries: readonly (readonly [string, string])[]): void {
    const { checker } = source;
    const { names, "component-arguments": inputs, "program-outputs": outputs } = surface;
    const exported = entries.flatMap(([entry, file]) => {
        add(names, `export ${entry}`);
        const module = file.endsWith(".ts") ? checker.getSymbolAtLocation(source.file(file)) : undefined;
        if (module?.exports?.has(ts.InternalSymbolName.ExportEquals))
            add(names, `export ${entry}: module.exports`, "value");
        return (module ? checker.getExportsOfModule(module) : []).map((alias) => {
            const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
            const isValue =
                symbol.flags & ts.SymbolFlags.Value && !alias.declarations?.some(ts.isTypeOnlyExportDeclaration);
            add(names, `export ${entry}: ${alias.name}`, isValue ? "value" : "type");
            return { name: alias.name, symbol, type: checker.getDeclaredTypeOfSymbol(symbol) };
        });
    });
    const types = exported.filter(({ symbol }) => !(symbol.flags & ts.SymbolFlags.Value));
    const named = new Map(types.map(({ name, type }) => [type, name]));
    for (const { name, type } of types)
        source.describe(/(Args|Input|Settings)$/.test(name) ? inputs : outputs, name, type, named);
    // Programs get these from clusterArgs() and only read them: a new field with a default is no new requirement.
    for (const [name, words] of inputs) {
        if (/^HaClusterArgs\.(config|first)\W/.test(name) && inputs.delete(name)) outputs.set(name, words);
    }
    for (const { name, symbol, type } of exported) {
        const value = checker.getTypeOfSymbol(symbol);
        for (const signature of [...value.getConstructSignatures(), ...value.getCallSignatures()]) {
            add(inputs, name, "function");
            for (const [index, parameter] of signature.parameters.entries()) {
                const argument = checker.getTypeOfSymbol(parameter);
                const given = argument.getNonNullableType();
                const word = named.get(given) ?? checker.typeToString(given);
                add(inputs, `${name} <${index + 1}>`, ...word.split(" | "), ...(given === argument ? [] : [OPTIONAL]));
            }
        }
        for (const field of symbol.flags & ts.SymbolFlags.Class ? type.getProperties() : []) {
            const declaration = field.valueDeclaration;
            if (!declaration || declaration.getSourceFile().isDeclarationFile) continue;
            if (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) continue;
            source.describe(outputs, `${name}.${field.name}`, checker.getTypeOfSymbol(field), named);
        }
    }
    for (const [stack, program] of Object.entries(STACKS)) {
        const [signature] = source
            .declared(program)
            .flatMap((node) => checker.getTypeAtLocation(node).getCallSignatures());
        const result = signature && checker.getAwaitedType(signature.getReturnType());
        if (result) source.describe(outputs, `stack ${stack}`, result, named);
    }
}

/** Exit codes, hook variables, the keys that stacks read, and the names of phases and checks. */
function addNames(items: Items, source: Source): void {
    const fieldsOf = (node: ts.ObjectLiteralExpression) =>
        new Map(
            node.properties.map((field) => [
                field.name?.getText().replaceAll('"', ""),
                ts.isPropertyAssignment(field) ? field.initializer : field,
            ]),
        );
    const addAll = (kind: string, node?: ts.Node) => {
        for (const value of node ? source.values(node) : []) add(items, `${kind} ${JSON.parse(value)}`);
    };
    for (const object of source.all(ts.isObjectLiteralExpression)) {
        const fields = fieldsOf(object);
        const name = fields.get("name");
        if (name && fields.has("purpose") && fields.has("run")) {
            for (const given of [name, ...argumentsFor(source, name)]) addAll("phase", given);
        }
        if (fields.has("findings")) addAll("check", name);
        const variable = ts.findAncestor(object, ts.isVariableDeclaration)?.name.getText();
        const [, table] = Object.entries(EXIT_CODES).find(([name]) => name === variable) ?? [];
        for (const [name = "", value] of fields) {
            if (table) add(items, `${table}: ${name}`, ...source.values(value));
            if (fileOf(object) === "hooks.ts" && /^[A-Z_]+$/.test(name)) add(items, `hook variable ${name}`);
        }
    }
    for (const {
        expression,
        arguments: [first],
    } of source.all(ts.isCallExpression)) {
        if (
            !ts.isPropertyAccessExpression(expression) ||
            !/^(get|require)(Object|Secret|Config)?$/.test(expression.name.text)
        )
            continue;
        if (!/\/(stacks|components)\//.test(expression.getSourceFile().fileName)) continue;
        const receiver = source.checker.getTypeAtLocation(expression.expression).getSymbol()?.name;
        if (receiver !== "Config" && expression.name.text !== "getConfig") continue;
        for (const key of first ? [first, ...argumentsFor(source, first)] : []) addAll("stack reads key", key);
    }
}

/** The values that callers pass for a field, where the field is a parameter of a factory function. */
function argumentsFor(source: Source, field: ts.Node): ts.Node[] {
    const factory = ts.findAncestor(field, ts.isFunctionDeclaration);
    const index = factory?.parameters.findIndex(({ name }) => name.getText() === field.getText()) ?? -1;
    if (index < 0) return [];
    const calls = source.all(ts.isCallExpression).filter((call) => call.expression.getText() === factory?.name?.text);
    return calls.flatMap((call) => call.arguments[index] ?? []);
}

/** Adds the snapshot metrics and webhook fields, which shell scripts write. */
function addMonitoring(items: Items, directory: string): void {
    for (const file of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
        const text = file.endsWith(".sh") ? readFileSync(path.join(directory, file), "utf8") : "";
        for (const [, name, labels = ""] of text.matchAll(/\b(quorate_\w+)\{(.*?)\} /g)) {
            add(items, `metric ${name}`, new RegExp(`# TYPE ${name} (\\w+)`).exec(text)?.[1] ?? "untyped");
            for (const [, label] of labels.matchAll(/(\w+)=/g)) add(items, `metric ${name}{${label}}`);
        }
        for (const [body] of text.matchAll(/--data "\{.*snapshot failed.*/g)) {
            for (const [, field] of body.matchAll(/\\"(\w+)\\":/g)) add(items, `snapshot webhook field ${field}`);
        }
    }
}

// Freezes the surface of the release that is checked out in the directory given.
if (require.main === module) {
    const [, , release] = process.argv;
    if (release === undefined) throw new Error("name the directory of a release's checkout");
    for (const [part, items] of Object.entries(extractSurface(path.resolve(release)))) {
        writeFileSync(frozenFile(part), formatItems(items));
    }
}
