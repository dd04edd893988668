import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { run } from "../../../lab/process";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { succeeds } from "./hardened";
import { applyObjects, kubectlOk } from "./pods";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const SECRET = "planted-5ecret-value";

function pod(name, container = {}, spec = {}, metadata = {}) {
    const containers = [{ name: "app", image: imageReference("agnhost"), args: ["netexec"], ...container }];
    return {
        ...{ apiVersion: "v1", kind: "Pod" },
        metadata: { name, namespace: "sick", labels: { app: name }, ...metadata },
        spec: { terminationGracePeriodSeconds: 1, containers, ...spec },
    };
}

const service = (name, app, targetPort) => ({
    ...{ apiVersion: "v1", kind: "Service", metadata: { name, namespace: "sick" } },
    spec: { selector: { app }, ports: [{ port: 80, targetPort }] },
});
const wrongPort = { httpGet: { port: 9999 }, periodSeconds: 2 };

/** Broken workloads, each named after the doctor rule that must report it. */
const BROKEN_WORKLOADS = [
    pod("no-capacity", { resources: { requests: { cpu: "500" } } }),
    pod("node-selector", {}, { nodeSelector: { disk: "none" } }),
    pod("volume-claim", {}, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "none" } }] }),
    pod("image-pull", { image: "127.0.0.1:1/none:1" }),
    pod("container-config", { envFrom: [{ configMapRef: { name: "none" } }] }),
    pod(
        "volume-mount",
        { volumeMounts: [{ name: "a", mountPath: "/a" }] },
        { volumes: [{ name: "a", secret: { secretName: "none" } }] },
    ),
    pod("crash", { args: [SECRET], env: [{ name: "A", value: SECRET }] }),
    pod("start-error", { command: ["/none"] }),
    pod("liveness-probe", { livenessProbe: { ...wrongPort, initialDelaySeconds: 1, failureThreshold: 1 } }),
    pod("readiness-probe", { readinessProbe: wrongPort }),
    pod("finalizer", {}, {}, { finalizers: ["example.org/stuck"] }),
    service("selector", "none", 8080),
    service("target-port", "well", 9090),
];

/**
 * Host faults: the doctor rule that must be reported first, its subject, the host, and the script that injects the
 * fault.
 */
const HOST_FAULTS = [
    ["containerd-hung", "node w1", "w1", "pkill -STOP -x containerd"],
    ["cni-missing", "node w2", "w2", "rm /etc/cni/net.d/*.conf*"],
    ["sysctl-off", "node w3", "w3", "sysctl net.ipv4.ip_forward=0"],
    [
        "route-missing",
        "node w1",
        "w1",
        "pkill -STOP -x flanneld; ip route del $(ip route | awk '/^10.244.* via / { print $1; exit }')",
    ],
    ["haproxy-stopped", "host lb2", "lb2", "systemctl stop haproxy"],
    ["dns-service-missing", "service kube-system/kube-dns", "cp1", `${KUBECTL} -n kube-system delete service kube-dns`],
    ["kubelet-stopped", "node w2", "w2", "systemctl stop kubelet"],
];

/** Plants faults in a healthy default cluster, and follows the advice of `quorate doctor`. */
export function doctorCases(lab: ClusterLab): void {
    /** Polls until the first finding has this rule; without one, until there is no finding. */
    async function first(rule, ...focus) {
        const { findings } = await until({
            what: `quorate doctor ${focus.join(" ")} to name ${rule ?? "nothing"} first`,
            deadlineMs: 120_000,
            intervalMs: 1000,
            async observe() {
                const { status, stdout, stderr } = await lab.quorate("doctor", ...focus, "-o", "json");
                assert.ok(status === 0 || status === 4, stderr);
                return JSON.parse(stdout);
            },
            satisfied: (report) => report.findings[0]?.rule === rule,
            describe: (report) => JSON.stringify(report.findings, undefined, 2),
        });
        return findings[0];
    }

    /** Runs the last command that a finding recommends. */
    async function follow({ next }): Promise<void> {
        const [, host, command] = [...next.matchAll(/(?:on (\w+), run )?`([^`]+)`/g)].at(-1);
        if (host !== undefined) await lab.on(host, command);
        else if (command.startsWith("quorate ")) await succeeds(lab.quorate(...command.split(" ").slice(1)));
        else await succeeds(lab.program("bash", "-c", command));
    }

    it("finds nothing on a healthy cluster", async () => {
        assert.match(await succeeds(lab.quorate("doctor")), /^No problem found\.\n/);
    });

    describe("with broken pods and Services", () => {
        before(async () => {
            await kubectlOk(lab, "create", "namespace", "sick");
            await kubectlOk(lab, "wait", "-n", "sick", "--for=create", "serviceaccount/default");
            await kubectlOk(lab, "-n", "sick", "create", "secret", "generic", "a", `--from-literal=a=${SECRET}`);
            await applyObjects(lab, [pod("well"), ...BROKEN_WORKLOADS]);
            await kubectlOk(lab, "-n", "sick", "delete", "pod", "finalizer", "--wait=false");
        });
        after(() => kubectlOk(lab, "delete", "namespace", "sick", "--timeout=120s"));

        for (const { kind, metadata } of BROKEN_WORKLOADS) {
            it(`names ${metadata.name} first`, async () => {
                const finding = await first(metadata.name, kind.toLowerCase(), `sick/${metadata.name}`);
                assert.notEqual(finding.evidence.length, 0);
                if (metadata.name === "crash") assert.match(finding.log.join(), /unknown command/);
                if (metadata.name === "finalizer") await follow(finding);
            });
        }

        it("writes a support bundle without any key, token or secret", async () => {
            const file = path.join(lab.state, "support.tar.gz");
            assert.equal((await lab.quorate("doctor", "--bundle", file)).status, 4);
            assert.equal(statSync(file).mode & 0o777, 0o600);
            const text = await run("tar", ["-xzOf", file]);
            assert.match(text, /journal kubelet/);
            assert.match(text, /its container exits with code/);
            const onHosts = await Promise.all(
                ["cp1", "w1"].map((host) =>
                    lab.on(
                        host,
                        "find /etc/kubernetes /var/lib/kubelet -type f \\( -name '*.key' -o -name 'kubelet-*.pem' -o -name token -o -name '*encryption*' \\) -exec awk 1 {} +",
                    ),
                ),
            );
            const keys = [
                ...onHosts,
                ...[lab.kubeconfig, `${lab.state}/keys/id_ed25519`].map((f) => readFileSync(f, "utf8")),
            ];
            const secrets = keys.flatMap((text) => text.match(/[\w+/=.-]{40,}/g) ?? assert.fail("it has no secret"));
            for (const secret of [...secrets, SECRET, btoa(SECRET), "PRIVATE KEY"])
                assert.ok(!text.includes(secret), secret.slice(0, 12));
        });
    });

    it("names a node that boots with a firewall that drops its pods' packets, which the reboot leaves cordoned", async () => {
        const unit = "/etc/systemd/system/drop-forward.service";
        const rules =
            "add table inet site; add chain inet site forward { type filter hook forward priority 0; policy drop; }";
        const text = `[Service]\nExecStart=nft "${rules}"\n[Install]\nWantedBy=multi-user.target`;
        const cordon = async () =>
            (await kubectlOk(lab, "get", "node", "w3", "-o", "jsonpath={.spec.unschedulable}")).trim();
        await lab.on("w3", `echo '${text}' >${unit}; systemctl enable drop-forward`);
        const { stderr } = await lab.quorate("reboot", "w3", "--yes", "--no-probe", "--ready-timeout", "60s");
        assert.match(stderr, /w3 reaches the pod network, but its pod/);
        assert.equal(await cordon(), "true");
        assert.equal((await first("pod-traffic-dropped")).subject, "node w3");
        await lab.on("w3", `systemctl disable drop-forward; rm ${unit}; nft delete table inet site`);
        await succeeds(lab.quorate("resume", "--yes", "--no-probe"));
        assert.equal(await cordon(), "");
        await first(undefined);
    });

    for (const [rule, subject, host, command] of HOST_FAULTS) {
        it(`names ${rule} first, and its advice fixes that`, async () => {
            await lab.on(host, command);
            if (rule === "kubelet-stopped")
                await kubectlOk(lab, "wait", `node/${host}`, "--for=condition=Ready=Unknown", "--timeout=120s");
            const finding = await first(rule);
            assert.equal(finding.subject, subject);
            await follow(finding);
            await first(undefined);
        });
    }
}
