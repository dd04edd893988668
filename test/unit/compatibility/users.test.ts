import assert from "node:assert/strict";
import { ApiError } from "../../../maintenance/ports/apiErrors";
import type { ApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { listUsers } from "../../../maintenance/adapters/users/listUsers";
import { revokeUser } from "../../../maintenance/adapters/users/revokeUser";
import { releasedJson } from "./released";

/** An API with the stored objects, by path. @param kid the only key whose tokens it accepts */
function usersApi(kid = "first-key") {
    const objects = new Map<string, object>(Object.entries(releasedJson("cluster/0.5.0-users.json")));
    // The API server adds the namespace of an object's path.
    for (const [at, { metadata }] of objects) metadata.namespace = /\/namespaces\/([^/]+)\//.exec(at)?.[1];
    const respond = ({ method, path }) => {
        if (path === "/openid/v1/jwks") return { keys: [{ kid }] };
        const resource = /\/(serviceaccounts|clusterrolebindings|rolebindings)$/.exec(path)?.[0];
        if (resource !== undefined) {
            const items = [...objects].flatMap(([at, object]) => (at.includes(`${resource}/`) ? [object] : []));
            return { apiVersion: "v1", kind: "List", metadata: {}, items };
        }
        const found = objects.get(decodeURIComponent(path));
        if (found === undefined) throw new ApiError(404, "not found", []);
        if (method === "DELETE") objects.delete(decodeURIComponent(path));
        return found;
    };
    const call = async (request) => Buffer.from(JSON.stringify(respond(request)));
    return { api: { call } as unknown as ApiCaller, objects };
}

describe("the personal kubeconfigs that version 0.5.0 has issued", () => {
    it("are listed with their names, roles and expiry", async () => {
        assert.deepEqual(
            (await listUsers(usersApi().api)).map(({ name, roles, expires, keyRetired }) => [
                name,
                roles,
                expires,
                keyRetired,
            ]),
            [
                ["pat@example.org", [{ role: "view" }], "2026-12-21T12:00:00.000Z", undefined],
                ["shop-ci", [{ role: "edit", namespace: "shop" }], "2027-02-19T12:00:00.000Z", undefined],
            ],
        );
    });

    it("are marked once their signing key is retired", async () => {
        assert.deepEqual(
            (await listUsers(usersApi("second-key").api)).map(({ keyRetired }) => keyRetired),
            [true, true],
        );
    });

    it("are revoked by name, with their bindings", async () => {
        const { api, objects } = usersApi();
        for (const user of ["pat@example.org", "shop-ci"]) await revokeUser(api, user);
        assert.deepEqual(
            [...objects.values()].map(({ kind }) => kind),
            ["Namespace", "ResourceQuota"],
        );
    });
});
