import assert from "node:assert/strict";
import { dnsQuestion, renderVerify, verifiedConfig } from "../../../../steps/cluster/verifyScript";
import { OTHER_HOST_KEY, configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

describe("the cluster DNS query", () => {
    const host = bashHost();

    it("is a query of RFC 1035, byte by byte, as the shell writes it", () => {
        const { stdout } = host().run(`printf %b '${dnsQuestion("a.bc")}' | od -An -v -tx1 | tr -d ' \\n'`);
        assert.equal(
            stdout,
            [
                ...["5152", "0100", "0001", "0000", "0000", "0000"], // id, recursion desired, one question
                ...["01", "61", "02", "6263", "00"], // a.bc
                ...["0001", "0001"], // A, IN
            ].join(""),
        );
    });

    it("survives a label whose length is the byte of a new line", () => {
        const { stdout } = host().run(`printf %b '${dnsQuestion("kubernetes.x")}' | wc -c`);
        assert.equal(Number(stdout), 12 + 1 + 10 + 1 + 1 + 1 + 4);
    });
});

describe("the verification", () => {
    it("checks every member, every load balancer for every API server, and every node", () => {
        const settings = renderVerify(configWith()).settings ?? {};
        assert.equal(
            settings["etcd_endpoints"],
            "https://10.89.0.21:2379,https://10.89.0.22:2379,https://10.89.0.23:2379",
        );
        assert.deepEqual(settings["etcd_members"], ["cp1", "cp2", "cp3"]);
        assert.deepEqual(settings["balancers"], ["10.89.0.11", "10.89.0.12"]);
        assert.deepEqual(settings["servers"], ["cp1", "cp2", "cp3"]);
        assert.deepEqual(settings["names"], ["cp1", "cp2", "cp3", "w1", "w2", "w3"]);
        assert.equal(settings["dns_address"], "10.96.0.10");
    });

    it("runs again when node-local load balancers are enabled, which replaces the pods of kube-proxy and flannel", () => {
        const switched = configWith((input) => (input.endpoint.localBalancer = true));
        assert.notDeepEqual(renderVerify(switched).settings, renderVerify(configWith()).settings);
    });

    it("waits for kube-proxy to use node-local load balancers with the user's CNI plugin, unless that replaces it", () => {
        const verifyStepWith = (enabled: boolean) =>
            renderVerify(
                configWith((input) => {
                    input.network.mode = "none";
                    input.endpoint.localBalancer = true;
                    input.kubeProxy = { enabled };
                }),
            ).settings?.["kube_proxy_digest"] !== "";
        assert.deepEqual([verifyStepWith(true), verifyStepWith(false)], [true, false]);
    });

    it("does not wait for pods when the user supplies the CNI plugin", () => {
        const { settings } = renderVerify(configWith((input) => (input.network.mode = "none")));
        assert.equal(settings?.["pod_network"], false);
    });
});

describe("the hosts that the verification step reports as verified", () => {
    const host = bashHost();
    const names = (output: string) => verifiedConfig(configWith(), output).hosts.map(({ name }) => name);

    /** The output of the step's last line for a configuration. */
    const outputFor = (config: ReturnType<typeof configWith>) => {
        const { settings, body } = renderVerify(config);
        const machines = settings?.["machines"] as readonly string[];
        const list = machines.map((machine) => `'${machine}'`).join(" ");
        return host().run(`machines=(${list}); ${body.trimEnd().split("\n").at(-1)}`).stdout;
    };

    it("are all hosts that it was given", () => {
        assert.deepEqual(names(outputFor(configWith())), ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"]);
    });

    it("exclude one that pulumi up --target left out, or that was reinstalled since", () => {
        const before = configWith((input) => {
            input.hosts = input.hosts.filter(({ name }) => name !== "w3");
            for (const known of input.hosts) if (known.name === "w1") known.hostKey = OTHER_HOST_KEY;
        });
        assert.deepEqual(names(outputFor(before)), ["lb1", "lb2", "cp1", "cp2", "cp3", "w2"]);
    });

    it("are all configured hosts if an earlier version ran it", () => {
        assert.equal(names("").length, 8);
        assert.equal(names("no changes").length, 8);
    });
});
