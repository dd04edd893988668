import assert from "node:assert/strict";
import { type PackageScope, packageScript } from "../../../steps/packages/packageScript";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { sampleInventory } from "../../fakes/sampleCluster";
import { packageHost, SOURCE } from "./packageHost";

const [managed, existing] = [sampleInventory(), kubeadmInventory()];
const lb1 = managed.hosts.find(({ name }) => name === "lb1")!;
const script = (verb: "list" | "install", scope: PackageScope) => packageScript(verb, scope, managed, lb1);

describe("package updates with the real dnf", () => {
    const host = packageHost("rpm");
    const lines = (text: string) => host.run(text).split("\n").sort();
    const upgradedPackages = () => lines("rpm --query --all | sed -nE 's/-(2-1|1.35.5).*//p'");
    beforeEach(() => host.run("echo 'exclude=haproxy keepalived database' >>/etc/dnf/dnf.conf"));

    it("are the updates in scope, including the packages that quorate excludes, but not those that the operator excludes", () => {
        host.run("rpm --erase dependent");
        for (const [scope, listed, all] of [
            ["security", ["glibc", "haproxy"], ["glibc", "haproxy"]],
            ["all", ["keepalived", "utility"], ["glibc", "haproxy", "keepalived", "utility"]],
        ] as const) {
            assert.deepEqual(lines(script("list", scope)), listed);
            host.run(script("install", scope));
            assert.deepEqual(upgradedPackages(), all);
        }
    });

    it("leave an existing cluster's Kubernetes alone, even if it is not excluded and an update needs it", () => {
        host.run(`sed -i /^exclude/d ${SOURCE.rpm}; echo best=True >>/etc/dnf/dnf.conf`);
        host.run(packageScript("install", "all", existing, existing.hosts[0]));
        assert.deepEqual(upgradedPackages(), ["glibc", "utility"]);
    });

    it("are an error if the operating system's repository is unreachable, even if dnf may skip it", () => {
        host.run("rm -r /srv/os");
        const { status, stderr } = host.attempt(script("list", "all"));
        assert.notEqual(status, 0);
        assert.match(stderr, /cannot refresh the repository os at file:...srv.os/);
    });
});
