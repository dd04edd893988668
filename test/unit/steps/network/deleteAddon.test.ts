import assert from "node:assert/strict";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { metricsServerObjects } from "../../../../steps/network/metricsServer";
import { networkPolicyObjects } from "../../../../steps/network/networkPolicies";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const config = configWith((input) =>
    Object.assign(input, { metricsServer: false, security: { networkPolicy: false } }),
);
const API = "APIService/v1beta1.metrics.k8s.io";
const READER = "ClusterRole/system:aggregated-metrics-reader";
const ROLE = "ClusterRole/system:metrics-server";
const BINDING = "ClusterRoleBinding/system:metrics-server";
const SERVICE = "Service/metrics-server";
const idOf = ({ kind, metadata }) => `${kind}/${metadata.name}`;
const workload = (template) => ({
    kind: "Deployment",
    metadata: { name: "other", namespace: "kube-system" },
    spec: { template },
});

/** What kubectl prints for the script's JSONPath. */
function row({ kind, metadata, spec, roleRef, subjects }): string {
    return [
        ...[kind, metadata.namespace, metadata.name, metadata.labels?.["quorate.dev/addon"]],
        metadata.labels?.["app.kubernetes.io/managed-by"] ?? "quorate",
        `${spec?.service?.namespace ?? ""}/${spec?.service?.name ?? ""}`,
        JSON.stringify(spec?.selector),
        ...[spec?.template?.metadata?.labels["k8s-app"], spec?.template?.spec?.serviceAccountName],
        ...[roleRef?.kind, roleRef?.name, JSON.stringify(subjects)],
    ].join("|");
}

describe("disabling an add-on", () => {
    const host = bashHost();

    function disable(change) {
        const own = JSON.parse(
            JSON.stringify([...metricsServerObjects(config, "image"), ...networkPolicyObjects("image")]),
        );
        const objects = Object.fromEntries(own.map((object) => [idOf(object), object]));
        change(objects);
        host().write("/objects", `${Object.values(objects).map(row).join("\n")}\n`);
        host().fake("kubectl", `[[ $* != *get*apiservices* ]] || cat ${host().at("/objects")}`);
        const { code, stderr } = host().step(renderAddons(config));
        assert.equal(code, 0, stderr);
        const deleted = host()
            .calls()
            .filter((call) => / delete /.test(call))
            .flatMap((call) => call.match(/\b[A-Z]\w+\/\S+/g) ?? []);
        assert.ok(!deleted.some((id) => id.endsWith("/other")));
        return {
            stderr,
            deleted,
            kept: own
                .map(idOf)
                .filter((id) => id in objects && !deleted.includes(id))
                .sort(),
        };
    }

    it("deletes all its objects, the APIService first", () => {
        const { kept, deleted, stderr } = disable(() => undefined);
        assert.deepEqual([kept, deleted[0], stderr], [[], API, ""]);
    });

    it("keeps an APIService that points at another Service, and the role that reads its API", () => {
        const { kept, stderr } = disable(
            (all) => (all[API].spec.service = { namespace: "monitoring", name: "adapter" }),
        );
        assert.deepEqual(kept, [API, READER]);
        assert.match(stderr, /v1beta1.metrics.k8s.io is kept: it serves Service\/monitoring\/adapter/);
    });

    for (const [title, change, kept] of [
        ["finishes an interrupted deletion", (all) => delete all["ServiceAccount/metrics-server"], []],
        ["keeps an object without quorate's label", (all) => delete all[ROLE].metadata.labels, [ROLE]],
        [
            "keeps a copy with quorate's label",
            (all) => (all.other = { ...all[SERVICE], metadata: { ...all[SERVICE].metadata, name: "other" } }),
            [],
        ],
        [
            "keeps a Service with another selector",
            (all) => (all[SERVICE].spec.selector = { app: "other" }),
            [API, READER, SERVICE],
        ],
        [
            "keeps what selects another workload's pods",
            (all) => (all.other = workload({ metadata: { labels: { "k8s-app": "metrics-server" } } })),
            [API, READER, "PodDisruptionBudget/metrics-server", SERVICE],
        ],
        [
            "keeps a binding with another subject",
            (all) => all[BINDING].subjects.push({ kind: "User", name: "ann" }),
            [ROLE, BINDING],
        ],
        [
            "keeps a role that another binding grants",
            (all) =>
                (all.other = {
                    kind: "RoleBinding",
                    metadata: { namespace: "team", name: "other" },
                    roleRef: all[BINDING].roleRef,
                }),
            [ROLE],
        ],
        [
            "keeps another workload's ServiceAccount, with its permissions",
            (all) => (all.other = workload({ spec: { serviceAccountName: "kube-network-policies" } })),
            ["ClusterRole", "ClusterRoleBinding", "ServiceAccount"].map((kind) => `${kind}/kube-network-policies`),
        ],
    ] as const)
        it(title, () => assert.deepEqual(disable(change).kept, kept));

    it("keeps all of it if Helm has adopted its Deployment", () => {
        const { deleted } = disable(
            (all) => (all["Deployment/metrics-server"].metadata.labels["app.kubernetes.io/managed-by"] = "Helm"),
        );
        assert.deepEqual(
            deleted.filter((id) => id.includes("metrics")),
            [],
        );
    });
});
