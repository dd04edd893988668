import assert from "node:assert/strict";
import { refuseUnsafeChanges } from "../../../components/cluster/settings/recorded";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { configWith, hostInput } from "../model/sampleConfig";
import { fenced } from "./manualText";

const PAGE = "docs/reference/settings.md";

describe("the page on load balancers on every node", () => {
    it("shows the message for nodes that join while the load balancers are being removed", () => {
        const local = configWith((input) => (input.endpoint.localBalancer = true));
        const grown = configWith((input) => input.hosts.push(hostInput("worker", "w4", 34)));
        assert.throws(() => refuseUnsafeChanges(grown, clusterInventory(local, "sha256:00")), {
            message: fenced(PAGE, "joining").trimEnd(),
        });
    });
});
