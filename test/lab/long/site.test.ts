import assert from "node:assert/strict";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applicationHost, labWorkloadsConfig } from "../../../lab/cluster/workloadsConfig";
import { profiles } from "../../../lab/profiles";
import { until } from "../../../lab/wait";
import { TYPESCRIPT } from "../../runner/typescript";
import { succeeds } from "../cluster/hardened";
import { PROCESSES } from "../cluster/upgraded";
import { ClusterLab, orSkip, untilPrinted } from "../clusterLab";
import { LOGIN, REGISTRY } from "../labRegistry";
import { applied, preparedCluster } from "../preparedCluster";
import { whileProbing } from "../probing";
import { ensureMirrorPrograms, SiteMirror, VERSIONS } from "../siteMirror";

const HOSTS = ["cp1", "cp2", "cp3"];
const INGRESS = [{ name: "ingress-http", port: 80, protocol: "http" as const, checkPath: "/kube-system/healthz" }];
const OWN_LOGIN = `useradd -m ops && cp -r /root/.ssh /home/ops && chown -R ops /home/ops && usermod -p '*' ops
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/20-port.conf && systemctl restart ssh`;

/** The tests share one site and run in this order. */
describe("a site with a mirror and a private registry", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();
    const mirror = new SiteMirror(lab);
    const onAll = (command) => Promise.all(HOSTS.map((host) => lab.on(host, command)));
    const quorate = (...args) =>
        lab.program(...mirror.registry.environment, "node", "dist/maintenance/cli/main.js", ...args);
    /** The binaries report their real versions, not those under which the mirror has them. */
    const healthy = () =>
        until({
            what: "the cluster to be healthy",
            deadlineMs: 180_000,
            observe: async () => (await lab.quorate("status")).stdout,
            satisfied: (text) => text.includes("Findings") && !/^PROBLEM (?!.*; expected v?\d\.\d+\.99;)/m.test(text),
            describe: (text) => text,
        });
    const passwordKey = `quorate:registryPasswords["${REGISTRY}"]`;
    const assertPodRuns = async (name, image) => {
        const overrides = JSON.stringify({ spec: { nodeName: "cp2" } });
        await succeeds(lab.kubectl("run", name, "--image", image, "--overrides", overrides));
        await untilPrinted(`${name} to run`, 120_000, () => lab.kubectl("describe", "pod", name), /^Status: +Running/m);
    };

    before(async function () {
        await orSkip(this);
        await ensureMirrorPrograms();
        await preparedCluster(this, lab, { cp1: "", cp2: "", cp3: "" });
        await onAll("rm -rf /var/lib/containerd/* /opt/quorate");
        await lab.on("cp3", OWN_LOGIN);
        const artifacts = await mirror.start();
        lab.configure((cluster) => ({
            ...profiles.compact.configure({ ...cluster, endpoint: { ...cluster.endpoint, ingress: INGRESS } }),
            hosts: cluster.hosts.map((host) =>
                host.name === "cp3" ? { ...host, sshUser: "ops", sshPort: 2222 } : host,
            ),
            versions: VERSIONS,
            artifacts,
            registries: [
                { host: REGISTRY, ca: mirror.registry.ca, username: LOGIN.username },
                { host: imageReference("skipper").split("/")[0], mirrors: [`https://${REGISTRY}/k8s`] },
            ],
        }));
        await succeeds(
            lab.program(
                "pulumi",
                "config",
                "set",
                "--stack",
                lab.stack,
                "--secret",
                "--path",
                passwordKey,
                LOGIN.password,
            ),
        );
    });
    after(async () => {
        mirror.stop();
        await lab.stop();
    });

    it("gets a cluster from the mirror, with the password in no preview, state or log", async () => {
        const preview = await succeeds(lab.pulumi("preview", "--diff"));
        const { stdout } = await applied(lab);
        const state = await succeeds(lab.pulumi("stack", "export"));
        const logs = await onAll("cat /var/log/quorate/*.log");
        const basic = Buffer.from(`${LOGIN.username}:${LOGIN.password}`).toString("base64");
        for (const text of [preview, stdout, state, ...logs])
            assert.ok(!text.includes("p@ss") && !text.includes(basic));
        assert.equal(await lab.on("cp1", `stat -c %a /etc/containerd/certs.d/${REGISTRY}/hosts.toml`), "600");
    });

    it("pulls the workloads' images through the mirrors", async () => {
        const workloads = labWorkloadsConfig({
            endpoint: { address: "", ingress: [{ ...INGRESS[0], targetPort: 8080 }] },
        });
        const program = `require("./lab/cluster/cluster").bringUpWorkloads(${JSON.stringify({ ...workloads, cluster: lab.stack })})`;
        await succeeds(lab.inNamespace(["node", ...TYPESCRIPT, "-e", program]));
        await healthy();
    });

    it("starts a private image on a node that has never seen it", async () => {
        await mirror.registry.push(`docker://${REGISTRY}/k8s/pause:3.10.2`, "team/private:1");
        // Without the header, only kubelet's response to the registry's challenge can succeed.
        await onAll(`sed -i '/^header/d' /etc/containerd/certs.d/${REGISTRY}/hosts.toml`);
        await assertPodRuns("private", `${REGISTRY}/team/private:1`);
        await succeeds(lab.kubectl("delete", "pod", "private", "--wait=false"));
    });

    it("fails no request when systemd-networkd is reconfigured and restarted on each host", async () => {
        const routes = () => onAll("ip -4 route; ip -4 -o addr show scope global | awk '$2 != \"cni0\" { print $4 }'");
        await whileProbing(lab, "networkd", async () => {
            const before = await routes();
            // What `netplan apply` does.
            await onAll(
                `networkctl reload && networkctl reconfigure $(ip -o -4 addr show to 10.89.0.0/24 | awk '{ print $2; exit }')`,
            );
            for (const host of HOSTS)
                await lab.on(
                    host,
                    "systemctl restart systemd-networkd && /usr/lib/systemd/systemd-networkd-wait-online --any",
                );
            assert.deepEqual(await routes(), before);
        });
    });

    it("fails no request when needrestart restarts services after a library upgrade on all hosts", async () => {
        await Promise.all(HOSTS.map((host) => lab.install(host, "needrestart")));
        const before = await onAll(PROCESSES);
        await whileProbing(lab, "needrestart", async () => {
            // Replaces the library's files as an upgrade does. apt then runs needrestart, here in automatic mode.
            const upgrade =
                "NEEDRESTART_MODE=a DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall libssl3t64";
            for (const output of await onAll(`${upgrade} 2>&1`)) {
                const [restarted, deferred = ""] = output.split("Service restarts being deferred:");
                assert.match(restarted, /^ systemctl restart .*\bssh\.service/m, output);
                assert.match(deferred, /^ systemctl restart haproxy\.service$/m, output);
                assert.match(deferred, /^ systemctl restart keepalived\.service$/m, output);
            }
            await healthy();
        });
        assert.deepEqual(await onAll(PROCESSES), before);
        await onAll("dpkg --purge needrestart");
    });

    it("restarts nothing for another registry, and removes the files of a removed registry", async () => {
        const before = await onAll(PROCESSES);
        const other = { host: "quay.example", mirrors: [`https://${REGISTRY}/team`] };
        lab.configure((cluster) => ({ ...cluster, registries: [cluster.registries![0], other] }));
        await applied(lab);
        assert.deepEqual(await onAll(PROCESSES), before);
        assert.deepEqual((await lab.on("cp1", "ls /etc/containerd/certs.d")).split("\n"), [
            REGISTRY,
            "ghcr.io",
            "quay.example",
            "registry.k8s.io",
        ]);
        await assertPodRuns("mirrored", "quay.example/private:1");
        await succeeds(lab.kubectl("delete", "pod", "mirrored", "--now", "--wait=false"));
    });

    it("names an inhibitor lock, and reboots the host once it is released", async () => {
        // The lock is released 15 s after the API server has stopped, which is shortly before the reboot.
        const hold = "while pgrep -x kube-apiserver; do sleep 1; done; sleep 15";
        await lab.on("cp3", `systemd-run systemd-inhibit --what=shutdown --who=backup sh -c '${hold}'`);
        const route = ["--ingress-host", applicationHost, "--ingress-path", "/hostname"];
        const { status, stdout, stderr } = await lab.quorate(
            "reboot",
            "cp3",
            "--no-probe",
            "--timeout",
            "20s",
            ...route,
        );
        assert.equal(status, 0, stderr);
        assert.match(stderr + stdout, /shutdown is blocked by: backup /);
    });

    it("gets another cluster from a bundle that quorate built from the mirror", async () => {
        const bundle = path.join(path.dirname(lab.state), "built");
        const created = await succeeds(quorate("bundle", "create", bundle, "--stack", lab.stack));
        const [, sha256sums] = /sha256sums: (\w+)/.exec(created)!;
        assert.match(await succeeds(quorate("bundle", "verify", bundle)), new RegExp(sha256sums));
        mirror.stop();

        await succeeds(lab.pulumi("destroy", "--yes", "--skip-preview"));
        const left =
            "ls -d /etc/containerd /etc/needrestart /etc/systemd/networkd.conf.d /etc/systemd/network/*.d 2>/dev/null || :";
        assert.deepEqual(await onAll(left), ["", "", ""]);
        assert.deepEqual(await onAll("pgrep -l 'pause|flanneld|kube|etcd' || :"), ["", "", ""]);
        await succeeds(lab.program("tar", "-cf", `${bundle}.tar`, "-C", bundle, "."));
        for (const host of HOSTS) await succeeds(lab.copy(`${bundle}.tar`, host, "/root/bundle.tar"));
        await onAll("mkdir /opt/bundle && tar -xf /root/bundle.tar -C /opt/bundle && rm /root/bundle.tar");
        await succeeds(lab.program("pulumi", "config", "rm", "--stack", lab.stack, "quorate:registryPasswords"));
        lab.configure(({ registries: _, ...cluster }) => ({
            ...cluster,
            endpoint: { ...cluster.endpoint, ingress: [] },
            artifacts: { source: "bundle", directory: "/opt/bundle", sha256sums },
        }));
        await applied(lab);
        await healthy();
    });
});
