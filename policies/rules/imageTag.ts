import type { GraphResource } from "../graph/resource";
import { at, text } from "../graph/value";
import { allContainersOf, containerFields, makesPods, workloadOf } from "../graph/workloads";
import { violation } from "./finding";
import { resourceRule } from "./rule";

/** Also applies to Jobs and bare pods, because they can start on any node, too. */
export const imageTag = resourceRule({
    name: "image-tag",
    wants: "Every image is pinned to a version or a digest.",
    why:
        "A pod that is rescheduled to another node can start a different version, which was never rolled out and " +
        "cannot be rolled back.",
    source: {
        title: "Kubernetes: images",
        url: "https://kubernetes.io/docs/concepts/containers/images/#image-names",
    },
    advice: "Write the version's tag, or the digest.",
    level: "mandatory",
    severity: "medium",
    consequence: { effect: "risk", heading: "Can start another version on a new node" },
    concerns: makesPods,
    reads: (resource) => containerFields(resource, "image"),
    check: (resource) =>
        allContainersOf(isChartTest(resource) ? undefined : workloadOf(resource)?.podSpec).flatMap((container) => {
            const image = text(at(container.value, "image"));
            const isInjected = container.name === "istio-proxy" && image === "auto";
            const problem = image === undefined || isInjected ? undefined : problemOf(image);
            if (problem === undefined) return [];
            return violation(resource, `image ${image} ${problem}`, "write a version or a digest", { container });
        }),
});

/** `helm template` prints a chart's tests, which only `helm test` runs. */
function isChartTest({ properties }: GraphResource): boolean {
    return /^test(?:-success)?$/.test(text(at(properties, "metadata", "annotations", "helm.sh/hook")) ?? "");
}

/** A tag comes after the last slash: a colon before it belongs to the registry's port. */
function problemOf(image: string): string | undefined {
    if (image.includes("@")) return undefined;
    const tag = /:([^/]*)$/.exec(image)?.[1];
    if (tag === undefined) return "has no tag, which means latest";
    return tag === "latest" ? "can point to a different image at any time" : undefined;
}
