import { policiesOf } from "../../../policies/engine/policies";
import { RULES } from "../../../policies/rules/rules";

/** What the pack reports for Kubernetes objects, with its policies called and configured as the engine does. */
export async function packFindings(objects, configuration = {}) {
    const resources = objects.map((props, index) => {
        const type = `kubernetes:${props.apiVersion === "v1" ? "core/v1" : props.apiVersion}:${props.kind}`;
        return { urn: `${props.metadata.namespace}-${index}`, type, name: props.metadata.name, props, opts: {} };
    });
    const entryOf = (name) =>
        typeof configuration[name] === "string" ? { enforcementLevel: configuration[name] } : configuration[name];
    const [policies, found] = [policiesOf(RULES), []];
    async function call(method, subject) {
        for (const { name, enforcementLevel, [method]: validate } of policies) {
            const { enforcementLevel: level = enforcementLevel, ...config } = { ...entryOf("all"), ...entryOf(name) };
            const report = (message) => {
                const rule = name === "advice" ? /\(([a-z-]+)\)$/.exec(message)[1] : name;
                found.push({ policy: name, rule, level, message });
            };
            if (level !== "disabled") await validate?.({ ...subject, getConfig: () => config }, report);
        }
    }
    for (const resource of resources) await call("validateResource", resource);
    await call("validateStack", { resources });
    return found.filter(({ policy }) => policy !== "not-checked");
}
