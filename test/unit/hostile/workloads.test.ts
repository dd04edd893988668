import assert from "node:assert/strict";
import { ingressObjects } from "../../../components/workload/ingressObjects";
import { veleroObjects } from "../../../components/workload/veleroObjects";
import { workloadObjects } from "../../../components/workload/workloadObjects";
import { ConfigError } from "../../../model/configError";
import { parseWorkloadsConfig, workloadsSchema } from "../../../model/workloadsConfig";
import { applicationArgs } from "../../../stacks/application";
import { backupsArgs } from "../../../stacks/backups";
import { referenceTo } from "../../../stacks/onCluster";
import { skipperArgs } from "../../../stacks/skipper";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { parseIngressProxy, parseBackups, parseWorkload } from "../components/workload/parsed";
import { backupsArgs as sampleBackups } from "../components/workload/sampleArgs";
import { configWith } from "../model/sampleConfig";
import { acceptedTexts, validText } from "./acceptedTexts";
import { validWorkloads } from "./rightConfigs";
import { stringKeys, withText } from "./stringKeys";
import { valueStructure } from "./structure";

const inventory = clusterInventory(configWith(), "");

const { folder: _, ...store } = sampleBackups().store;
const STORES = { offsite: { store, env: {} } };

/** The Kubernetes objects that a configuration renders. @throws ConfigError */
function objects(input: unknown): unknown {
    const { cluster, ingress, ingressClass, applications, backups } = parseWorkloadsConfig(input);
    return [
        referenceTo(cluster, { organization: "organization", project: "quorate" }).split("/"),
        ingress.controller === "skipper" &&
            ingressObjects(parseIngressProxy("skipper", skipperArgs(ingress, ingressClass, inventory, undefined))),
        ...applications.map((application) =>
            workloadObjects(parseWorkload(application.name, applicationArgs(application, ingressClass))),
        ),
        backups && veleroObjects(parseBackups("velero", backupsArgs({ cluster, backups }, "sample", STORES))),
    ];
}

describe("hostile text in the configuration of workloads", () => {
    const valid = JSON.stringify(valueStructure(objects(validWorkloads)));

    for (const key of stringKeys(workloadsSchema)) {
        const path = key.path.join(".");
        it(`is refused at ${path}, or stays a plain value`, () => {
            const before = validText([validWorkloads], key);
            assert.ok(before !== undefined, "write a right text into rightConfigs.ts");
            for (const text of acceptedTexts(key, before).texts) {
                try {
                    const structure = JSON.stringify(valueStructure(objects(withText(validWorkloads, key.path, text))));
                    assert.equal(structure, valid, JSON.stringify(text));
                } catch (error) {
                    if (!(error instanceof ConfigError)) throw error;
                }
            }
        });
    }
});
