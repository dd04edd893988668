import assert from "node:assert/strict";
import { proxyProtocolNotices } from "../../../components/cluster/settings/recorded";
import { clusterInventory } from "../../../steps/cluster/inventory";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { proxyWarnings, referenceTo } from "../../../stacks/onCluster";
import { configWith } from "../model/sampleConfig";

const current = { organization: "acme", project: "quorate" };

describe("the stack of the cluster", () => {
    it("is in this project if given by name alone", () => {
        assert.equal(referenceTo("prod", current), "acme/quorate/prod");
    });

    it("is used unchanged if given by its full name", () => {
        assert.equal(referenceTo("organization/contract/prod", current), "organization/contract/prod");
    });
});

describe("Skipper behind the load balancers", () => {
    type Ingress = ClusterConfigInput["endpoint"]["ingress"];
    const warnings = (ingress: Ingress, port = 80, kind: "haproxy" | "external" = "haproxy", preset = "none") => {
        const config = configWith((input) => {
            input.security = { preset };
            input.endpoint = { ...input.endpoint, kind, ingress };
            if (kind === "external") input.hosts = input.hosts.filter(({ role }) => role !== "load-balancer");
        });
        const image = "registry.example/skipper:v1";
        const workloads = parseWorkloadsConfig({ cluster: "prod", ingress: { controller: "skipper", image, port } });
        return proxyWarnings(workloads, clusterInventory(config, ""));
    };

    it("is accepted if they route only to it", () => {
        assert.deepEqual(warnings([{ name: "web", port: 80 }]), []);
        assert.deepEqual(warnings([{ name: "web", port: 80, targetPort: 8080 }], 8080), []);
    });

    it("warns that the default port 443 has no ingress controller", () => {
        const [warning, ...others] = warnings(undefined);
        assert.deepEqual(others, []);
        assert.match(
            warning ?? "",
            /ingress-https \(port 443\).*`quorate reboot` refuses until something listens there: set ingress.tls/,
        );
    });

    it("serves the default's port 443 on a hardened cluster", () => {
        assert.deepEqual(warnings(undefined, 80, "haproxy", "hardened"), []);
    });

    it("is refused on a port to which none of them routes", () => {
        assert.throws(
            () => warnings([{ name: "web", port: 80, targetPort: 8080 }]),
            /ingress\.port: 80, but the load balancers forward to port 8080 of the ingress hosts; use that port, or change/,
        );
    });

    describe("with the PROXY protocol", () => {
        const HTTP = { name: "web", port: 80, protocol: "http" };
        const HTTPS = { name: "tls", port: 443, proxyProtocol: true };
        const withTrustedBalancers = (proxyProtocolFrom, ingress = [HTTP, HTTPS], isExternal = false) => {
            const config = configWith((input) => {
                input.endpoint.ingress = ingress;
                if (!isExternal) return;
                Object.assign(input.endpoint, { kind: "external", balancerHook: "/opt/hook" });
                input.hosts = input.hosts.filter(({ role }) => role !== "load-balancer");
            });
            const skipper = { controller: "skipper", image: "registry.example/skipper:v1", proxyProtocolFrom };
            return proxyWarnings(
                parseWorkloadsConfig({ cluster: "prod", ingress: skipper }),
                clusterInventory(config, ""),
            );
        };

        it("may trust the load balancers before and after they send it", () => {
            assert.deepEqual(withTrustedBalancers(["10.89.0.8/29"], [HTTP, { ...HTTPS, proxyProtocol: false }]), []);
            assert.deepEqual(withTrustedBalancers(["10.89.0.8/29"]), []);
        });

        it("must trust every load balancer that sends it", () => {
            assert.throws(
                () => withTrustedBalancers(undefined),
                /ingress\.proxyProtocolFrom: .*add 10.89.0.11\/32, 10.89.0.12\/32/,
            );
            assert.throws(() => withTrustedBalancers(["10.89.0.11/32"]), /add 10.89.0.12\/32/);
        });

        it("warns about a list that misses a load balancer before any sends it", () => {
            assert.match(
                withTrustedBalancers(["10.89.0.10/32"], [HTTP]).join(),
                /not the VIP.*add 10.89.0.11\/32, 10.89.0.12\/32/,
            );
            assert.deepEqual(withTrustedBalancers([], [HTTP]), []);
        });

        it("warns about an empty list behind an external load balancer that sends it", () => {
            const sending = [{ ...HTTP, proxyProtocol: true }];
            assert.match(withTrustedBalancers(undefined, sending, true).join(), /proxyProtocolFrom is empty.* web /);
            assert.deepEqual(withTrustedBalancers(["10.89.0.0/24"], sending, true), []);
            assert.deepEqual(withTrustedBalancers(undefined, [HTTP], true), []);
        });

        it("gets a hint on how to write one address", () => {
            assert.throws(() => withTrustedBalancers(["10.89.0.11"]), /proxyProtocolFrom\[0]: .*write 10.89.0.11\/32/);
        });

        it("is named in the cluster's preview when a running cluster turns it on", () => {
            const [off, on] = [false, true].map((proxyProtocol) =>
                configWith((input) => void (input.endpoint.ingress = [HTTP, { ...HTTPS, proxyProtocol }])),
            );
            const notices = (now, before) => proxyProtocolNotices(now, before && clusterInventory(before, "sha256:ab"));
            assert.match(notices(on, off).join(), /^endpoint\.ingress\[1]\.proxyProtocol: .*proxyProtocolFrom/);
            assert.deepEqual([notices(on, on), notices(off, on), notices(on, undefined)], [[], [], []]);
        });

        it("does not take it on the HTTP port while it terminates TLS", () => {
            const both = [{ ...HTTP, proxyProtocol: true }, HTTPS];
            assert.throws(
                () => withTrustedBalancers(["10.89.0.8/29"], both),
                /ingress\.port: .*remove proxyProtocol from web/,
            );
        });
    });

    it("is not checked without frontends, or with external load balancers", () => {
        assert.deepEqual(warnings([]), []);
        assert.deepEqual(warnings(undefined, 80, "external"), []);
    });
});
