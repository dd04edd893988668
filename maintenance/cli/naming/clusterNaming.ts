import { existsSync } from "node:fs";
import { delimiter } from "node:path";
import type { Command } from "commander";
import { shellQuote } from "../../../steps/shellQuote";
import { unmarked } from "../../base/verbatim";

/** The kubeconfig that a command has read. */
export interface UsedKubeconfig {
    /** Empty for kubectl's default file. */
    readonly files: readonly string[];
    readonly context: string | undefined;
}

/** A command in a message: in backquotes, up to the end of a line that was cut, or on its own line below a step. */
const COMMAND = /(`|^ {7}(?=quorate))(kubectl|quorate) ([^`\n]*)/gm;
/** Advice to update the stack. Elsewhere, `pulumi up` is only mentioned. */
const PULUMI = /(?<=(?:run|then) )`pulumi (?:up|destroy)\b[^`\n]*(?=`)/g;
/** Commands that need no cluster, or create another. */
const WITHOUT_CLUSTER = /^(?:kubectl (?:config|kustomize)|quorate init)\b/;
const SOURCES = ["cluster", "outputs", "stack"] as const;
/** Where a command's own arguments end. */
const END = / (?:\|\|?|&&|--|[<>]\S*)(?= |$)|;|$/;

/** The options that select a cluster, the way to its hosts, and an output format. */
interface SelectingOptions extends Readonly<
    Partial<Record<(typeof SOURCES)[number] | "cwd" | "kubeconfig" | "context" | "format", string>>
> {
    readonly ssh?: string;
    readonly sshConfig?: string;
    readonly identity?: string;
    readonly clusterFile?: { readonly context?: string };
    readonly json?: boolean;
}

type Selection = Readonly<Record<string, string | undefined>>;

/** Adds the options that select this invocation's cluster and reach its hosts to each command in a message, so that it can be pasted anywhere. */
export class ClusterNaming {
    private command: Command | undefined;
    /** "stack" if only the stack has it. Until one is read, the options stand for it. */
    private kubeconfig: UsedKubeconfig | "stack" | undefined;

    /** Takes the selection from the options of the command that runs. Before that, as in the help, nothing is added. */
    select(command: Command): void {
        this.command = command;
    }

    /** Records the kubeconfig that the command has chosen. */
    use(kubeconfig: UsedKubeconfig | "stack"): void {
        this.kubeconfig = kubeconfig;
    }

    /** The running command's options. */
    get options(): SelectingOptions {
        return this.command?.opts() ?? {};
    }

    /** Whether standard output is a file to keep, and not a message. */
    get printsFile(): boolean {
        return this.command?.name() === "discover";
    }

    /** Leaves alone what a command already names, and text that is marked as verbatim. */
    apply(text: string): string {
        const named = text.replace(COMMAND, (whole, start: string, program: string, words: string) => {
            if (this.command === undefined || WITHOUT_CLUSTER.test(`${program} ${words}`)) return whole;
            return `${start}${program === "kubectl" ? this.kubectl(words) : this.quorate(words)}`;
        });
        return unmarked(named.replace(PULUMI, (command) => this.pulumi(command)));
    }

    private pulumi(command: string): string {
        const { stack, cwd } = this.source();
        return names(command, ["stack"]) ? command : `${command}${optionsText({ stack, cwd })}`;
    }

    private kubectl(words: string): string {
        if (names(words, ["kubeconfig", "context"])) return `kubectl ${words}`;
        const used = this.used();
        if (used === "stack") return `kubectl --kubeconfig <(${this.quorate("kubeconfig")}) ${words}`;
        const [variable, selection] = kubeconfigSelection(used);
        return `${variable}kubectl${optionsText(selection)} ${words}`;
    }

    private quorate(words: string): string {
        const target = subcommand(rootOf(this.command), words.split(" "));
        const takes = (name: string) => target?.options.some(({ long }) => long === `--${name}`) === true;
        const { kubeconfig, context } = this.options;
        const source = takes("stack") && !names(words, SOURCES) ? this.source() : {};
        // A stack or a cluster file brings its own kubeconfig and context.
        const hasSource = names(words, SOURCES) || SOURCES.some((name) => takes(name) && source[name] !== undefined);
        const used = this.used();
        const [variable, access] =
            hasSource || used === "stack"
                ? ["", { kubeconfig: pathOf(kubeconfig), context }]
                : kubeconfigSelection(used);
        // The --kubeconfig of `quorate kubeconfig` is the file that it changes.
        const isAccessOpen = takes("context") && !names(words, ["kubeconfig", "context"]);
        const login = Object.entries(this.login()).filter(([name]) => !names(words, [name]));
        const added = [...Object.entries({ ...source, ...(isAccessOpen && access) }), ...login].filter(([name]) =>
            takes(name),
        );
        const at = words.search(END);
        const options = optionsText(Object.fromEntries(added));
        return `${isAccessOpen ? variable : ""}quorate ${this.withFile(words.slice(0, at))}${options}${words.slice(at)}`;
    }

    /** Discovery updates the cluster file in use, which has the names and load balancers that it cannot find. */
    private withFile(words: string): string {
        const { cluster } = this.source();
        return cluster === undefined ? words : words.replace(/(?<=^discover.* --save )FILE$/, () => quoted(cluster));
    }

    private source(): Selection {
        const { cluster, outputs, stack, cwd } = this.options;
        const isElsewhere = stack !== undefined && cwd !== process.cwd();
        return { cluster: pathOf(cluster), outputs: pathOf(outputs), stack, cwd: isElsewhere ? cwd : undefined };
    }

    /** An identity that names no file may be the key itself, so a placeholder stands for it. */
    private login(): Selection {
        const { ssh, sshConfig, identity } = this.options;
        const key = identity === undefined || existsSync(identity) ? pathOf(identity) : "FILE";
        return { ssh, "ssh-config": pathOf(sshConfig), identity: key };
    }

    private used(): UsedKubeconfig | "stack" {
        const { kubeconfig, context, clusterFile, outputs, stack } = this.options;
        if (this.kubeconfig !== undefined) return this.kubeconfig;
        if ((kubeconfig ?? context) === undefined && (outputs ?? stack) !== undefined) return "stack";
        return { files: kubeconfig === undefined ? [] : [kubeconfig], context: context ?? clusterFile?.context };
    }
}

/** Only the variable can list several files. */
function kubeconfigSelection({ files, context }: UsedKubeconfig): readonly [variable: string, Selection] {
    if (files.length > 1) return [`KUBECONFIG=${quoted(files.join(delimiter))} `, { context }];
    return ["", { kubeconfig: pathOf(files[0]), context }];
}

/** A pipe cannot be read again, so a placeholder stands for it. */
function pathOf(path: string | undefined): string | undefined {
    return path !== undefined && /^(-|\/dev\/stdin|\/(dev|proc\/self)\/fd\/\d+)$/.test(path) ? "FILE" : path;
}

function optionsText(selection: Selection): string {
    return Object.entries(selection)
        .map(([name, value]) =>
            value === undefined ? "" : ` --${name}${value.startsWith("-") ? "=" : " "}${quoted(value)}`,
        )
        .join("");
}

/** A backquote would end the command in the message, and a control character is not printed. */
function quoted(value: string): string {
    if (!/[`\p{Control}]/u.test(value)) return shellQuote(value);
    const escaped = (character: string) =>
        [...Buffer.from(character)].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
    return `$'${value.replace(/[`'\\\p{Control}]/gu, escaped)}'`;
}

function names(words: string, options: readonly string[]): boolean {
    return words.split(/[ =]/).some((word) => options.some((name) => word === `--${name}`));
}

function rootOf(command: Command | undefined): Command | undefined {
    return command?.parent ? rootOf(command.parent) : command;
}

function subcommand(parent: Command | undefined, [name, ...rest]: readonly string[]): Command | undefined {
    const found = parent?.commands.find((each) => each.name() === name);
    return found && (subcommand(found, rest) ?? found);
}
