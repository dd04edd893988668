import type { ProbeReport } from "../probe/reportShape";
import { chart } from "./availability/chart";
import { header } from "./availability/header";
import { markup, Markup } from "./availability/markup";
import { SCRIPT } from "./availability/script";
import { STYLE } from "./availability/style";
import { failureTable, phaseTable, targetTable } from "./availability/tables";
import { totals } from "./runVerdict";

/** The Content Security Policy. The page is self-contained, so it may load nothing. */
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";

/**
 * The report as one HTML page that opens offline. Everything in the chart is in its tables as well.
 * @param top replaces the verdict by error budget
 */
export function availabilityPage(
    report: ProbeReport,
    top?: { readonly title: string; readonly header: Markup },
): string {
    const { judged, failed } = totals(report);
    const page = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>${report.cluster}: ${top?.title ?? `${failed} of ${judged} requests failed`}</title>
<style>${new Markup(STYLE)}</style>
</head>
<body>
<main>
${top?.header ?? header(report)}
${chart(report)}
${failureTable(report)}
${targetTable(report)}
${phaseTable(report)}
<footer>quorate probe, ${report.startedAt}, seed ${report.seed}. Requests were sent at planned times, regardless of earlier responses. All samples are in samples.ndjson, all figures in report.json.</footer>
</main>
<script>${new Markup(SCRIPT)}</script>
</body>
</html>
`;
    return page.text;
}
