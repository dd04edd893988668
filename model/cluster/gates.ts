import { z } from "zod";
import { nameSchema } from "../fields";
import type { AlertServer } from "../gates";
import { labelKeySchema, labelValueSchema } from "../labels";

const MAX_QUERY = 4096;
const SERVICE = /^[a-z0-9][a-z0-9-]*\/(https?:)?[a-z0-9][a-z0-9-]*:[a-z0-9][a-z0-9-]*(\/[\w-][\w.-]*)*$/;
const MATCHER = /^[A-Za-z_]\w* *(=~|!~|!=|=) *("(\\[ -~]|[^"\\\p{C}])*"|[\w.*+|:/-]+)$/u;

const key = <T extends z.ZodType>(schema: T, description: string): T => schema.meta({ description, later: "yes" });

// These messages do not quote the value, which may be a credential.
const file = z.string().regex(/^\/[^\p{C}\p{Zl}\p{Zp}]+$/u, { error: 'is not an absolute path; start it with "/"' });
const url = z.string().refine((text) => /^https?:\/\/[\w[][\w.:[\]/%~-]*$/.test(text) && URL.canParse(text), {
    error: ({ input }) =>
        /[@?]/.test(String(input))
            ? "has a user or a query, which the inventory would store; use basicAuthFile or bearerTokenFile"
            : "is not a URL; write for example https://monitoring.example.org",
});
const service = z.string().regex(SERVICE, {
    error: "is not NAMESPACE/NAME:PORT; write for example monitoring/prometheus-operated:9090",
});

const server = {
    url: key(url.optional(), "The server's base URL. Set either this or `service`."),
    service: key(
        service.optional(),
        "`NAMESPACE/[https:]NAME:PORT[/PATH]` of a Service, which is reached through the API server's proxy.",
    ),
    bearerTokenFile: key(file.optional(), "With `url`: a file with a token, on the machine that runs quorate."),
    basicAuthFile: key(file.optional(), "With `url`: a file with `USER:PASSWORD`, on that machine."),
    caFile: key(file.optional(), "With `url`: a file with the PEM certificates of a private CA, on that machine."),
};

function checkServer(given: AlertServer, context: z.RefinementCtx): void {
    const refuse = (message: string, ...path: string[]): void => context.addIssue({ code: "custom", path, message });
    if ((given.url === undefined) === (given.service === undefined)) return refuse("needs either url or service");
    if (given.bearerTokenFile && given.basicAuthFile) refuse("excludes bearerTokenFile; remove one", "basicAuthFile");
    for (const name of ["bearerTokenFile", "basicAuthFile", "caFile"] as const)
        if (given.service && given[name]) refuse("has no effect through the API server's proxy; use url", name);
}

/** Whether a query has any code, and closes its quotes and brackets. Only the server knows the rest of its dialect. */
function isComplete(query: string): boolean {
    const code = query.replace(/"(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`|#.*/g, "");
    const expected: string[] = [];
    for (const mark of code) {
        if ("([{".includes(mark)) expected.push(")]}".charAt("([{".indexOf(mark)));
        else if (")]}\"'`".includes(mark) && expected.pop() !== mark) return false;
    }
    return expected.length === 0 && /[\w)\]}]$/.test(code.trim());
}

const query = z
    .string()
    .max(MAX_QUERY, { error: `is longer than ${MAX_QUERY} characters; split the gate`, abort: true })
    .refine((text) => !/[^\P{C}\t\r\n]/u.test(text) && isComplete(text), {
        error: "is not a complete PromQL query; check its quotes, brackets and operators",
    });

const matcher = z.string().regex(MATCHER, { error: 'is not one matcher; write for example severity="critical"' });

const prometheus = z
    .strictObject({ ...server, query: key(query, `A PromQL query of at most ${MAX_QUERY} characters.`) })
    .superRefine(checkServer);

const alertmanager = z
    .strictObject({
        ...server,
        matchers: key(z.array(matcher).optional(), 'Only alerts that match all of these, such as `severity!="info"`.'),
    })
    .superRefine(checkServer);

const pods = z
    .strictObject({
        namespace: key(nameSchema.optional(), "Only pods in this namespace."),
        selector: key(z.record(labelKeySchema, labelValueSchema).optional(), "Only pods with these labels."),
    })
    .refine(({ namespace, selector = {} }) => namespace !== undefined || Object.keys(selector).length > 0, {
        error: "would match every pod; set namespace or selector",
    });

/** The keys that make an entry of `healthChecks` a gate. */
export const gateKeys = {
    prometheus: key(prometheus.optional(), "A gate that blocks while a PromQL query returns a series."),
    alertmanager: key(alertmanager.optional(), "A gate that blocks while an alert is neither silenced nor inhibited."),
    pods: key(pods.optional(), "A gate that defers the drain of a node while it has an unfinished matching pod."),
};
