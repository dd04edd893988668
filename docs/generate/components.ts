import ts from "typescript";
import { PLAIN_SETTINGS } from "../../components/cluster/settings/haClusterSettings";
import { INGRESS_READER } from "../../components/workload/ingressArgs";
import { STATEFUL_READER } from "../../components/workload/statefulArgs";
import { BACKUPS_READER } from "../../components/workload/veleroArgs";
import { WORKLOAD_READER } from "../../components/workload/workloadArgs";
import { outputRows } from "./componentOutputs";
import { code, head, table } from "./markdown";

/** The public components, each with its source file and that of its arguments. */
const COMPONENTS = [
    { reader: WORKLOAD_READER, args: "PlainWorkloadArgs", made: "haWorkload.ts", file: "workloadArgs.ts" },
    { reader: STATEFUL_READER, args: "PlainStatefulArgs", made: "haStatefulWorkload.ts", file: "statefulArgs.ts" },
    { reader: INGRESS_READER, args: "PlainIngressArgs", made: "haIngress.ts", file: "ingressArgs.ts" },
    { reader: BACKUPS_READER, args: "PlainBackupsArgs", made: "veleroBackups.ts", file: "veleroArgs.ts" },
].map((one) => ({ ...one, made: `components/workload/${one.made}`, file: `components/workload/${one.file}` }));

const FLAGS = ts.NodeBuilderFlags.NoTruncation | ts.NodeBuilderFlags.InTypeAlias;

/** The arguments whose types derive from those of Kubernetes, which are not loaded. */
const KUBERNETES_TYPES: Readonly<Record<string, string>> = {
    container: "types.input.core.v1.Container",
    pod: "types.input.core.v1.PodSpec",
    service: "types.input.core.v1.ServiceSpec",
    strategy: "types.input.apps.v1.DeploymentStrategy",
};

/** Loads only the arguments' types, without Kubernetes' large ones. */
function argumentProgram(): ts.Program {
    const { config } = ts.readConfigFile("tsconfig.json", ts.sys.readFile) as { config: { compilerOptions: object } };
    const { options } = ts.convertCompilerOptionsFromJson({ ...config.compilerOptions, types: [] }, ".");
    const host = ts.createCompilerHost(options);
    host.resolveModuleNameLiterals = (names, from, _, given, source) =>
        names.map((name) =>
            name.text.startsWith("@pulumi/")
                ? { resolvedModule: undefined }
                : ts.resolveModuleName(
                      name.text,
                      from,
                      given,
                      host,
                      undefined,
                      undefined,
                      ts.getModeForUsageLocation(source, name, given),
                  ),
        );
    return ts.createProgram(
        COMPONENTS.map(({ file }) => file),
        options,
        host,
    );
}

/** Required arguments first, each group by name. The checker's own order depends on how types are built. */
function inOrder(one: ts.Symbol, other: ts.Symbol): number {
    return Number(isOptional(one)) - Number(isOptional(other)) || (one.name < other.name ? -1 : 1);
}

function isOptional({ flags }: ts.Symbol): boolean {
    return (flags & ts.SymbolFlags.Optional) !== 0;
}

/** Rows of all arguments below a type; items of lists share one path, as in `ports[].name`. */
function rows(checker: ts.TypeChecker, type: ts.Type, prefix: string): string[][] {
    const sorted = [...checker.getPropertiesOfType(type)].sort(inOrder);
    return sorted.flatMap((argument) => {
        const path = prefix + argument.name;
        const given = checker.getNonNullableType(checker.getTypeOfSymbol(argument));
        const item = checker.isArrayType(given) ? checker.getTypeArguments(given as ts.TypeReference)[0] : undefined;
        const inner = item ?? given;
        const below =
            isPlain(inner) && isDescribed(checker, inner)
                ? rows(checker, inner, `${path}${item === undefined ? "." : "[]."}`)
                : [];
        const words = ts.displayPartsToString(argument.getDocumentationComment(checker));
        const shown =
            below.length > 0 ? "" : code(KUBERNETES_TYPES[path] ?? checker.typeToString(given, undefined, FLAGS));
        return [[code(path), isOptional(argument) ? "" : "yes", shown, words], ...below];
    });
}

/** Whether a type is an object with fixed keys, rather than a class or a map. */
function isPlain(type: ts.Type): boolean {
    return (type.flags & ts.TypeFlags.Object) !== 0 && type.getStringIndexType() === undefined && !type.isClass();
}

/** Whether an object's keys have comments. One without any is a type of Kubernetes, and takes a single row. */
function isDescribed(checker: ts.TypeChecker, type: ts.Type): boolean {
    return checker.getPropertiesOfType(type).some((key) => key.getDocumentationComment(checker).length > 0);
}

function outputs(component: string, file: string): string {
    return table(["Output", "Type", "Meaning"], outputRows(component, file));
}

/** The reference of the components' arguments and outputs, from their types and comments. */
export function componentsPage(): string {
    const program = argumentProgram();
    const checker = program.getTypeChecker();
    const sections = COMPONENTS.flatMap(({ reader: { component, plain }, args, made, file }) => {
        const source = program.getSourceFile(file);
        const exported = source && checker.getSymbolAtLocation(source)?.exports?.get(args as ts.__String);
        if (exported === undefined) throw new Error(`${file} exports no ${args}`);
        const type = checker.getDeclaredTypeOfSymbol(exported);
        const taken = table(["Argument", "Required", "Type", "Meaning"], rows(checker, type, ""));
        const inputs = `Must be [plain](../guide/workloads.md#pass-outputs-and-secrets): ${plain.map(code).join(", ")}. Every other argument, at any depth, can be an Output.`;
        return [`## ${component}`, inputs, taken, outputs(component, made)];
    });
    return [
        head("Components"),
        "Use these components in [your own Pulumi program](../guide/package.md). [Run workloads that survive " +
            "maintenance](../guide/workloads.md) describes the purpose and the defaults of HaWorkload, " +
            "HaStatefulWorkload and HaIngress. [Back up namespaces](../guide/backups.md#back-up-namespaces-with-velero) describes VeleroBackups.",
        "## HaCluster",
        "Takes the keys of the [configuration](configuration.md), and `sshPrivateKey`, `registryPasswords` and " +
            "`snapshotSecrets`. Without arguments, it reads them from the stack file. It also takes the result of " +
            "`await clusterArgs()`.",
        `Values may be Outputs, except ${PLAIN_SETTINGS.map((path) => code(path.replace(/\[\]\.$/, ""))).join(", ")}. ` +
            "Of a list among these, only the items' values may be Outputs.",
        outputs("HaCluster", "components/cluster/haCluster.ts"),
        ...sections,
    ].join("\n\n");
}
