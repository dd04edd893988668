import type { V1Pod } from "@kubernetes/client-node";
import * as scripts from "../../../steps/kubeadmUpgrade/upgradeScripts";
import type { KubeadmTarget, SettingsCheck } from "../../ports/kubeadm";
import { linesOf } from "../../base/linesOf";
import { mainContainer, manifestPath, parseYaml, type UpgradedManifest } from "./edits";
import type { NodeFiles } from "./nodeFiles";

const CONFIG_MAP = "the ConfigMap kube-system/kubeadm-config";
const { INVALID_VALUE } = scripts;

/**
 * A deliberately invalid flag for each component. With `--version`, a component only parses its flags and feature
 * gates. With this flag it also validates their values, reports all errors together, and exits instead of starting.
 */
const INVALID_FLAG: Readonly<Record<string, string>> = {
    "kube-apiserver": `--enable-admission-plugins=${INVALID_VALUE}`,
    "kube-controller-manager": `--controllers=${INVALID_VALUE}`,
};

/** The exit status and output of a trial run of a binary. */
interface Trial {
    readonly status: number;
    readonly output: string;
}

/** The settings that a binary rejects, or why they could not be checked. Neither is set if it accepts them. */
interface Verdict {
    readonly rejected?: string;
    readonly unchecked?: string;
}

/**
 * Validates a node's settings with the new kubelet, and with the new image of each manifest that changes. The images
 * must have been pulled.
 */
export async function checkSettings(node: NodeFiles, target: KubeadmTarget): Promise<SettingsCheck> {
    const results = [await checkKubelet(node, target.kubernetes)];
    for (const manifest of await node.manifests(target)) results.push(await checkManifest(node, manifest));
    return {
        problems: results.flatMap(({ problems }) => problems),
        warnings: results.flatMap(({ warnings }) => warnings),
    };
}

async function checkKubelet({ run }: NodeFiles, version: string): Promise<SettingsCheck> {
    const shown = await run(scripts.tryKubeletScript(version), "checking kubelet's settings");
    const [trial = NO_TRIAL] = trialsIn(shown);
    const name = `kubelet ${version}`;
    if (errorOf(trial).includes(INVALID_VALUE)) return { problems: [], warnings: [] };
    // systemd shows a quoted argument as several. The error quotes one of them, which may be secret.
    if (errorOf(trial).startsWith("unknown command"))
        return { problems: [], warnings: [uncheckedText(name, "one of its arguments has a space")] };
    const { rejected, unchecked = "it has exited without an error" } = verdictOf(trial);
    if (rejected === undefined) return { problems: [], warnings: [uncheckedText(name, unchecked)] };
    const files = linesOf(shown, "source").flatMap((line) => {
        const [content = "", ...path] = line.split(" ");
        return hasSettingOf(rejected, decoded(content)) ? [path.join(" ")] : [];
    });
    if (files.length > 0 && !rejected.includes("rpc error"))
        return { problems: [rejectedText(name, files, rejected)], warnings: [] };
    const remedy = rejected.includes("rpc error")
        ? "upgrade or repair the container runtime, between `quorate drain` and `quorate undrain`"
        : "fix this first";
    return { problems: [`${name} would not start (${rejected}): ${remedy}`], warnings: [] };
}

/** Validates one manifest. kubeadm's unedited rendering is checked too, because `kubeadm join` would use it. */
async function checkManifest(node: NodeFiles, manifest: UpgradedManifest): Promise<SettingsCheck> {
    const { component, text, rendered, image } = manifest;
    if (text === undefined) return { problems: [], warnings: [] };
    const file = manifestPath(component);
    const live = await tryPod(node, manifest, text);
    const configured = rendered === text ? live : await tryPod(node, manifest, rendered);
    const rejections = Object.entries({ [file]: live, [CONFIG_MAP]: configured }).flatMap(([source, { rejected }]) =>
        rejected === undefined ? [] : [{ source, rejected }],
    );
    return {
        problems: [...Map.groupBy(rejections, ({ rejected }) => rejected)].map(([rejected, same]) =>
            rejectedText(
                image,
                same.map(({ source }) => source),
                rejected,
            ),
        ),
        warnings: live.unchecked === undefined ? [] : [uncheckedText(image, live.unchecked)],
    };
}

async function tryPod({ run }: NodeFiles, { component, image }: UpgradedManifest, text: string): Promise<Verdict> {
    const pod = parseYaml(text, manifestPath(component)) as V1Pod;
    const { command = [], args = [], volumeMounts = [] } = mainContainer(pod, component);
    const words = [...command, ...args].map(String);
    if (words.some((word) => word.includes("$("))) return { unchecked: "its command has variables" };
    if (!words[0]?.endsWith(component)) return { unchecked: `its command does not start with ${component}` };
    const volumes = volumeMounts.flatMap(({ name, mountPath, subPath }) => {
        const path = pod.spec?.volumes?.find((volume) => volume.name === name)?.hostPath?.path;
        return path === undefined ? [] : [subPath ? `${path}/${subPath}` : path, mountPath];
    });
    const lastWords = ["--version", INVALID_FLAG[component]].filter((word) => word !== undefined);
    const input = lastWords.map((last) => `${image} ${encoded([...words, last])} ${encoded(volumes)}\n`).join("");
    const [parsing = NO_TRIAL, validation] = trialsIn(await run(scripts.TRY_IMAGES, `checking ${component}`, input));
    if (parsing.status !== 0 || validation === undefined) return verdictOf(parsing);
    const errors = errorOf(validation);
    // Without the deliberate error, the binary has failed before its validation, probably because it runs outside its
    // pod.
    if (!errors.includes(INVALID_VALUE)) return { unchecked: errors };
    const others = errors.startsWith("[") ? errors.slice(1, -1).split(", ") : [];
    const rejected = others.filter((error) => !error.includes(INVALID_VALUE)).join(", ");
    return rejected === "" ? {} : { rejected };
}

const NO_TRIAL: Trial = { status: 125, output: "the host has reported no result" };

const decoded = (base64: string): string => Buffer.from(base64, "base64").toString();
const encoded = (words: readonly string[]): string =>
    Buffer.from(words.map((word) => `${word}\0`).join("")).toString("base64");

function trialsIn(shown: string): Trial[] {
    return linesOf(shown, "trial").map((line) => {
        const [status = "", output = ""] = line.split(" ");
        return { status: Number(status), output: decoded(output) };
    });
}

/** From 124 on, the status is that of `timeout`, the shell or a signal. */
function verdictOf(trial: Trial): Verdict {
    if (trial.status === 0) return {};
    const failure = /^(ctr|unshare|mount): .*/m.exec(trial.output)?.[0];
    if (trial.status === 124) return { unchecked: "it has timed out" };
    return failure !== undefined || trial.status > 124
        ? { unchecked: failure ?? errorOf(trial) }
        : { rejected: errorOf(trial) };
}

/** As klog, its JSON format and cobra print an error; else the first line that is not a log entry. */
const ERRORS = [
    /"command failed"[ ,]"?err"?[=:]"((?:\\.|[^"\\])*)"/,
    /"command failed" err=<\s*(.*)/,
    /^(?:Error|panic): (.*)/m,
    /^(?![IW]\d{4} |Flag --|time=|WARN)(.+)/m,
];

/** Without the values and the whole configuration that some errors quote: they may be secret. */
function errorOf({ status, output }: Trial): string {
    const found = ERRORS.map((pattern) => pattern.exec(output)?.[1]).find((error) => error !== undefined);
    return (found ?? `exit status ${status}`)
        .replaceAll('\\"', '"')
        .replace(/, path: &.*/, "")
        .replace(/(invalid (?:argument|value)) ".*" for/, "$1 for")
        .replace(/\p{C}/gu, " ");
}

/** Whether a file has a flag, field or feature gate that the error names. */
function hasSettingOf(error: string, text: string): boolean {
    const namesIn = (words: string): string[] => words.match(/--[\w-]+|\b\w+[A-Z]\w*/g) ?? [];
    const settings = namesIn(text.replace(/^\s*(#|;|kind:).*/gm, ""));
    return namesIn(error).some((name) => settings.includes(name));
}

function rejectedText(binary: string, files: readonly string[], error: string): string {
    return `${binary} rejects a setting in ${files.join(" and ")} (${error}): remove or correct it`;
}

function uncheckedText(binary: string, why: string): string {
    return `the settings of ${binary} could not be checked (${why}); if it rejects one, its host is rolled back`;
}
