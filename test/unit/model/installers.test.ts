import assert from "node:assert/strict";
import { commands } from "../../../docs/generate/commandLine";
import { refuseMissingHook } from "../../../maintenance/endpoints/hook/refuseMissingHook";
import { healthChecks } from "../../../maintenance/checks/healthChecks";
import { judge } from "../../../maintenance/checks/judge";
import { outOfService } from "../../../maintenance/checks/outOfService";
import { LIMITS, reworded, SUPPORTED_COMMANDS } from "../../../model/installers";
import { sampleInventory } from "../../fakes/sampleCluster";
import { read, sources } from "../docs/manualText";

const REFUSED = LIMITS.flatMap((limit) => limit.commands);

describe("the limits on another installer's cluster", () => {
    it("decide on every command that takes --cluster, once", () => {
        const names = commands()
            .filter(({ options }) => options.some(({ long }) => long === "--cluster"))
            .map((command) => (command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name()));
        assert.deepEqual([...SUPPORTED_COMMANDS, ...REFUSED].sort(), [...names, "upgrade --packages"].sort());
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
    it("names neither `pulumi up` nor a refused command, in any message of the CLI or of a host script", () => {
        const refused = REFUSED.filter((name) => name !== "upgrade").join("|");
        const wrong = new RegExp(`pulumi (up|destroy)\\b|\`quorate (${refused})\\b`);
        const texts = sources("maintenance", "steps", "model")
            .split("\n")
            .filter((line) => !/^\s*(\/?\*|\/\/|#)/.test(line))
            .flatMap((line) => line.match(/"(?:\\.|[^"\\])*"|`(?:\\.|[^`\\])*`|'[^']*'/g) ?? [])
            .map((literal) => literal.slice(1, -1).replaceAll("\\`", "`"))
            .filter((text) => wrong.test(text));
        assert.ok(texts.length > 100);
        for (const installer of ["kubeadm", "kubespray"] as const)
            assert.deepEqual(
                texts.map((text) => reworded(text, installer)).filter((text) => wrong.test(text)),
                [],
            );
    });

    it("names the cluster file for the keys that it shares with a stack", () => {
        const advice = (installer) => {
            const balancerHook = { program: "/nonexistent/hook", backends: [] };
            const inventory = { ...sampleInventory(), installer, outOfService: ["w1"], balancerHook };
            const health = [{ check: { name: "ceph" }, object: "CephCluster a", failure: "is degraded" }];
            return {
                findings: judge([outOfService, healthChecks], { inventory, health, going: [] }).map(({ next }) => next),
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

    for (const [before, after] of [
        [
            "start etcd, or if most are lost, run `quorate recover`",
            "start etcd, or if most are lost, run Kubespray's recover-control-plane.yml",
        ],
        [
            "w1: no Node; run `systemctl restart kubelet`, then `quorate reconcile`; see `quorate status`",
            "w1: no Node; run `systemctl restart kubelet`, then use Kubespray's playbooks; see `quorate status`",
        ],
        ["run `quorate diff`, then `quorate reconcile`", "use Kubespray's playbooks"],
        ["set `a: b, c` and run pulumi up again. Cause: x", "use Kubespray's playbooks. Cause: x"],
        [
            "the certificate in your kubeconfig expired: run `pulumi up` to issue a new one",
            "the certificate in your kubeconfig expired: copy /etc/kubernetes/admin.conf from a control plane",
        ],
        [
            "\u001b[31mrun `pulumi up`\u001b[0m\n  cp1  run `pulumi up`",
            "\u001b[31muse Kubespray's playbooks\u001b[0m\n  cp1  use Kubespray's playbooks",
        ],
        [
            "run `quorate upgrade` again, or `quorate etcd members`",
            "run `quorate upgrade` again, or `quorate etcd members`",
        ],
    ] as const) {
        it(`keeps the rest of ${JSON.stringify(before)}`, () => {
            assert.equal(reworded(before, "kubespray"), after);
            assert.equal(reworded(before, undefined), before);
        });
    }
});
