import assert from "node:assert/strict";
import { parse } from "yaml";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { clusterFileInventory, parseClusterFile } from "../../../model/clusterFile";
import { parseInventory } from "../../../model/inventory";
import { resourceChecks } from "../../../model/resourceChecks";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { CLUSTER_FILE } from "../../fakes/existingCluster";
import { fenced } from "../docs/manualText";
import { sampleInput } from "./sampleConfig";

const url = "https://monitoring.example.org";
const pods = { namespace: "batch" };
const SOURCES = {
    stack: (healthChecks) => clusterInventory(parseClusterConfig({ ...sampleInput(), healthChecks }), ""),
    "cluster file": (healthChecks) =>
        clusterFileInventory(parseClusterFile({ ...parse(CLUSTER_FILE), healthChecks }, "file"), "file"),
};

for (const [source, inventoryOf] of Object.entries(SOURCES))
    describe(`gates in a ${source}`, () => {
        it("reach the inventory as the guide shows them, and are not checks on objects", () => {
            const shown = parse(fenced("docs/guide/local-data.md", "gates")).healthChecks;
            const { healthChecks } = parseInventory(JSON.parse(JSON.stringify(inventoryOf(shown))));
            const untimed = (entries) => entries.map(({ timeout, ...others }) => others);
            assert.deepEqual(untimed(healthChecks), untimed(shown));
            assert.deepEqual(resourceChecks(healthChecks), resourceChecks());
        });

        it("may have brackets in strings and comments", () => {
            const query = "up{a=~\"\\\\(\", b='}', c=`[`} == 0 # it's (fine\n";
            assert.equal(
                inventoryOf([{ name: "a", prometheus: { url, query } }]).healthChecks[0].prometheus.query,
                query,
            );
        });

        for (const [entry, message] of [
            [{ prometheus: { url } }, /query: is missing/],
            [{ prometheus: { query: "up" } }, /either url or service/],
            ...["", "sum(up", 'up{a="b}', "up{a=1)", "up >"].map((query) => [{ prometheus: { url, query } }, /PromQL/]),
            [{ alertmanager: { url, service: "a/b:1" } }, /either url or service/],
            [{ alertmanager: { service: "a/b:1/../../secrets" } }, /NAMESPACE\/NAME:PORT/],
            [{ alertmanager: { service: "a/b:1", bearerTokenFile: "/a" } }, /no effect/],
            [{ alertmanager: { url, bearerTokenFile: "/a", basicAuthFile: "/b" } }, /remove one/],
            [{ alertmanager: { url: "https://ann:hunter2@a.example" } }, /use basicAuthFile/],
            [{ alertmanager: { url, bearerTokenFile: "hunter2" } }, /absolute path/],
            [{ alertmanager: { url, bearerToken: "hunter2" } }, /bearerToken/],
            ...["critical", "a==b", "a=b,c=d"].map((text) => [
                { alertmanager: { url, matchers: [text] } },
                /one matcher/,
            ]),
            [{ pods: { selector: {} } }, /every pod/],
            [{ pods, selector: { a: "b" } }, /selector: does not apply to an entry with pods/],
            [{ pods, alertmanager: { url } }, /pods: does not apply/],
            [{ pods, name: "longhorn" }, /built-in check/],
        ])
            it(`refuse ${JSON.stringify(entry)}`, () => {
                const load = () => inventoryOf([{ name: "a", ...entry }]);
                assert.throws(load, message);
                assert.throws(load, (error: Error) => !error.message.includes("hunter2"));
            });
    });
