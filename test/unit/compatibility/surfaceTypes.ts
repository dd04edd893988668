import path from "node:path";
import ts from "typescript";
import { add, type Items, OPTIONAL } from "./surface";

/** Packages whose types are not loaded, because they are large and not part of the public surface. */
const UNREAD = /^(@pulumi\/(kubernetes|command|policy)|@kubernetes\/|ssh2)/;

/** The source of a checkout with its types. Declarations are found by name, so that files can move. */
export class Source {
    readonly checker: ts.TypeChecker;
    private readonly program: ts.Program;
    private readonly nodes: ts.Node[] = [];

    constructor(root: string, directories: readonly string[]) {
        const { config } = ts.readConfigFile(path.join(root, "tsconfig.json"), ts.sys.readFile);
        const { options, fileNames } = ts.parseJsonConfigFileContent({ ...config, include: directories }, ts.sys, root);
        const host = ts.createCompilerHost(options);
        host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
        const cache = ts.createModuleResolutionCache(root, (name) => name, options);
        host.resolveModuleNameLiterals = (names, from) =>
            names.map(({ text }) =>
                UNREAD.test(text)
                    ? { resolvedModule: undefined }
                    : ts.resolveModuleName(text, from, options, host, cache),
            );
        this.program = ts.createProgram(fileNames, { ...options, types: ["node"] }, host);
        this.checker = this.program.getTypeChecker();
        const visit = (node: ts.Node): void => {
            this.nodes.push(node);
            ts.forEachChild(node, visit);
        };
        for (const name of fileNames) visit(this.file(name));
    }

    file(name: string): ts.SourceFile {
        const file = this.program.getSourceFile(name);
        if (file === undefined) throw new Error(`${name} does not exist`);
        return file;
    }

    /** All nodes of one kind, in the order of the source. */
    all<T extends ts.Node>(is: (node: ts.Node) => node is T): T[] {
        return this.nodes.filter(is);
    }

    /** The declarations of a type, variable or function. */
    declared(name: string): ts.Node[] {
        const kinds = [
            ts.isInterfaceDeclaration,
            ts.isTypeAliasDeclaration,
            ts.isVariableDeclaration,
            ts.isFunctionDeclaration,
        ];
        return this.nodes.filter((node) => kinds.some((is) => is(node) && node.name?.getText() === name));
    }

    /** The values of an expression whose type is made of literals, in JSON. */
    values(node: ts.Node): string[] {
        const type = this.checker.getTypeAtLocation(node);
        return membersOf(type).flatMap((member) => (member.isLiteral() ? [JSON.stringify(member.value)] : []));
    }

    /**
     * Adds a type and all its fields.
     * @param named types that are described elsewhere, and appear by name
     */
    describe(items: Items, name: string, type: ts.Type, named: ReadonlyMap<ts.Type, string> = new Map()): void {
        const { checker } = this;
        const visit = (name: string, types: readonly ts.Type[], above: readonly ts.Type[]): void => {
            const objects: ts.Type[] = [];
            for (const member of types.flatMap(membersOf)) {
                const word = (above.length > 0 ? named.get(member) : undefined) ?? this.wordFor(member);
                add(items, name, word);
                if (above.includes(member)) continue;
                const inner = [...above, member];
                if (word === "object") objects.push(member);
                if (word === "array" || word === "Set") visit(`${name}[]`, this.typeArguments(member), inner);
                if (word === "Output") visit(`${name}<>`, this.typeArguments(member), inner);
            }
            const words = items.get(name);
            if (words?.has("true") && words.delete("false")) words.add("boolean").delete("true");
            for (const [variant, members] of this.variants(objects)) {
                add(items, `${name}${variant}`, "object");
                const inner = [...above, ...members];
                const fields = members.map((member) => checker.getPropertiesOfType(member));
                for (const field of new Set(fields.flat().map(({ name }) => name))) {
                    const found = fields.map((symbols) => symbols.find(({ name }) => name === field));
                    const types = found.map((symbol) =>
                        symbol ? checker.getTypeOfSymbol(symbol) : checker.getUndefinedType(),
                    );
                    // A type of an unread package is `any`, which absorbs the `undefined` of an optional field.
                    const isOptional = found.some((symbol) => symbol && symbol.flags & ts.SymbolFlags.Optional);
                    if (isOptional && types.some(({ flags }) => flags & ts.TypeFlags.Any))
                        types.push(checker.getUndefinedType());
                    visit(`${name}${variant}.${field}`, types, inner);
                }
                const values = members.flatMap((member) => member.getStringIndexType() ?? []);
                visit(
                    `${name}${variant}.*`,
                    values.filter(({ flags }) => !(flags & ts.TypeFlags.Unknown)),
                    inner,
                );
            }
        };
        visit(name, [type], []);
    }

    private wordFor(type: ts.Type): string {
        const { checker } = this;
        if (type.flags & ts.TypeFlags.Undefined) return OPTIONAL;
        if (type.isLiteral()) return JSON.stringify(type.value);
        if (type.flags & ts.TypeFlags.StringLike) return "string";
        if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return checker.typeToString(type);
        if (checker.isArrayType(type) || checker.isTupleType(type)) return "array";
        if (type.getCallSignatures().length > 0) return "function";
        const symbol = outputOf(type).getSymbol();
        if (symbol?.name === "OutputInstance") return "Output";
        const builtIn = /^(?:Readonly)?(Set|Map|Date|Promise)$/.exec(symbol?.name ?? "")?.[1];
        return builtIn ?? (symbol && symbol.flags & ts.SymbolFlags.Class ? symbol.name : "object");
    }

    private typeArguments(type: ts.Type): readonly ts.Type[] {
        return this.checker.getTypeArguments(outputOf(type) as ts.TypeReference);
    }

    /** The objects of a union by the field that discriminates them; one group if no field does. */
    private variants(objects: readonly ts.Type[]): [string, readonly ts.Type[]][] {
        const valueOf = (object: ts.Type, field: string) => {
            const symbol = object.getProperty(field);
            const type = symbol && this.checker.getTypeOfSymbol(symbol);
            const all = type ? membersOf(type.getNonNullableType()) : [];
            const members = all.filter((member) => !["Output", "Promise"].includes(this.wordFor(member)));
            return members.length === 1 && members[0]?.isStringLiteral() ? members[0].value : undefined;
        };
        const fields =
            objects[0]
                ?.getProperties()
                .map(({ name }) => name)
                .sort() ?? [];
        const discriminant = fields.find((field) => {
            const values = new Set(objects.map((object) => valueOf(object, field)));
            return objects.length > 1 && values.size === objects.length && !values.has(undefined);
        });
        if (discriminant === undefined) return objects.length === 0 ? [] : [["", objects]];
        return objects.map((object) => [`(${discriminant}="${valueOf(object, discriminant)}")`, [object]]);
    }
}

const membersOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

/** Pulumi's `Output<T>` is an intersection of `OutputInstance<T>` and the lifted fields of `T`. */
function outputOf(type: ts.Type): ts.Type {
    return (type.isIntersection() && type.types.find((part) => part.getSymbol()?.name === "OutputInstance")) || type;
}
