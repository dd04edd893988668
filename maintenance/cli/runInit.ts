import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parseClusterConfig } from "../../model/clusterConfig";
import { ConfigError } from "../../model/configError";
import { Duration } from "../../model/duration";
import { saysYes, type Io } from "../command/io";
import { clusterOf, hostsOf, type Answers } from "../init/answers";
import { keysText, withKeys, type KeyedHost, type KeySources } from "../init/hostKeys";
import { nextSteps, ownBalancerNotice } from "../init/nextSteps";
import { problemsOf } from "../init/problems";
import { missingProject } from "../init/project";
import { answersTo, NONE } from "../init/questions";
import { StackFile } from "../init/stackFile";
import { scanHostKey } from "../ports/ssh/scanHostKey";
import { InterruptedError } from "../workflow/interruptedError";
import { RefusedError } from "../workflow/refusedError";
import type { InitOptions } from "./initCommand";
import { PACKAGE_FOLDER } from "./packageFolder";

const SCAN_TIMEOUT = Duration.seconds(10);

/** Keys from the hosts themselves, and the known hosts of who runs this. */
function usualSources(): KeySources {
    return {
        scan: (address, port) => scanHostKey(address, port, SCAN_TIMEOUT),
        knownHosts: textOf(join(homedir(), ".ssh/known_hosts")),
    };
}

/**
 * Writes the stack file of a new cluster, and the files of a project where there is none.
 * @throws ConfigError with everything that is wrong; RefusedError for hosts whose keys cannot be taken, and where nobody can
 * be asked; InterruptedError when the person says no. Nothing is written then.
 */
export async function runInit(
    { cwd, yes, replace, ...given }: InitOptions,
    io: Io,
    sources: KeySources = usualSources(),
): Promise<void> {
    const ask = yes ? undefined : io.ask;
    const projectFiles = missingProject(cwd, PACKAGE_FOLDER);
    const { answers, hosts } = await rightAnswers(given, io, ask, sources);
    const fileName = `Pulumi.${answers.stack}.yaml`;
    const file = new StackFile(fileName, textOf(join(cwd, fileName)));
    if (file.hasCluster && !replace) {
        const seen = `${fileName} has a cluster already`;
        if (ask === undefined) throw new RefusedError("init", [seen], "write --replace to replace it");
        await agree(`${seen}. Replace it?`, ask);
    }

    io.stdout.write(`\n${keysText(hosts)}\n`);
    if (!yes) {
        const next = "if the fingerprints are those of your hosts, write --yes";
        if (ask === undefined) throw new RefusedError("init", ["nobody has confirmed the keys"], next);
        await agree("Are these the keys of your hosts?", ask);
    }

    const cluster = clusterOf(answers, ({ name }) => hosts.find((host) => host.name === name)?.hostKey ?? "");
    const { endpoint } = parseClusterConfig(cluster, fileName);
    const schema = relative(cwd, join(PACKAGE_FOLDER, "docs/reference/stack.schema.json"));
    const files = { ...projectFiles, [fileName]: file.withCluster(cluster, schema) };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    if (endpoint.kind === "external") io.stdout.write(`${ownBalancerNotice(answers.endpoint, endpoint.port)}\n\n`);
    io.stdout.write(nextSteps(answers.stack, Object.keys(files), Boolean(io.environment["SSH_AUTH_SOCK"])));
}

/** Asks until nothing is wrong any more, or the same answers fail twice: a host may have been started in between. */
async function rightAnswers(
    given: Partial<Answers>,
    io: Io,
    ask: Io["ask"],
    sources: KeySources,
): Promise<{ answers: Answers; hosts: readonly KeyedHost[] }> {
    let answers = await answersTo(given, ask);
    let before: Answers | undefined;
    for (;;) {
        try {
            return { answers, hosts: await checkedHosts(answers, io, sources) };
        } catch (error) {
            if (!(error instanceof ConfigError || error instanceof RefusedError)) throw error;
            if (ask === undefined || isDeepStrictEqual(answers, before)) throw error;
            io.stdout.write(
                `\n${error.message}\n\nOnce more; nothing said keeps what stands in brackets, and \`${NONE}\` takes it out.\n`,
            );
        }
        before = answers;
        answers = await answersTo({}, ask, before);
    }
}

/** @throws ConfigError for wrong answers, before any host is asked; RefusedError for keys that cannot be taken */
async function checkedHosts(answers: Answers, io: Io, sources: KeySources): Promise<readonly KeyedHost[]> {
    const problems = problemsOf(answers);
    if (problems.length > 0) throw new ConfigError("the new cluster", problems);
    const named = hostsOf(answers);
    io.stderr.write(`quorate: asking ${named.length} hosts for their SSH keys\n`);
    return withKeys(named, Number(answers.sshPort), sources);
}

async function agree(question: string, ask: NonNullable<Io["ask"]>): Promise<void> {
    const answer = await ask(`${question} Only "yes" goes on: `);
    if (!saysYes(answer)) throw new InterruptedError("nothing was written");
}

/** Of a file; "" when there is none. */
function textOf(path: string): string {
    return existsSync(path) ? readFileSync(path, "utf8") : "";
}
