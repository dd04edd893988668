import assert from "node:assert/strict";
import type { HostConfig } from "../../../../model/clusterConfig";
import { renderHaproxyConfig } from "../../../../steps/loadBalancer/haproxyConfig";
import { renderLocalBalancerConfig } from "../../../../steps/localBalancer/localBalancerConfig";
import { configWith } from "../../model/sampleConfig";

const config = configWith((input) => {
    input.endpoint.localBalancer = true;
    input.endpoint.apiCheck = { interval: "500ms" };
});
const configOn = (name: string) =>
    renderLocalBalancerConfig(config.hosts.find((host) => host.name === name) as HostConfig, config);
const servers = (text: string) =>
    [
        ...(text.split("\n\n").find((part) => part.startsWith("backend k8s-api\n")) ?? "").matchAll(
            /^ {4}server (.*)$/gm,
        ),
    ].map(([, server]) => server);

describe("the configuration of a node-local load balancer", () => {
    it("listens only on loopback, and only for the API", () => {
        const binds = [...configOn("w1").matchAll(/^ {4}bind (.*)$/gm)].map(([, address]) => address);
        assert.deepEqual(binds, ["127.0.0.1:7443"]);
    });

    it("checks API servers as the other load balancers do", () => {
        const check = / {4}default-server .* inter 500ms .*/;
        assert.equal(check.exec(configOn("w1"))?.[0], check.exec(renderHaproxyConfig(config))?.[0]);
        assert.match(configOn("w1"), / {4}option httpchk GET \/readyz\n {4}http-check expect status 200\n/);
    });

    it("takes any API server on a worker, and on a control plane others only while its own is not ready", () => {
        assert.deepEqual(servers(configOn("w1")), [
            "cp1 10.89.0.21:6443",
            "cp2 10.89.0.22:6443",
            "cp3 10.89.0.23:6443",
        ]);
        assert.deepEqual(servers(configOn("cp2")), [
            "cp1 10.89.0.21:6443 backup",
            "cp2 10.89.0.22:6443",
            "cp3 10.89.0.23:6443 backup",
        ]);
    });

    it("shares no file with HAProxy's other services", () => {
        assert.ok(!configOn("w1").includes("/run/haproxy/"));
    });
});
