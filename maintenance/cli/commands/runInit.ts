import { existsSync, mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { Duration } from "../../../model/duration";
import { scanHostKey } from "../../adapters/ssh/scanHostKey";
import { InterruptedError, RefusedError } from "../../base/errors";
import { type Io, isYes } from "../../base/io";
import { replaceFile } from "../../base/replaceFile";
import { decodeText, encodeLike, readBytes, readTextFile } from "../../base/textFile";
import { type Answers, clusterOf, hostsOf, NONE } from "../../setup/init/answers";
import { HostKeysRefusedError, type KeyedHost, type KeySources, keysText, withKeys } from "../../setup/init/hostKeys";
import { nextSteps, ownBalancerNotice, snapshotNotice } from "../../setup/init/nextSteps";
import { HOST_LISTS, problemsOf } from "../../setup/init/problems";
import { missingProject, readProject } from "../../setup/init/project";
import { QUESTIONS, withDefaults } from "../../setup/init/questions";
import { StackFile } from "../../setup/init/stackFile";
import { storeOf, storeServers } from "../../setup/init/store";
import { packageDirectory } from "../installation";
import { newSnapshotKey, saveSnapshotKey, storedSnapshotKeys } from "../snapshotKeys";

/** Options of `quorate init`. */
export interface InitOptions extends Partial<Answers> {
    readonly cwd: string;
    readonly yes: boolean;
    readonly replace: boolean;
}

const SCAN_TIMEOUT = Duration.seconds(10);
const STACK_FILE = { source: "stack file", maxMiB: 16 };

/** Scans the hosts for their keys, and reads the current user's known_hosts. */
function defaultKeySources(): KeySources {
    const path = join(homedir(), ".ssh/known_hosts");
    return {
        scan: (address, port, types) => scanHostKey(address, port, SCAN_TIMEOUT, types),
        knownHosts: existsSync(path) ? readTextFile(path, { source: "known hosts", maxMiB: 256, lenient: true }) : "",
    };
}

/**
 * Writes the stack file and the snapshot key of a new cluster, and a Pulumi project if there is none. Writes nothing if
 * it throws one of these.
 * @throws ConfigError with every problem
 * @throws RefusedError for unacceptable host keys, or if a prompt is needed without a terminal
 * @throws InterruptedError if the operator declines
 */
export async function runInit(
    { cwd, yes, replace, ...given }: InitOptions,
    io: Io,
    sources: KeySources = defaultKeySources(),
): Promise<void> {
    const ask = yes ? undefined : io.ask;
    const projectFiles = missingProject(cwd, packageDirectory(cwd));
    const project = readProject(cwd);
    if (project.warning !== undefined) io.stderr.write(`quorate: warning: ${project.warning}\n`);
    if (!yes && ask === undefined)
        io.stderr.write("quorate: init cannot prompt without a terminal, so it uses only its options\n");
    const { answers, hosts } = await validAnswers(given, io, ask, sources);
    const fileName = project.stackFile(answers.stack);
    const path = join(cwd, fileName);
    const saved = existsSync(path) ? readBytes(path, STACK_FILE) : Buffer.alloc(0);
    const file = new StackFile(fileName, decodeText(saved, path, STACK_FILE));
    if (file.hasCluster && !replace) {
        const seen = `${fileName} already defines a cluster`;
        if (ask === undefined) throw new RefusedError("init", [seen], "use --replace to overwrite it");
        await confirm(`${seen}. Replace it?`, ask);
    }

    const keys = `\n${keysText(hosts)}\n`;
    if (ask === undefined) io.stdout.write(keys);
    if (!yes) {
        const next = "verify the fingerprints, then rerun with --yes";
        if (ask === undefined) throw new RefusedError("init", ["the host keys were not confirmed"], next);
        await confirm(`${keys}Are these the keys of your hosts?`, ask);
    }

    // A replaced cluster keeps its key, which decrypts the snapshots that it may already have.
    const keptKey = (await storedSnapshotKeys(io)).find(({ recipient }) => file.recipients.includes(recipient));
    const key = keptKey ?? (await newSnapshotKey(answers.name, io.environment));
    const { store } = storeOf(answers.snapshotStore, hosts.find(({ role }) => role === "store")?.hostKey);
    const cluster = {
        ...clusterOf(answers, ({ name }) => hosts.find((host) => host.name === name)?.hostKey ?? ""),
        snapshots: {
            recipients: [key.recipient],
            ...(store && { stores: [store] }),
            ...(answers.snapshotStore === NONE && { allowLocalOnly: true }),
        },
    };
    const config = parseClusterConfig(cluster, fileName);
    const { endpoint } = config;
    const schema = relative(dirname(path), join(packageDirectory(cwd), "docs/reference/stack.schema.json"));
    const files = { ...projectFiles, [fileName]: encodeLike(saved, file.withCluster(cluster, schema, answers.stack)) };
    // First, so that no stack file names a key that was never saved.
    if (keptKey === undefined) saveSnapshotKey(key);
    mkdirSync(dirname(path), { recursive: true });
    for (const [name, text] of Object.entries(files)) replaceFile(join(cwd, name), text);
    if (endpoint.kind === "external") io.stdout.write(`${ownBalancerNotice(answers.endpoint, endpoint.port)}\n\n`);
    io.stdout.write(nextSteps(answers.stack, config, Object.keys(files), Boolean(io.environment["SSH_AUTH_SOCK"])));
    io.stdout.write(`\n${snapshotNotice(key.file, config)}\n`);
}

/**
 * Prompts until the answers are valid, or the same answers fail twice. One retry allows for a host that was just
 * started. A problem is reported as soon as every answer that it concerns is there.
 */
async function validAnswers(
    given: Partial<Answers>,
    io: Io,
    ask: Io["ask"],
    sources: KeySources,
): Promise<{ answers: Answers; hosts: readonly KeyedHost[] }> {
    const typed = { ...given };
    const unanswered = new Set(ask && QUESTIONS.map(({ key }) => key).filter((key) => given[key] === undefined));
    let refused: Answers | undefined;
    for (;;) {
        const answers = withDefaults(typed);
        const isOption = (key: keyof Answers) => typed[key] === given[key] && (key in given || answers[key] === "");
        const problems = problemsOf(answers, isOption).filter(({ keys }) => !keys.some((key) => unanswered.has(key)));
        const question = QUESTIONS.find(({ key }) => unanswered.has(key));
        try {
            if (problems.length > 0) throw new ConfigError("the new cluster", problems);
            if (question === undefined) return { answers, hosts: await keyedHosts(answers, io, sources) };
            const { key, text } = question;
            const answer = await ask?.(`${text(answers)}${answers[key] && ` [${answers[key]}]`}: `);
            typed[key] = answer?.trim() || (typed[key] ?? "");
            unanswered.delete(key);
        } catch (error) {
            if (!(error instanceof ConfigError || error instanceof HostKeysRefusedError)) throw error;
            if (ask === undefined || isDeepStrictEqual(answers, refused)) throw error;
            io.stdout.write(
                `\n${error.message}\n\nCorrect it below. Enter keeps the value in brackets, and \`${NONE}\` clears it.\n`,
            );
            refused = answers;
            const wrong = error instanceof ConfigError ? problems.flatMap(({ keys }) => keys) : answersBehind(error);
            for (const key of wrong) unanswered.add(key);
        }
    }
}

function keyedHosts(answers: Answers, io: Io, sources: KeySources): Promise<readonly KeyedHost[]> {
    const servers = [...hostsOf(answers), ...storeServers(answers)];
    if (servers.filter(({ role }) => role === "control-plane").length === 1)
        io.stderr.write("quorate: warning: with one control plane, the API is down whenever that host is; use three\n");
    const count = `${servers.length} ${servers.length === 1 ? "host" : "hosts"}`;
    io.stderr.write(`quorate: fetching the SSH host keys of ${count}\n`);
    return withKeys(servers, Number(answers.sshPort), sources);
}

function answersBehind({ hosts, noneReachable }: HostKeysRefusedError): (keyof Answers)[] {
    return [...hosts.map(({ role }) => HOST_LISTS[role]), ...(noneReachable ? (["sshPort"] as const) : [])];
}

async function confirm(question: string, ask: NonNullable<Io["ask"]>): Promise<void> {
    const answer = await ask(`${question} Type "yes" to continue: `);
    if (!isYes(answer)) throw new InterruptedError("nothing was written");
}
