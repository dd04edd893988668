import assert from "node:assert/strict";
import { commands } from "../../../docs/generate/commandLine";
import { refuseMissingHook } from "../../../maintenance/adapters/loadBalancers/hook/refuseMissingHook";
import { healthChecks } from "../../../maintenance/checks/healthChecks";
import { evaluate } from "../../../maintenance/checks/evaluate";
import { outOfService } from "../../../maintenance/checks/outOfService";
import { LIMITS, SUPPORTED_COMMANDS } from "../../../model/installers";
import { sampleInventory } from "../../fakes/sampleCluster";
import { read } from "../docs/manualText";

const REFUSED = LIMITS.flatMap((limit) => limit.commands);

describe("the limits on another installer's cluster", () => {
    it("decide on every command that takes --cluster, once", () => {
        const names = commands()
            .filter(({ options }) => options.some(({ long }) => long === "--cluster"))
            .map((command) => (command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name()));
        assert.deepEqual([...SUPPORTED_COMMANDS, ...REFUSED].sort(), [...names, "upgrade --packages"].sort());
    });

    it("are in the help of each command", () => {
        const help = (name: string) =>
            commands()
                .find((command) => `${command.parent.name()} ${command.name()}`.replace("quorate ", "") === name)
                .helpInformation();
        for (const name of REFUSED)
            assert.match(
                help(name),
                name === "upgrade" ? /With --cluster, it needs --kubernetes/ : /Refused with --cluster: /,
            );
        for (const name of ["status", "doctor", "reboot", "certs renew", "snapshot create", "restore"])
            assert.match(help(name), /^With --cluster, /m);
    });

    it("are all in the guide", () => {
        const guide = read("docs/guide/existing-cluster.md");
        assert.deepEqual(
            [...SUPPORTED_COMMANDS, ...REFUSED].filter((name) => !guide.includes(`\`${name}\``)),
            [],
        );
    });
});

describe("advice on another installer's cluster", () => {
    it("names the cluster file for the keys that it shares with a stack", () => {
        const advice = (installer) => {
            const balancerHook = { program: "/nonexistent/hook", backends: [] };
            const inventory = { ...sampleInventory(), installer, outOfService: ["w1"], balancerHook };
            const health = [{ check: { name: "ceph" }, object: "CephCluster a", failure: "is degraded" }];
            return {
                findings: evaluate([outOfService, healthChecks], { inventory, health, goingDown: [] }).map(
                    ({ next }) => next,
                ),
                refuse: () => refuseMissingHook("reboot", inventory),
            };
        };
        assert.deepEqual(advice("kubeadm").findings, [
            "when it is back, remove its `outOfService` key in the cluster file",
            "wait until it has recovered, or change the check's entry of `healthChecks` in the cluster file",
        ]);
        assert.throws(advice("kubeadm").refuse, /remove balancers\.balancerHook in the cluster file/);
        for (const next of advice(undefined).findings) assert.match(next, / and run `pulumi up`$/);
        assert.throws(advice(undefined).refuse, /remove endpoint\.balancerHook and run `pulumi up`/);
    });
});
