import type { TargetReport } from "../probe/reportShape";

/** The status codes with their shares: `200 99.9 %, 503 0.1 %`, or just `200` if there is only one. */
export function statusCodesText({ answers }: Pick<TargetReport, "answers">): string {
    const [first, ...others] = answers;
    if (first === undefined) return "-";
    if (others.length === 0) return first.answer;
    const total = answers.reduce((sum, { count }) => sum + count, 0);
    return answers.map(({ answer, count }) => `${answer} ${percent(count / total)} %`).join(", ");
}

/** Never rounds to 0 % or 100 %. */
function percent(share: number): string {
    const rounded = Math.round(share * 1000) / 10;
    if (rounded === 0) return "<0.1";
    return rounded === 100 ? ">99.9" : String(rounded);
}
