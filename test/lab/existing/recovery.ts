import assert from "node:assert/strict";
import { parse } from "yaml";
import { nodeAddresses } from "../../../lab/kubeadm/dualStack";
import { nodeName } from "../../../lab/kubeadm/hostShell";
import { cniScript, POD_SUBNETS } from "../../../lab/kubeadm/nodes";
import { findHost } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { untilPrinted } from "../clusterLab";
import { acknowledgedWrite, dataDirectory, power, STOP_ETCD } from "./etcdRepairs";
import { closeGaps } from "./hosts";
import type { Operator } from "./operator";
import { nothingLeft } from "./runs";

const DEADLINE_MS = 300_000;
const LOST = ["cp2", "cp3"];

const node = (name: string) => nodeName({ name });

/** Gives kubelet.conf an expired certificate of the cluster's CA. kubelet keeps running with the one that it has rotated. */
const EMBED_EXPIRED = `set -e; cd /etc/kubernetes
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /run/old.key -subj "/O=system:nodes/CN=system:node:${node("cp2")}" |
    openssl x509 -req -CA pki/ca.crt -CAkey pki/ca.key -set_serial 1 -days 0 -out /run/old.crt
sed -i "s#client-certificate: .*#client-certificate-data: $(base64 -w0 /run/old.crt)#; s#client-key: .*#client-key-data: $(base64 -w0 /run/old.key)#" kubelet.conf`;

/** Runs the quorate commands that a message has in backquotes, as they are printed. */
async function follow(operator: Operator, message: string): Promise<void> {
    const commands = [...message.matchAll(/(?<=`|^ {7})quorate [^`\n]+/gm)].map(([command]) => command);
    assert.ok(commands.length > 0, message);
    for (const command of commands) {
        if (command.startsWith("quorate status")) await operator.awaitHealthy();
        const { status, stdout, stderr } = await operator.shell(command);
        assert.equal(status, 0, `${command}\n${stderr}${stdout}`);
    }
}

/** Needs a healthy kubeadm cluster, and leaves it healthy. */
export function embeddedCertificateCase(current: () => Operator): void {
    it("certificates: a reboot is refused for an expired one in kubelet.conf, and the advised renewal repairs it", async () => {
        const operator = current();
        const reboot = () => operator.quorate("reboot", node("cp2"), "--dry-run", "--no-probe");
        await operator.lab.on("cp2", EMBED_EXPIRED);
        const { status, stderr } = await reboot();
        assert.equal(status, 4, stderr);
        const [advice = ""] = /kubelet\.conf expired.*/.exec(stderr) ?? [stderr];
        await follow(operator, advice.replace("certs renew", "certs renew --no-probe"));
        await operator.lab.on("cp2", "! grep client-certificate-data /etc/kubernetes/kubelet.conf");
        await operator.awaitHealthy();
        assert.equal((await reboot()).status, 0);
    });
}

/** Each needs a healthy kubeadm cluster, and leaves it healthy, with the availability gaps of cp2 and cp3 open. */
export function recoveryCases(current: () => Operator): void {
    for (const hasFile of [true, false])
        it(`etcd: is recovered ${hasFile ? "with" : "without"} a cluster file, and the printed steps end in the same cluster`, async () => {
            const operator = current();
            const { lab } = operator;
            // HAProxy needs its admin socket.
            await closeGaps(operator, ["shutdown-delay"]);
            const before = identityOf(operator);
            const hasWrite = await acknowledgedWrite(operator);
            await Promise.all(LOST.map((host) => erase(operator, host)));
            await power(operator, LOST.join(), "off");
            const discover = "quorate discover --control-plane cp1 --control-plane cp2 --balancer lb1 --balancer lb2";
            const { status, stderr } = await operator.shell(`
                ${hasFile ? "" : `rm cluster.yaml; ${discover} --save cluster.yaml`}
                quorate recover --cluster cluster.yaml --yes`);
            console.log(stderr.replace(/^/gm, "      "));
            assert.equal(status, 0);
            await hasWrite("cp1");

            const steps = stderr.slice(stderr.indexOf("replace the lost hosts:"));
            await join(operator, steps);
            await follow(operator, steps);
            assert.deepEqual(identityOf(operator), before);
            await nothingLeft(operator);
            const { balancerServers } = JSON.parse((await operator.succeeds("status", "--json")).stdout);
            const serving = balancerServers.filter(
                (each) => each.backend === "kube_api" && each.operational === "up" && each.administrative === "ready",
            );
            assert.equal(serving.length, 3 * operator.balancers.length);
            for (const host of LOST) await hasWrite(host);
            // The lab's pause image fails kubeadm's test Job, and its CoreDNS is newer than any that kubeadm can migrate.
            const ignored = "SystemVerification,CreateJob,CoreDNSUnsupportedPlugins,CoreDNSMigration";
            await lab.on(
                "cp1",
                `kubeadm upgrade plan "$(kubeadm version -o short)" --ignore-preflight-errors ${ignored}`,
            );
        });
}

function identityOf({ clusterFile }: Operator) {
    const { name, hosts, balancers } = parse(clusterFile);
    return { name, balancers, hosts: hosts.map((host) => host.name).sort() };
}

/** Leaves a host that is prepared for a join. */
async function erase(operator: Operator, host: string): Promise<void> {
    const files = "/etc/kubernetes/{manifests/*,*.conf,pki} /var/lib/kubelet/pki /etc/cni/net.d/*";
    await operator.lab.on(host, `${STOP_ETCD}\nrm -rf ${dataDirectory(operator, host)}/* ${files}; sync`);
}

/** Follows the steps that join the new hosts. The lab's kernel and CNI plugin need a little more than a real host's. */
async function join(operator: Operator, steps: string): Promise<void> {
    const { lab } = operator;
    const commands = steps.match(/^ +(until |kubectl |join=|echo ).*/gm) ?? [];
    const joins = (await lab.on("cp1", `set -e\n${commands.join("\n")}`)).match(/^kubeadm join .*/gm) ?? [];
    assert.equal(joins.length, LOST.length, steps);
    for (const host of LOST) await power(operator, host, "on");
    for (const host of LOST) {
        const command = joins.find((line) => line.includes(`--node-name ${node(host)} `));
        await untilSucceeds(`${host} to boot`, DEADLINE_MS, () => lab.on(host, "systemctl is-active containerd"));
        const nodeIp = `KUBELET_EXTRA_ARGS=--node-ip=${nodeAddresses(findHost(host)).join()}`;
        await lab.on(
            host,
            `echo ${nodeIp} >/etc/default/kubelet\n${command} --ignore-preflight-errors SystemVerification`,
        );
        const subnets = () => lab.kubectl("get", "node", node(host), POD_SUBNETS);
        await lab.on(host, cniScript((await untilPrinted("a pod subnet", DEADLINE_MS, subnets, /\//)).stdout.trim()));
    }
}
