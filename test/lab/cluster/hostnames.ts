import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { runDrill } from "./drilled";
import { succeeds } from "./hardened";
import { healthy } from "./healthy";
import { addHosts } from "./inventory";
import { kubectlOk } from "./pods";

/** The drills of the scheduler and the controller manager kill the instance that holds the Lease. */
export function leaderDrillsCase(lab: ClusterLab): void {
    for (const component of ["scheduler", "controller-manager"])
        it(`hostnames: kills the leading ${component}, whose hostname is not its declared name`, async () => {
            const read = ["-n", "kube-system", "get", `lease/kube-${component}`, "-ojsonpath={.spec.holderIdentity}"];
            await healthy(lab);
            const holder = await kubectlOk(lab, ...read);
            const [{ verdict, hosts }] = await runDrill(lab, 0, `${component}-leader-killed`);
            const hostname = await lab.on(hosts[0], "hostname");
            assert.notEqual(hostname, hosts[0]);
            assert.deepEqual([verdict, holder.split("_")[0]], ["passed", hostname]);
        });
}

/** A new clone is refused, and a clone in the cluster is a warning. The printed advice fixes each. */
export function equalHostnamesCase(lab: ClusterLab): void {
    const advice = (text: string) => /hostnamectl set-hostname \w+/.exec(text)?.[0] ?? assert.fail(text);

    it("hostnames: refuses a new clone until it has its own hostname", async () => {
        await succeeds(lab.lab("power", "w4", "on"));
        await lab.on("w4", `hostname ${await lab.on("w1", "hostname")}`);
        let before;
        lab.configure((cluster) => (before = cluster));
        addHosts(lab, ["w4"]);
        try {
            const { status, stdout } = await lab.program(...lab.upWords);
            assert.notEqual(status, 0);
            assert.match(stdout, /its hostname, vm-31, is also that of w1,/);
            await lab.on("w4", `test ! -e /var/lib/quorate && ${advice(stdout)}`);
            await applied(lab);
        } finally {
            lab.configure(() => before);
            await applied(lab);
        }
    });

    it("hostnames: warns about a clone in the cluster, which stays healthy while its leader is renamed", async () => {
        const status = async () => JSON.parse(await succeeds(lab.quorate("status", "--json")));
        const { holder } = (await status()).leases[0];
        const own = await lab.on(holder, "hostname");
        try {
            await lab.on(holder, "hostname vm-31");
            const { next } = (await status()).findings.find(({ check }) => check === "hostnames");
            await lab.on(holder, advice(next).replace("NAME", holder));
            const { leases, findings } = await status();
            assert.deepEqual([leases[0].holder, findings.filter(({ check }) => check === "hostnames")], [holder, []]);
        } finally {
            await lab.on(holder, `hostname ${own}; echo ${own} >/etc/hostname`);
        }
    });
}
