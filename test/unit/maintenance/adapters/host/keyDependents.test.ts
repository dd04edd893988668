import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { createServer } from "node:net";
import { openKeyDependents } from "../../../../../maintenance/adapters/host/keyDependents";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

describe("etcd's other clients", () => {
    const host = bashHost();
    const inventory = sampleInventory();
    const [cp1, cp2, w1] = ["cp1", "cp2", "w1"].map((name) => inventory.hosts.find((h) => h.name === name).address);
    const socket = (local, peer, program) => `0      0      ${local} ${peer} users:(("${program}",pid=7,fd=9))\n`;
    const from = (client, server = `${cp1}:2379`) => socket(server, client, "etcd");
    const to = (client, program) => socket(client, `${cp1}:2379`, program);

    /** @param outputs of `ss` by host, for each time that it is called; the last one repeats */
    function clients(outputs: Record<string, string[]>) {
        const exec = async ({ name }) => {
            const left = outputs[name] ?? [""];
            return { code: 0, stderr: "", stdout: left.length > 1 ? left.shift() : left[0] };
        };
        return openKeyDependents({ exec }, inventory).etcdClients();
    }

    it("are those outside, on a worker, and on a control plane, but no API server or watchdog", async () => {
        const incoming = [
            from("[::ffff:198.51.100.7]:40000", `[::ffff:${cp1}]:2379`),
            from(`${w1}:40001`),
            ...[40002, 40003, 40004, 40005].map((port) => from(`${cp2}:${port}`)),
        ];
        const programs = { 40002: "kube-apiserver", 40003: "prometheus", 40005: "openssl" };
        const outgoing = Object.entries(programs).map(([port, program]) => to(`${cp2}:${port}`, program));
        assert.deepEqual(await clients({ cp1: [incoming.join("")], cp2: [outgoing.join("")] }), [
            "198.51.100.7",
            "a pod or process on cp2",
            "a pod or process on w1",
            "prometheus on cp2",
        ]);
    });

    it("do not include an etcdctl that has exited before its host was asked", async () => {
        assert.deepEqual(await clients({ cp1: [from(`${cp2}:40000`), ""] }), []);
    });

    it("are read from the real ss", async () => {
        const server = createServer().listen(0, "127.0.0.1");
        await once(server, "listening");
        const { port } = server.address();
        const children = [];
        try {
            for (const name of ["kube-apiserver", "prometheus"]) {
                symlinkSync("/bin/bash", host().at(name));
                children.push(spawn(host().at(name), ["--norc", "-c", `exec 3<>/dev/tcp/127.0.0.1/${port}; read`]));
                await once(server, "connection");
            }
            const hosts = inventory.hosts.filter(({ name }) => name === "cp1");
            const etcd = { members: [{ host: "cp1", clientUrl: `https://127.0.0.1:${port}` }] };
            const found = await openKeyDependents(bashRemote(host), { hosts, etcd }).etcdClients();
            assert.deepEqual(found, ["prometheus on cp1"]);
        } finally {
            for (const child of children) child.kill();
            server.close();
        }
    });
});

describe("the objects that a rotation depends on", () => {
    /** @param refusals by the end of a Secret's path */
    function open(objects, refusals = {}) {
        const patches = [];
        const call = async (request) => {
            if (request.method === "GET")
                return Buffer.from(JSON.stringify({ items: objects.map((metadata) => ({ metadata })) }));
            patches.push(request);
            const refusal = refusals[request.path.split("/").at(-1)];
            if (refusal) throw new ApiError(...refusal, []);
            return Buffer.from("{}");
        };
        return { patches, ...openKeyDependents({}, sampleInventory(), { call }) };
    }

    it("names what blocks updates of Secrets, from one dry run for each namespace and set of labels", async () => {
        const secrets = [
            { namespace: "a", name: "like-plain" },
            { namespace: "a", name: "plain" },
            { namespace: "a", name: "labelled", labels: { vault: "yes" } },
            { namespace: "b", name: "dead" },
            { namespace: "c", name: "deleted" },
        ];
        const { patches, secretBlockers } = open(secrets, {
            labelled: [400, 'admission webhook "vault.example.org" denied the request: hunter2 is weak'],
            dead: [500, 'Internal error occurred: failed calling webhook "rancher.cattle.io.secrets": refused'],
            deleted: [404, "not found"],
        });
        assert.deepEqual(await secretBlockers(), [
            'webhook "vault.example.org" (for example of a/labelled)',
            'webhook "rancher.cattle.io.secrets" (for example of b/dead)',
        ]);
        assert.deepEqual(
            patches.map(({ query }) => query),
            Array(4).fill({ dryRun: "All" }),
        );
        await assert.rejects(open(secrets, { plain: [403, "forbidden"] }).secretBlockers(), /forbidden/);
    });

    it("names the objects that Pulumi has written", async () => {
        const claim = (name, manager) => ({ namespace: "shop", name, managedFields: [{ manager }] });
        const { pulumiObjects } = open([claim("db", "pulumi-kubernetes-0a1b2c3d"), claim("cache", "helm")]);
        assert.deepEqual(await pulumiObjects("persistentvolumeclaims"), ["shop/db"]);
    });
});
