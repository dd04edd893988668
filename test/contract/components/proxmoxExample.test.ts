import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { MockResourceArgs } from "@pulumi/pulumi/runtime";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { testKey } from "../../fakes/sshServer";
import { settled } from "./support/recordedProgram";

const HOSTS = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];

describe("the Proxmox example, previewed while its host keys and VMs are unknown", () => {
    const registered: MockResourceArgs[] = [];
    const ignored = new Map<string, string[] | undefined>();
    const namesOf = (type: RegExp) => registered.flatMap((resource) => (type.test(resource.type) ? resource.name : []));

    before(async () => {
        const mocks: pulumi.runtime.Mocks = {
            call: () => ({}),
            newResource: (resource) => {
                registered.push(resource);
                const isRead = resource.type === "pulumi:pulumi:StackReference";
                return isRead ? { id: resource.name, state: { outputs: {} } } : { id: undefined, state: {} };
            },
        };
        await pulumi.runtime.setMocks(mocks, "proxmox-cluster", "prod", true, "organization");
        pulumi.runtime.setAllConfig({
            "proxmox-cluster:sshPublicKey": testKey().publicLine,
            "proxmox-cluster:snapshotRecipient": RECIPIENTS[0],
        });
        await pulumi.runtime.runInPulumiStack(async () => {
            pulumi.runtime.registerStackTransformation(
                ({ type, name, opts }) => void ignored.set(`${type.split(":").at(-1)} ${name}`, opts.ignoreChanges),
            );
            // eslint-disable-next-line @typescript-eslint/no-require-imports -- The program runs when it is loaded.
            const { inventory } = require("../../../examples/proxmox") as typeof import("../../../examples/proxmox");
            await settled(inventory);
        });
        await pulumi.runtime.disconnect();
    });

    it("creates a VM and a host key for each host, and an image on each Proxmox node", () => {
        assert.deepEqual(namesOf(/:VmLegacy$/).sort(), HOSTS);
        assert.equal(namesOf(/:PrivateKey$/).length, HOSTS.length);
        assert.deepEqual(namesOf(/:File$/).sort(), ["pve1-image", "pve2-image", "pve3-image"]);
    });

    it("names the image after its project and stack, so that a second stack can use the same nodes", () => {
        const files = registered.filter(({ type }) => /:File$/.test(type));
        assert.deepEqual(
            [...new Set(files.map(({ inputs }) => inputs.fileName))],
            ["proxmox-cluster-prod-debian-13.qcow2"],
        );
    });

    it("ignores the disk speed, which the provider reports as changed in every preview", () => {
        for (const host of HOSTS) assert.ok(ignored.get(`VmLegacy ${host}`)?.includes("disks[0].speed"), host);
    });

    it("lists the cluster's steps for every host", () => {
        const steps = namesOf(/^command:/);
        const expected = [...HOSTS.flatMap((host) => [`${host}-accept`, `${host}-departure`]), "prod-verify"];
        assert.deepEqual(
            expected.filter((step) => !steps.includes(step)),
            [],
        );
    });
});
