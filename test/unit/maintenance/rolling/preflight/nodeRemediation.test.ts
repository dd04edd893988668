import assert from "node:assert/strict";
import { Operator } from "./operator";

const KUBEADM = { installer: "kubeadm" };
const check = (fields = {}) => ({
    name: "workers",
    nodes: [{ name: "w1" }, { name: "w2" }],
    remediating: [],
    ...fields,
});

describe("node remediation in the preflight", function () {
    this.timeout(60_000);
    let operator: Operator;
    afterEach(() => operator.close());

    /** Adds node remediation objects to the cluster. Returns a function that removes them. */
    function plant(inventory, remediators) {
        operator = new Operator(undefined, inventory);
        const found = { healthChecks: [], machines: [], ...remediators };
        return operator.inject(({ nodes }) => (nodes.remediators = async () => found));
    }
    async function exits(expected: number, line: string): Promise<string> {
        const { code, text } = await operator.quorate(`${line} --dry-run`);
        assert.equal(code, expected, text);
        return text;
    }

    it("reports which nodes the run excludes", async () => {
        plant(KUBEADM, { healthChecks: [check()] });
        for (const line of [
            "reboot --host w1 --host cp1",
            "upgrade --packages all --host w1 --reboot always",
            "drain w1",
        ])
            assert.match(await exits(0, line), /warning: NodeHealthCheck workers watches w1; the run excludes/);
    });

    it("does not mention nodes that the run does not cordon, or that an operator has excluded", async () => {
        plant({}, { healthChecks: [check({ nodes: [{ name: "w1" }, { name: "w2", exclusion: "true" }] })] });
        for (const line of ["certs renew --host w1", "reboot --host w2 --host cp1"])
            assert.doesNotMatch(await exits(0, line), /NodeHealthCheck/);
    });

    it("refuses a run if an operator's label prevents the exclusion", async () => {
        plant(KUBEADM, { healthChecks: [check({ nodes: [{ name: "w1", exclusion: "false" }] })] });
        const text = await exits(4, "reboot --host w1");
        assert.match(text, /may fence w1 .*`kubectl label node w1 remediation.medik8s.io\/exclude-from-remediation-`/);
    });

    it("refuses a run on another installer's cluster until a remediation has finished", async () => {
        const finish = plant(KUBEADM, { healthChecks: [check({ remediating: ["w2"] })] });
        assert.match(await exits(4, "reboot --host cp1"), /NodeHealthCheck workers is remediating w2/);
        finish();
        await exits(0, "reboot --host cp1");
    });

    it("refuses that on quorate's own cluster", async () => {
        plant({}, { healthChecks: [check({ remediating: ["w2"] })] });
        assert.match(await exits(4, "reboot --host cp1"), /NodeHealthCheck workers is remediating w2/);
    });

    it("ignores the remediation of a worker that is out of service", async () => {
        plant({ ...KUBEADM, outOfService: ["w2"] }, { healthChecks: [check({ remediating: ["w2"] })] });
        assert.doesNotMatch(await exits(0, "reboot --host cp1"), /remediating/);
    });

    it("refuses a run if it may not list the checks", async () => {
        plant(KUBEADM, { healthChecks: "forbidden" });
        assert.match(await exits(4, "reboot --host w1"), /could not check .* list nodehealthchecks/);
    });

    it("explains how to exclude the Machines of Cluster API", async () => {
        plant(KUBEADM, { machines: ["w1", "w2"].map((node) => ({ node, namespace: "prod", name: `md-${node}` })) });
        const text = await exits(0, "reboot --host w1");
        assert.match(text, /`kubectl -n prod annotate machine md-w1 cluster.x-k8s.io\/skip-remediation=`/);
    });
});
