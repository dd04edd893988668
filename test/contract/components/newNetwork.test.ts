import assert from "node:assert/strict";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { configWith, hostInput } from "../../unit/model/sampleConfig";
import { FOUNDING, RECORDED, record } from "./support/recordedCluster";

const inRack =
    (...names) =>
    (input) => {
        Object.assign(input.network, { additionalHosts: ["192.0.2.0/24"], mode: "vxlan" });
        input.hosts = input.hosts.filter(({ name }) => !names.includes(name));
        input.hosts.unshift(
            ...names.map((name) => ({ ...hostInput("worker", name, 0), address: `192.0.2.${name[1]}` })),
        );
    };

describe("a host in another network", () => {
    it("is prepared after every running host trusts that network, also if it replaces a machine", async () => {
        const { program } = await record(inRack("w3", "w4"), { joining: ["w3", "w4"], recorded: RECORDED });
        for (const name of ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2"])
            for (const step of ["w3-prepare", "w4-prepare"])
                assert.ok(program.get(step).dependsOn.includes(`${name}-prepare`), `${step} ${name}`);
    });

    it("waits for no other host if the cluster already has a host there", async () => {
        const recorded = clusterInventory(configWith(inRack("w4")), "sha256:0a", FOUNDING);
        const { program } = await record(inRack("w4", "w5"), { joining: ["w5"], recorded });
        assert.deepEqual(program.get("w5-prepare").dependsOn, ["w5-accept"]);
    });
});
