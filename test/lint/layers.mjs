import { dirname, relative, resolve, sep } from "node:path";

const MAINTENANCE = resolve(import.meta.dirname, "../../maintenance");

const PORTS = ["base", "ports", "ports/distributions"];
const DRAIN = [...PORTS, "drain"];
/** The layers that reach a cluster. */
const ADAPTERS = [...DRAIN, "adapters", "adapters/loadBalancers", "adapters/open"];
const CHECKS = [...ADAPTERS, "checks/facts", "checks"];

/** The layers of `maintenance`, each with those that it may import. `cli` may import all. */
const LAYERS = {
    base: [],
    ports: ["base"],
    "ports/distributions": ["base", "ports"],
    drain: PORTS,
    adapters: DRAIN,
    "adapters/loadBalancers": [...DRAIN, "adapters"],
    "adapters/open": [...DRAIN, "adapters", "adapters/loadBalancers"],
    "checks/facts": ADAPTERS,
    checks: [...ADAPTERS, "checks/facts"],
    phases: [...CHECKS, "doctor"],
    engine: [...CHECKS, "phases", "probe", "report"],
    "rolling/preflight": [...CHECKS, "phases", "engine"],
    rolling: [...CHECKS, "phases", "engine", "rolling/preflight", "probe", "report"],
    probe: ADAPTERS,
    "setup/init": ["base"],
    "setup/bundle": ["base", "setup/init"],
    "setup/versions": ["base", "setup/init", "setup/bundle"],
    export: ["base", "ports", "adapters"],
    discover: ADAPTERS,
    report: [...CHECKS, "probe", "export"],
    doctor: [...CHECKS, "report", "export"],
    actions: [...CHECKS, "phases", "engine", "rolling/preflight", "rolling", "report", "probe"],
};

/** The innermost layer that contains a path, and the path's directory in `actions`, if any. */
function placeOf(file) {
    const [top, below, ...rest] = relative(MAINTENANCE, file).split(sep);
    const layer = Object.hasOwn(LAYERS, `${top}/${below}`) ? `${top}/${below}` : top;
    return { layer, action: top === "actions" && rest.length > 0 ? below : undefined };
}

function objection(from, to) {
    if (from.action && to.layer === "actions" && to.action !== from.action)
        return "An action imports no other action; share code through phases/.";
    if (from.layer === "cli" || to.layer === ".." || to.layer === from.layer) return undefined;
    const allowed = LAYERS[from.layer] ?? [];
    if (allowed.includes(to.layer)) return undefined;
    return `maintenance/${from.layer} may import ${["itself", ...allowed].join(", ")}.`;
}

/** An ESLint rule for `maintenance`: a layer never imports a higher one, and an action imports no other. */
export const layers = {
    meta: { type: "problem", schema: [] },
    create(context) {
        const from = placeOf(context.filename);
        return {
            "ImportDeclaration, ExportAllDeclaration, ExportNamedDeclaration, ImportExpression"({ source }) {
                if (!source?.value?.startsWith(".")) return;
                const message = objection(from, placeOf(resolve(dirname(context.filename), source.value)));
                if (message) context.report({ node: source, message });
            },
        };
    },
};
