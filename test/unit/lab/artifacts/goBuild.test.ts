import assert from "node:assert/strict";
import { binaryName, goArguments } from "../../../../lab/artifacts/goBuild";

describe("lab artifacts: Go builds", () => {
    it("never change the pinned modules and leave no path of this machine in the program", () => {
        const args = goArguments({ module: "etcd", packages: ["go.etcd.io/etcd/server/v3"] }, "/out");
        assert.ok(args.includes("-mod=readonly") && args.includes("-trimpath"));
        assert.deepEqual(args.slice(-3), ["-o", "/out/", "go.etcd.io/etcd/server/v3"]);
    });

    it("set the binaries' version", () => {
        const args = goArguments({ module: "m", packages: ["p"], variables: { "a/version.Version": "1.2.3" } }, "/out");
        assert.equal(args[args.indexOf("-ldflags") + 1], "-s -w -X a/version.Version=1.2.3");
    });

    it("link C code statically where there is any", () => {
        const args = goArguments({ module: "m", packages: ["p"], staticC: true }, "/out");
        assert.match(args[args.indexOf("-ldflags") + 1]!, /-linkmode external -extldflags -static/);
    });

    const names: [string, string][] = [
        ["go.etcd.io/etcd/server/v3", "server"],
        ["k8s.io/kubernetes/cmd/kubelet", "kubelet"],
        ["github.com/pulumi/pulumi/pkg/v3/cmd/pulumi", "pulumi"],
        ["github.com/flannel-io/flannel", "flannel"],
    ];
    for (const [importPath, name] of names) {
        it(`finds ${name} as the result of ${importPath}`, () => assert.equal(binaryName(importPath), name));
    }
});
