import assert from "node:assert/strict";
import { ingressObjects } from "../../../components/workload/ingressObjects";
import type { ClusterInventory } from "../../../model/inventory";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { skipperArgs } from "../../../stacks/skipper";
import { DISABLED_FILTERS, HARMLESS_FILTERS, SKIPPER_ADMISSION, filtersPattern } from "../../../stacks/skipperFilters";
import { parseIngressProxy } from "../components/workload/parsed";

function args(more = {}) {
    const { ingress, ingressClass } = parseWorkloadsConfig({
        cluster: "prod",
        ingress: { controller: "skipper", image: "registry.example/skipper:v0.26.0", ...more },
    });
    assert.ok(ingress.controller === "skipper");
    const inventory = { network: { domain: "cluster.local" }, loadBalancers: [] } as ClusterInventory;
    return skipperArgs(ingress, ingressClass, inventory, undefined);
}

/** RE2 has the flag inside the pattern, and JavaScript outside. */
const accepted = new RegExp(filtersPattern().replace("(?s)", ""), "s");

describe("Skipper", () => {
    it("is started without the filters that read files, run code or send requests elsewhere (TRAPS 76)", () => {
        const flag = args().args?.find((text) => text.startsWith("-disabled-filters="));
        const off = flag?.slice("-disabled-filters=".length).split(",") ?? [];
        const dangerous = ["static", "basicAuth", "bearerinjector", "setRequestHeaderFromSecret", "lua", "webhook"];
        const elsewhere = ["tee", "teenf", "teeLoopback", "setDynamicBackendUrl", "setDynamicBackendHostFromHeader"];
        for (const name of [...dangerous, ...elsewhere, "jwtValidation", "opaServeResponse", "oauthGrant"])
            assert.ok(off.includes(name), name);
        assert.ok(args().args?.includes("-lua-sources=none"));
    });

    it("shows no pod its routes, whose filter arguments can hold credentials", () => {
        const { args: flags, metricsPort } = args();
        const listeners = flags.filter((flag) => /^-(support|metrics|debug)-listener/.test(flag));
        assert.deepEqual([listeners, metricsPort], [["-support-listener=127.0.0.1:9911"], undefined]);
    });

    it("can list Secrets only if it terminates TLS", () => {
        const readsSecrets = ({ rules }) => rules.some(({ resources }) => resources.includes("secrets"));
        assert.deepEqual([readsSecrets(args()), readsSecrets(args({ tls: true }))], [false, true]);
        assert.deepEqual(
            args({ tls: true, tlsPort: 8443 }).ports.map(({ hostPort }) => hostPort),
            [80, 8443],
        );
    });

    it("limits the age of connections if it terminates TLS, unless that is turned off", () => {
        const limits = (config) => args(config).args.includes("-keepalive-server=10s");
        const configs = [{}, { tls: true }, { tls: true, limitConnectionAge: false }];
        assert.deepEqual(configs.map(limits), [false, true, false]);
    });

    it("keeps the filters that it uses itself", () => {
        for (const name of ["status", "inlineContent", "setRequestHeader", "redirectTo", "disableAccessLog"])
            assert.ok(HARMLESS_FILTERS.includes(name) && !DISABLED_FILTERS.includes(name), name);
    });

    it("classifies each filter exactly once", () => {
        const classified = [...HARMLESS_FILTERS, ...DISABLED_FILTERS];
        assert.deepEqual(
            classified.filter((name, index) => classified.indexOf(name) !== index),
            [],
        );
    });

    it("accepts no ExternalName Service as a backend", () => {
        assert.ok(args().args?.includes("-enable-kubernetes-external-names=false"));
        assert.ok(args().args?.includes("-kubernetes-only-allowed-external-names"));
    });

    it("gives up on an unreachable pod before load balancers and most users time out", () => {
        assert.ok(args().args?.includes("-timeout-backend=1500ms"));
    });

    it("may list the resources that it routes by, and nothing else", () => {
        assert.deepEqual(
            args().rules.flatMap(({ resources, verbs }) =>
                resources.flatMap((name) => verbs.map((verb) => `${verb} ${name}`)),
            ),
            ["list ingresses", "list endpointslices", "list services"],
        );
    });
});

describe("the filters of an Ingress", () => {
    const taken = [
        "",
        'setPath("/new")',
        'setPath("/a")\n  -> setResponseHeader("X-Frame-Options", "DENY") -> status(200)',
        "modPath(/^\\/api[/]/, `/`)",
        'comment("static(")',
        'comment("a \\" -> lua(")',
        'rateBreaker(30, 300, "1m", 0.5)',
        "compress ( )",
    ];
    for (const text of taken) it(`are accepted: ${JSON.stringify(text)}`, () => assert.match(text, accepted));

    const refused = [
        'static("/", "/etc")',
        ' static ( "/" , "/etc" ) ',
        'status(200) -> static("/", "/etc")',
        "lua(\"function request(ctx, params) ctx.serve({status_code=200, body='taken over'}) end\")",
        'tee("http://10.0.0.1")',
        'setDynamicBackendUrl("http://127.0.0.1:9911")',
        'webhook("http://10.0.0.1")',
        'ratelimit(50, "1m")',
        'Static("/", "/etc")',
        'madeLater("x")',
        // Filters that follow the end of a string, by Skipper's own lexing rules.
        'comment("a\\\\") -> static("/", "/etc") -> comment("b")',
        'comment(`a\\\\`) -> static("/", "/etc") -> comment(`b`)',
        'modPath(/a[]]/, "/") -> static("/", "/etc")',
        'status(200) // -> static("/", "/etc")',
        'status(200) -> \nstatic("/", "/etc")',
        "status(200) ->",
        "status",
        "* -> status(200) -> <shunt>",
    ];
    for (const text of refused) it(`are refused: ${JSON.stringify(text)}`, () => assert.doesNotMatch(text, accepted));
});

describe("Skipper's rules for Ingresses", () => {
    it("cover each annotation that names filters or routes", () => {
        for (const annotation of ["skipper-routes", "skipper-filter", "ratelimit"]) {
            const rule = SKIPPER_ADMISSION.find(({ expression }) => expression.includes(`'zalando.org/${annotation}'`));
            assert.match(
                rule?.message ?? "",
                new RegExp(`zalando\\.org/${annotation} .*or serve it by a proxy of your own`),
            );
        }
    });

    it("escape their pattern for CEL", () => {
        const { expression } = SKIPPER_ADMISSION[1]!;
        const text = /\.matches\('(.*)'\)$/.exec(expression)?.[1] ?? "";
        assert.doesNotMatch(text, /(?<!\\)(\\\\)*'/, "a quote ends the text");
        assert.equal(text.replaceAll("\\\\", "\\"), filtersPattern());
    });

    it("apply to the Ingresses that it serves", () => {
        const { admission } = ingressObjects(parseIngressProxy("skipper", args()));
        assert.deepEqual(
            admission?.policy.spec.validations.map(({ expression }) => expression),
            SKIPPER_ADMISSION.map(({ expression }) => expression),
        );
    });
});
