import { SHOW_KEEPALIVED } from "../../../../steps/handWritten/handWrittenScripts";
import type { Remote, RemoteHost } from "../../ssh/remote";
import {
    type ConfigLine,
    type ScriptDescription,
    describedBy,
    type Supervisor,
    supervisorOf,
} from "../../host/described";

// Reads and parses the configuration of a keepalived that quorate has not set up.

/** A line of keepalived's configuration, with the lines in its braces. */
export interface Block extends ConfigLine {
    readonly words: readonly string[];
    readonly children: Block[];
}

/** A running keepalived that manages the VIP. */
export interface KeepalivedSetup {
    readonly supervisor: Supervisor;
    readonly hasNft: boolean;
    /** The `vrrp_instance` of the VIP. */
    readonly instance: Block;
    readonly state: string;
    readonly priority: number;
    /** With the weights of its checks; 0 in the FAULT state. */
    readonly effectivePriority: number;
    /** Undefined if keepalived gives no report, and its file has no plain number. */
    readonly routerId: number | undefined;
    /** Whether `nopreempt` is set and has an effect. */
    readonly nopreempt: boolean;
    readonly advertIntervalMs: number;
    /** Whether a check moves the VIP by changing the priority, which `nopreempt` would prevent. */
    readonly hasWeights: boolean;
    /** The tracked `vrrp_script` blocks that send requests through HAProxy to the API, or to another server with TLS. */
    readonly apiChecks: readonly Block[];
    readonly hasCurl: boolean;
    /** The TCP ports on which anything on the host listens. */
    readonly usedPorts: readonly number[];
    /** Whether it may balance connections to the VIP with IPVS. */
    readonly hasVirtualServer: boolean;
    /** Its other VIPs, of any instance. */
    readonly otherAddresses: readonly string[];
}

/** With this priority, a router owns the address and always preempts (RFC 9568, 6.1). */
export const OWNER_PRIORITY = 255;

/** showKeepalived.sh looks for the same in script files. */
const API_REQUEST = /https:\/\/|kubectl/;

/** The host's keepalived; undefined if none runs, or it does not manage this address. */
export async function readKeepalived(
    remote: Remote,
    host: RemoteHost,
    address: string,
): Promise<KeepalivedSetup | undefined> {
    return parseKeepalived(await describedBy(remote, host, SHOW_KEEPALIVED, "inspecting keepalived"), address);
}

/** Every VIP of the host's keepalived, whether the host has it now or not. */
export async function keepalivedAddresses(remote: Remote, host: RemoteHost): Promise<string[]> {
    const described = await describedBy(remote, host, SHOW_KEEPALIVED, "inspecting keepalived");
    return instancesOf(described).flatMap(({ addresses }) => addresses);
}

/** See {@link readKeepalived}. Pure. */
export function parseKeepalived(described: ScriptDescription, address: string): KeepalivedSetup | undefined {
    const blocks = blocksOf(described.lines);
    const instances = instancesOf(described);
    const found = instances.find(({ addresses }) => addresses.includes(address));
    if (found === undefined) return undefined;
    const { addresses: _, ...settings } = found;
    const tracking = [found.instance, ...named(blocks, "vrrp_sync_group")];
    const tracked = tracking.flatMap((block) => entriesOf(block, "track_script")).map(({ words }) => words[0]);
    const apiScripts = described.values("api-script");
    return {
        ...settings,
        supervisor: supervisorOf(described),
        hasNft: described.has("nft"),
        hasWeights:
            blocks.filter(({ words }) => words[0] !== "virtual_server").some(isWeighted) ||
            described.values("running").some((line) => / weight -?[1-9]/.test(line)),
        apiChecks: named(blocks, "vrrp_script").filter(
            ({ words, children }) =>
                tracked.includes(words[1]) &&
                named(children, "script").some(
                    ({ text }) => API_REQUEST.test(text) || apiScripts.some((path) => text.includes(path)),
                ),
        ),
        hasCurl: described.has("curl"),
        usedPorts: described.values("port").map(Number),
        hasVirtualServer: named(blocks, "virtual_server").some(
            ({ words }) => words[1] === address || !/^\d/.test(words[1] ?? ""),
        ),
        otherAddresses: instances.flatMap(({ addresses }) => addresses).filter((other) => other !== address),
    };
}

type Instance = Pick<
    KeepalivedSetup,
    "instance" | "state" | "priority" | "effectivePriority" | "routerId" | "nopreempt" | "advertIntervalMs"
> & {
    readonly addresses: readonly string[];
};

/** As the running keepalived reports them; without a report, as the plain lines of its files define them. */
function instancesOf(described: ScriptDescription): Instance[] {
    const blocks = named(blocksOf(described.lines), "vrrp_instance");
    const reports = described
        .values("running")
        .join("\n")
        .split(/^ VRRP Instance = /m)
        .slice(1);
    if (reports.length === 0) return blocks.map(configuredInstance);
    return reports.map((report) => {
        const [name = ""] = report.split("\n");
        const value = (key: string): string => new RegExp(`^ {3}${key} = (.*)`, "m").exec(report)?.[1] ?? "";
        const unseen = { file: "keepalived.conf", text: `vrrp_instance ${name} {`, words: [], children: [] };
        const instance =
            blocks.find(({ words }) => words[1] === name) ?? blocks.find(() => blocks.length === 1) ?? unseen;
        const lists = report.match(/^ {3}Virtual IP.*(\n {5}.*)+/gm) ?? [];
        // After a reboot, keepalived runs with the file, which may have been edited since it was loaded.
        const preemptsAtNextStart = isPlain(instance) && !configuredInstance(instance).nopreempt;
        return {
            instance,
            // The report lacks the initial state, so any line that could yield MASTER counts.
            state: settingLines(instance, "state").every(({ words }) => words.includes("BACKUP")) ? "BACKUP" : "MASTER",
            priority: Number(value("Priority")),
            effectivePriority: value("State").startsWith("FAULT")
                ? 0
                : Number(value("Effective priority") || value("Priority")),
            routerId: Number(value("Virtual Router ID")) || undefined,
            nopreempt: value("Preempt") === "disabled" && !preemptsAtNextStart,
            advertIntervalMs:
                parseFloat(value("Advert interval")) * (value("Advert interval").includes("milli") ? 1 : 1000) || 1000,
            addresses: lists.flatMap((list) => list.match(/(?<=^ {5})[\da-f.:]+/gm) ?? []),
        };
    });
}

function configuredInstance(instance: Block): Instance {
    const value = (keyword: string) => named(instance.children, keyword).at(-1)?.words[1];
    const state = value("state")?.toUpperCase() ?? "BACKUP";
    const priority = Number(value("priority")) || 100;
    const lastSetting = instance.children
        .map(({ words }) => words[0] ?? "")
        .findLast((word) => /^(no)?preempt$/.test(word));
    return {
        instance,
        state,
        priority,
        effectivePriority: priority,
        routerId: Number(value("virtual_router_id")) || undefined,
        nopreempt: lastSetting === "nopreempt" && state !== "MASTER" && priority !== OWNER_PRIORITY,
        advertIntervalMs: Number(value("advert_int")) * 1000 || 1000,
        addresses: addressesOf(instance),
    };
}

/** Whether an instance's settings are spelled out, without variables, conditions, sequences or unread files. */
function isPlain({ children }: Block): boolean {
    return children.length > 0 && !children.some(({ words }) => /^[@~]|\$|^include/.test(words.join(" ")));
}

/** The lines of an instance that set a keyword, also behind a condition. */
export function settingLines({ children }: Block, keyword: string): Block[] {
    return children.filter(({ words }) => words.slice(0, 2).includes(keyword));
}

/** Whether it can take the VIP from a healthy owner when it starts. A backup preempts only a lower priority (RFC 9568, 6.4.2). */
export function takesVipBack(
    { nopreempt, state, priority }: KeepalivedSetup,
    all: readonly KeepalivedSetup[],
): boolean {
    return !nopreempt && (state === "MASTER" || priority > commonPriority(all));
}

/** The highest VRRP priority that preempts none of these instances. */
export function commonPriority(all: readonly KeepalivedSetup[]): number {
    return Math.min(OWNER_PRIORITY - 1, ...all.map(({ priority }) => priority));
}

/** Whether a block has a check with a weight. `track_file` has one by default. */
function isWeighted({ words, children }: Block): boolean {
    const hasWeight = words.some((word, index) => word === "weight" && words[index + 1] !== "0");
    return hasWeight || words[0] === "track_file" || children.some(isWeighted);
}

/** The blocks that start with a keyword. */
export function named(blocks: readonly Block[], keyword: string): Block[] {
    return blocks.filter(({ words }) => words[0] === keyword);
}

/** The lines of a list such as `track_script`. */
function entriesOf({ children }: Block, keyword: string): Block[] {
    return named(children, keyword).flatMap((list) => list.children);
}

function addressesOf(instance: Block): string[] {
    const entries = ["virtual_ipaddress", "virtual_ipaddress_excluded"].flatMap((list) => entriesOf(instance, list));
    return entries.map(({ words }) => (words[0] ?? "").replace(/\/.*/, ""));
}

function blocksOf(lines: readonly ConfigLine[]): Block[] {
    const top: Block[] = [];
    const open = [top];
    for (const line of lines) {
        const code = line.text.replace(/"[^"]*"/g, '""').replace(/[#!].*/, "");
        for (const part of code.split(/([{}])/).map((text) => text.trim())) {
            const current = open.at(-1) ?? top;
            if (part === "{") open.push(current.at(-1)?.children ?? []);
            else if (part === "}") open.pop();
            else if (part !== "") current.push({ ...line, words: part.split(/\s+/), children: [] });
        }
    }
    return top;
}
