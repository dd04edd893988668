import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { attempt } from "../../model/attempt";
import { type Clock, systemClock } from "../base/clock";
import { errorLine } from "../base/errors";
import { EXIT } from "../base/exitCodes";
import type { Io } from "../base/io";
import { replaceFile } from "../base/replaceFile";
import { stateFolder } from "./journal/runFolder";
import { type Notice, notify } from "./notify";

const DAY_MILLISECONDS = 24 * 3_600_000;
const REFUSALS: readonly number[] = [EXIT.usage, EXIT.unhealthy, EXIT.locked];

/** The failures that a webhook has received for one cluster. */
const sentSchema = z.array(z.object({ command: z.string(), key: z.string(), at: z.number() }));
type SentNotices = z.output<typeof sentSchema>;

/** Warning lines and the sizes of volumes are ignored when failures are compared: they vary while the cause stays. */
const VARYING = /\n {2}warning: .*| \((over )?\d+ \w+, changed \w+ ago\)/g;

/** One command line. */
interface Invocation {
    /** The webhook's URL; without it, nothing is sent. */
    readonly url: string | undefined;
    readonly command: string;
    /** The file or stack of the cluster. */
    readonly source: string;
    /** An unattended invocation reports neither its start nor that there was nothing to do. */
    readonly unattended: boolean;
    /** Adds the cluster to the commands in a text. */
    readonly named?: (text: string) => string;
}

/** Collects what a command does, and sends one final notice, whatever the outcome. */
export class Notifier {
    /** The cluster's name, or its file or stack until the name is known. */
    cluster: string;
    /** The ID of the run that has caused a failure, so that later refusals because of it count as repetitions. */
    cause: string | undefined;
    /** Whether the final notice is sent even if its failure is a repetition. */
    hasNews = false;
    private runId = "";
    private ending: Partial<Pick<Notice, "state" | "verdict">> = {};
    private readonly lines: string[] = [];

    constructor(
        private readonly invocation: Invocation,
        private readonly io: Io,
        private readonly clock: Clock = systemClock,
    ) {
        this.cluster = invocation.source;
    }

    /** Everything that was added so far. */
    get text(): string {
        return this.lines.filter(Boolean).join("\n");
    }

    async started(runId: string, text: string, warn: (line: string) => void): Promise<void> {
        const { url, unattended } = this.invocation;
        this.runId = runId;
        if (url === undefined || unattended) return;
        this.hasNews = true;
        await this.send(url, { cluster: this.cluster, runId, state: "started", text }, warn);
    }

    /** Adds to the final notice. */
    add(text: string, ending = this.ending): void {
        this.lines.push(text);
        this.ending = ending;
    }

    /** Never fails. A failure that the webhook has received is not repeated for a day. */
    async finish(exitCode: number): Promise<void> {
        const { url, command, unattended } = this.invocation;
        const { cluster, runId, text, cause } = this;
        if (url === undefined || (unattended && exitCode === EXIT.ok && text === "")) return;
        const key = digest(url, cause ?? `${command} ${withoutNumbers(text.replace(VARYING, ""))}`);
        const isFailure = exitCode !== EXIT.ok;
        if (isFailure && !this.hasNews && this.readSent().some((sent) => sent.key === key)) return;
        const withoutRun = REFUSALS.includes(exitCode) ? "refused" : isFailure ? "stopped" : "finished";
        const { state = withoutRun, verdict = "not measured" } = this.ending;
        const notice = { cluster, runId, state, text: text || "there was nothing to do", command, exitCode, verdict };
        const isDelivered = await this.send(url, notice, (line) => this.warn(line));
        if (!isFailure) this.writeSent(this.readSent().filter((sent) => sent.command !== command));
        else if (isDelivered) this.writeSent([...this.readSent(), { command, key, at: this.clock.now().getTime() }]);
    }

    private send(url: string, notice: Notice, warn: (line: string) => void): Promise<boolean> {
        const text = this.invocation.named?.(notice.text) ?? notice.text;
        return notify(url, { ...notice, text }, warn, this.io.environment);
    }

    /** A lost record only causes a repetition. */
    private readSent(): SentNotices {
        const sent = attempt(() => sentSchema.parse(JSON.parse(readFileSync(this.path(), "utf8")))) ?? [];
        return sent.filter(({ at }) => Math.abs(this.clock.now().getTime() - at) < DAY_MILLISECONDS);
    }

    private writeSent(sent: SentNotices): void {
        try {
            mkdirSync(dirname(this.path()), { recursive: true, mode: 0o700 });
            replaceFile(this.path(), JSON.stringify(sent), 0o600);
        } catch (error) {
            this.warn(`this notice may be repeated: ${errorLine(error)}`);
        }
    }

    private path(): string {
        return join(stateFolder(this.io.environment), ".notices", `${digest(this.invocation.source)}.json`);
    }

    private warn(line: string): void {
        this.io.stderr.write(`quorate: warning: ${line}\n`);
    }
}

/** Times, counts and run IDs differ between two reports of one fault. The digits in a name such as `worker-12` stay. */
function withoutNumbers(text: string): string {
    return text.replace(/(?<![\w-])\d[\w:.-]*/g, "#");
}

function digest(...parts: readonly string[]): string {
    return createHash("sha256").update(parts.join("\n")).digest("hex").slice(0, 16);
}
