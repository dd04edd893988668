import type { Requests } from "../reboot/figures";
import { spreadText, table } from "../table";

/** What is compared. */
export const METHODS = {
    reboot: "quorate reboot",
    upgrade: "quorate upgrade",
    kubeadm: "kubeadm by hand",
} as const;
export type MethodName = keyof typeof METHODS;

/** One run of one method. */
export interface Figures {
    readonly ingress: Requests;
    readonly api: Requests;
    readonly seconds: number;
    /** Why the measurement is inconclusive; empty for a valid one. */
    readonly invalid: readonly string[];
}

type Round = Partial<Record<MethodName, Figures>>;

/** A table with a column for each method that was measured. Requests are summed; ratios are taken within a round. */
export function renderReport(rounds: readonly Round[]): string {
    const names = (Object.keys(METHODS) as MethodName[]).filter((name) => rounds.some((round) => round[name]));
    const runsOf = (name: MethodName): Figures[] => rounds.flatMap((round) => round[name] ?? []);
    const failed = (kind: "ingress" | "api") => (name: MethodName) => {
        const sum = (key: keyof Requests): number => runsOf(name).reduce((total, run) => total + run[kind][key], 0);
        return `${sum("failed")} of ${sum("sent")}`;
    };
    const seconds = (name: MethodName): number[] => runsOf(name).map((run) => run.seconds);
    const reference = names.includes("reboot") ? "reboot" : "kubeadm";
    const ratios = (name: MethodName): number[] =>
        rounds.flatMap(({ [reference]: base, [name]: run }) => (base && run ? [run.seconds / base.seconds] : []));
    const rows = [
        ["failed ingress requests", ...names.map(failed("ingress"))],
        ["failed API requests", ...names.map(failed("api"))],
        ["wall time, seconds", ...names.map((name) => spreadText(seconds(name), 0))],
        [`relative to ${METHODS[reference]}`, ...names.map((name) => spreadText(ratios(name), 2))],
    ];
    const notes = names.flatMap((name) =>
        runsOf(name).flatMap(({ invalid }) => invalid.map((why) => `${METHODS[name]} is inconclusive: ${why}`)),
    );
    return [table(["", ...names.map((name) => METHODS[name])], rows), ...notes].join("\n");
}
