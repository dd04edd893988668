import assert from "node:assert/strict";
import type * as pulumi from "@pulumi/pulumi";
import { FOUNDING, LOCAL, record, defaultCluster } from "./support/recordedCluster";
import { type RecordedProgram, plain, settled } from "./support/recordedProgram";

describe("the removal of hosts", () => {
    const removalOf = (program: RecordedProgram, host: string) => program.get(`${host}-departure`);

    /** Everything that a removal depends on. Deletions run in the reverse order. */
    const waitsFor = (program: RecordedProgram, name: string): readonly string[] => {
        const direct = program.get(name).dependsOn;
        return [...direct, ...direct.flatMap((other) => waitsFor(program, other))];
    };
    const assertChained = (program: RecordedProgram, names: readonly string[]) => {
        for (const [index, name] of names.slice(1).entries()) {
            assert.ok(
                waitsFor(program, `${name}-departure`).includes(`${names[index]}-departure`),
                `${name} may leave together with ${names[index]}`,
            );
        }
    };

    it("is one request for each host, which runs locally and only on deletion", async () => {
        const { program } = await defaultCluster();
        for (const host of ["lb1", "cp1", "w3"]) {
            const { type, inputs } = removalOf(program, host);
            assert.equal(type, LOCAL);
            assert.equal(inputs["delete"], `node -e "require('quorate/leave')"`);
            assert.equal(inputs["create"], undefined);
            const request = JSON.parse(plain<string>(inputs["stdin"])) as Record<string, unknown>;
            assert.equal(request["purpose"], "leave");
            assert.equal((request["host"] as { name: string }).name, host);
            assert.equal((request["controlPlanes"] as object[]).length, 3);
        }
    });

    it("removes control planes one at a time", async () => {
        const { program } = await defaultCluster();
        assertChained(program, ["cp1", "cp2", "cp3"]);
    });

    it("removes control planes one at a time, whichever hosts are listed between them", async () => {
        const { program } = await record((input) => {
            const [lb1, lb2, cp1, cp2, cp3, w1, w2, w3] = input.hosts;
            assert.ok(lb1 && lb2 && cp1 && cp2 && cp3 && w1 && w2 && w3);
            input.hosts = [cp1, w1, cp2, lb1, w2, cp3, lb2, w3];
        });
        assertChained(program, ["cp1", "cp2", "cp3"]);
    });

    it("removes control planes one at a time if one between them stays", async () => {
        const { program } = await defaultCluster();
        assert.ok(removalOf(program, "cp3").dependsOn.includes("cp1-departure"));
    });

    it("runs in parallel for workers", async () => {
        const { program } = await defaultCluster();
        for (const host of ["w1", "w2", "w3"]) assert.deepEqual(removalOf(program, host).dependsOn, [`${host}-accept`]);
    });

    it("depends on its host's preflight checks, so a refused host is never reset", async () => {
        const { program } = await defaultCluster();
        for (const host of ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"]) {
            assert.ok(removalOf(program, host).dependsOn.includes(`${host}-accept`), host);
            assert.ok(program.inTurn(`${host}-accept`, `${host}-departure`), host);
        }
    });

    it("of the whole cluster depends on no host, so that it exists even if one is refused", async () => {
        const { program } = await defaultCluster();
        assert.deepEqual(program.get("sample-departure").dependsOn, []);
        assert.ok(!program.inTurn("w1-accept", "sample-departure"));
    });

    it("names the cluster ID in its hosts' ownership markers", async () => {
        const { program } = await defaultCluster();
        for (const name of ["lb1-departure", "w3-departure", "sample-departure"]) {
            const request = JSON.parse(plain<string>(program.get(name).inputs["stdin"])) as { cluster: object };
            assert.deepEqual(request.cluster, { name: "sample", foundingId: FOUNDING });
        }
    });

    it("is a single request for all hosts when the whole cluster is destroyed", async () => {
        const { program } = await defaultCluster();
        const clusterRemoval = program.get("sample-departure");
        const request = JSON.parse(plain<string>(clusterRemoval.inputs["stdin"])) as {
            purpose: string;
            hosts: object[];
        };
        assert.equal(request.purpose, "destroy");
        assert.equal(request.hosts.length, 8);
        for (const host of ["lb1", "cp2", "w3"]) {
            const { deletedWith } = removalOf(program, host).options;
            assert.ok(deletedWith, host);
            assert.match(await settled((deletedWith as pulumi.Resource).urn), /::sample-departure$/);
        }
    });

    it("is refused for the identity and the whole cluster until protect is false", async () => {
        const protectedResources = async (protect: boolean) => {
            const { program } = await record((input) => (input.protect = protect));
            return [...program.resources.values()].filter(({ options }) => options.protect).map(({ name }) => name);
        };
        assert.deepEqual((await protectedResources(true)).sort(), ["sample-control-plane-pki", "sample-departure"]);
        assert.deepEqual(await protectedResources(false), []);
    });
});
