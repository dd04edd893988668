import assert from "node:assert/strict";
import { findHost, managementAddress } from "../../../lab/topology";
import { UNINITIALIZED_TAINT } from "../../../model/cluster/nodeSettings";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { assertClean } from "./changed";
import { succeeds } from "./hardened";
import { healthy } from "./healthy";
import { hostInput, removeHosts } from "./inventory";
import { bootIds, assertNoDrift } from "./traces";

const SYSCTL = "net.ipv4.tcp_keepalive_time";
const FLAGS_FILE = "/etc/systemd/system/kubelet.service.d/30-quorate-flags.conf";
const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const { address: W4 } = findHost("w4");
/** A running host gets an SSH address, which must restart nothing. */
const W1_SSH = managementAddress(findHost("w1").address);

/** The sysctl belongs to a host's network namespace, so it does not change the machine. */
const SETTINGS = {
    packages: ["zstd"],
    kernelModules: ["vxlan"],
    sysctls: { [SYSCTL]: 601 },
    kubeletExtraArgs: { "cloud-provider": "external" },
};

/** A container has no list of the modules that are built into the machine's kernel, which modprobe needs. */
const LIST_MODULE = `mkdir -p /lib/modules/$(uname -r) &&
    echo kernel/drivers/net/vxlan/vxlan.ko >/lib/modules/$(uname -r)/modules.builtin && depmod`;

/** The settings of pools and control planes, and `sshAddress`. Adds w4 to a default lab, and leaves the configuration as it was. */
export function pooledCases(lab: ClusterLab): void {
    const kubelet = (host: string) => lab.on(host, "pgrep -ax kubelet");
    const processes = (host: string) => lab.on(host, "pgrep -x kubelet; pgrep -x containerd");
    const ofW4 = (fields: string) => succeeds(lab.kubectl("get", "node", "w4", "-o", `jsonpath=${fields}`));

    async function assertSettings(host: string): Promise<void> {
        const show = `dpkg-query -W -f '\${Status}\\n' zstd; cat /etc/modules-load.d/quorate-node.conf; sysctl -n ${SYSCTL}`;
        assert.equal(await lab.on(host, show), "install ok installed\nvxlan\n601", host);
        assert.match(await kubelet(host), / --cloud-provider=external$/, host);
    }

    /** The output of a `pulumi` command that must fail; the configuration is then reverted. */
    async function refused(edit: Parameters<ClusterLab["configure"]>[0], ...command: string[]): Promise<string> {
        let before;
        lab.configure((cluster) => edit((before = cluster)));
        const { status, stdout, stderr } = await lab.pulumi(...command).finally(() => lab.configure(() => before));
        assert.notEqual(status, 0, stdout);
        return stdout + stderr;
    }

    it("refuses wrong node settings and SSH addresses in the preview, with their keys", async () => {
        const output = await refused(
            (cluster) => ({
                ...cluster,
                hosts: cluster.hosts.map((host, index) => (index === 0 ? { ...host, sshAddress: "10.89.1" } : host)),
                pools: [{ name: "default", packages: ["two words"], kernelModules: ["a=b"] }],
                controlPlanes: { sysctls: { "net.ipv4.ip_forward": 0 }, kubeletExtraArgs: { "node-ip": W4 } },
            }),
            "preview",
        );
        const keys = ["hosts[0].sshAddress", "pools[0].packages[0]", "pools[0].kernelModules[0]"];
        for (const key of [...keys, "controlPlanes.sysctls", "controlPlanes.kubeletExtraArgs"])
            assert.ok(output.includes(key), `${key}:\n${output}`);
    });

    it("adds a worker over a second network, with its pool's settings before its first pod", async () => {
        await succeeds(lab.lab("power", "w4", "on", "--traits", "management"));
        assert.equal(await lab.on("w4", "ss -Hltn 'sport = 22' | awk '{ print $4 }'"), `${managementAddress(W4)}:22`);
        await lab.on("w4", "! command -v zstd");
        for (const host of [...CONTROL_PLANES, "w4"]) await lab.on(host, LIST_MODULE);
        await lab.on("w1", `ip address add ${W1_SSH}/24 dev host0`);
        const before = await processes("w1");
        lab.configure((cluster) => ({
            ...cluster,
            hosts: [
                ...cluster.hosts.map((host) => (host.name === "w1" ? { ...host, sshAddress: W1_SSH } : host)),
                { ...hostInput(lab, "w4"), pool: "storage", sshAddress: managementAddress(W4) },
            ],
            pools: [...(cluster.pools ?? []), { name: "storage", ...SETTINGS }],
            controlPlanes: SETTINGS,
        }));
        await applied(lab);
        await assertSettings("w4");
        // kubeadm writes config.yaml before it starts kubelet for the first time.
        const files = `/var/lib/dpkg/info/zstd.list /var/lib/quorate/baseline/kernel.list ${FLAGS_FILE}`;
        assert.equal(await lab.on("w4", `find ${files} -newer /var/lib/kubelet/config.yaml`), "");
        assert.equal(await ofW4('{.status.addresses[?(@.type=="InternalIP")].address}'), W4);
        assert.equal(await processes("w1"), before);
        assert.notEqual(await lab.on("w1", `sysctl -n ${SYSCTL}`), "601");
    });

    it("has applied the settings of controlPlanes to the running control planes", async () => {
        for (const host of CONTROL_PLANES) await assertSettings(host);
    });

    it("names a node that waits for a cloud controller manager", async () => {
        assert.ok((await ofW4("{.spec.taints[*].key}")).includes(UNINITIALIZED_TAINT));
        await healthy(lab);
        assert.match((await lab.quorate("doctor")).stdout, /no cloud controller manager has initialized/);
        await succeeds(lab.kubectl("taint", "node", "w4", `${UNINITIALIZED_TAINT}-`));
    });

    it("reboots that worker, which keeps its settings", async () => {
        const before = await bootIds(lab, ["w4"]);
        await succeeds(lab.quorate("reboot", "w4", "--no-probe"));
        assert.notDeepEqual(await bootIds(lab, ["w4"]), before);
        await assertSettings("w4");
    });

    it("shows and repairs manual changes to these settings", async () => {
        const edits = ["dpkg --remove zstd", "rm /etc/modules-load.d/quorate-node.conf", `sysctl ${SYSCTL}=99`];
        await lab.on("w4", [...edits, `sed -i 's/ --cloud-provider=external//' ${FLAGS_FILE}`].join(" && "));
        const { stdout } = await lab.quorate("diff", "-o", "json");
        assert.deepEqual(
            JSON.parse(stdout)
                .drift.map(({ host, name }) => `${host} ${name}`)
                .sort(),
            ["w4 /etc/modules-load.d/quorate-node.conf", `w4 ${FLAGS_FILE}`, `w4 ${SYSCTL}`, "w4 zstd"],
        );
        await succeeds(lab.quorate("reconcile", "w4", "--no-probe"));
        await assertSettings("w4");
        await assertNoDrift(lab);
    });

    it("rolls back a flag that stops kubelet, before it reaches a control plane", async () => {
        const settings = { ...SETTINGS, kubeletExtraArgs: { "image-credential-provider-config": "/missing" } };
        const before = await Promise.all(CONTROL_PLANES.map(kubelet));
        const output = await refused(
            (cluster) => ({
                ...cluster,
                pools: (cluster.pools ?? []).map((pool) => (pool.name === "storage" ? { ...pool, ...settings } : pool)),
                controlPlanes: settings,
            }),
            ...["up", "--yes", "--skip-preview"],
        );
        assert.match(output, /w4: kubelet did not become healthy .* rolled back/);
        await assertSettings("w4");
        assert.deepEqual(await Promise.all(CONTROL_PLANES.map(kubelet)), before);
    });

    it("removes that worker, and the settings of controlPlanes", async () => {
        removeHosts(lab, ["w4"]);
        lab.configure(({ controlPlanes: _, ...cluster }) => ({
            ...cluster,
            hosts: cluster.hosts.map(({ sshAddress: _, ...host }) => host),
            pools: (cluster.pools ?? []).filter(({ name }) => name !== "storage"),
        }));
        await applied(lab);
        await lab.on("w1", `ip address delete ${W1_SSH}/24 dev host0`);
        await assertClean(lab, "w4");
        const files = `find /etc/sysctl.d /etc/modules-load.d /etc/systemd/system -name '*quorate*.conf'`;
        assert.equal(await lab.on("w4", files), "");
        await succeeds(lab.lab("power", "w4", "off"));
        assert.doesNotMatch(await kubelet("cp1"), /--cloud-provider/);
        assert.equal(await lab.on("cp1", `sysctl -n ${SYSCTL}`), await lab.on("w1", `sysctl -n ${SYSCTL}`));
        await healthy(lab);
        await assertNoDrift(lab);
    });
}
