import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { frontends, renderHaproxyConfig } from "../../../../steps/loadBalancer/haproxyConfig";
import { configWith } from "../../model/sampleConfig";

/** Sections by their first line. */
function sections(change?: (input: ClusterConfigInput) => void): ReadonlyMap<string, readonly string[]> {
    const parts = renderHaproxyConfig(configWith(change))
        .trimEnd()
        .split(/\n(?=\S)/);
    return new Map(
        parts.map((part) => {
            const [title = "", ...lines] = part.trimEnd().split("\n");
            return [title, lines.filter((line) => line !== "").map((line) => line.trim())];
        }),
    );
}

const section = (title: string, change?: (input: ClusterConfigInput) => void) => sections(change).get(title) ?? [];

describe("HAProxy's configuration", () => {
    it("has one frontend and one backend for the API and for each ingress port", () => {
        assert.deepEqual(
            [...sections().keys()],
            [
                "global",
                "defaults",
                "frontend status",
                "backend hosts",
                "frontend k8s-api",
                "backend k8s-api",
                "backend k8s-api-unchecked",
                "frontend ingress-http",
                "backend ingress-http",
                "backend ingress-http-reads",
                "backend ingress-http-unchecked",
                "frontend ingress-https",
                "backend ingress-https",
                "backend ingress-https-unchecked",
            ],
        );
    });

    it("checks every API server's /readyz over TLS, and expects 200 (TRAPS 18)", () => {
        assert.deepEqual(section("backend k8s-api"), [
            "balance leastconn",
            "option httpchk GET /readyz",
            "http-check expect status 200",
            "srvtcpka-idle 1s",
            "srvtcpka-intvl 1s",
            "srvtcpka-cnt 3",
            "default-server check check-ssl verify none inter 1s fastinter 100ms fall 2 rise 2",
            "server cp1 10.89.0.21:6443",
            "server cp2 10.89.0.22:6443",
            "server cp3 10.89.0.23:6443",
        ]);
    });

    it("passes TCP through, so that clients keep certificates and HTTP/2", () => {
        assert.ok(section("defaults").includes("mode tcp"));
        assert.deepEqual(section("frontend k8s-api"), [
            "bind :6443",
            "use_backend k8s-api-unchecked if { nbsrv(k8s-api) eq 0 }",
            "default_backend k8s-api",
        ]);
    });

    it("sends to all servers, unchecked, while none passes its checks", () => {
        for (const name of ["k8s-api", "ingress-http", "ingress-https"]) {
            const unchecked = section(`backend ${name}-unchecked`);
            assert.doesNotMatch(unchecked.join("\n"), /check/);
            assert.deepEqual(unchecked.slice(-3), section(`backend ${name}`).slice(-3));
            assert.ok(section(`frontend ${name}`).includes(`use_backend ${name}-unchecked if { nbsrv(${name}) eq 0 }`));
        }
    });

    it("keeps idle streams open, and detects dead ones (TRAPS 22)", () => {
        const defaults = section("defaults", (input) => (input.endpoint.streamTimeout = "2h"));
        for (const line of ["timeout client 7200s", "timeout server 7200s", "timeout tunnel 7200s"]) {
            assert.ok(defaults.includes(line), line);
        }
        assert.ok(defaults.includes("option clitcpka") && defaults.includes("option srvtcpka"));
        assert.ok(defaults.includes("timeout connect 1s") && defaults.includes("timeout check 1s"));
    });

    it("checks as often as is configured", () => {
        const change = (input: ClusterConfigInput) =>
            (input.endpoint.apiCheck = { interval: "500ms", timeout: "700ms", fall: 3, rise: 4 });
        assert.match(section("backend k8s-api", change).join("\n"), / inter 500ms fastinter 50ms fall 3 rise 4$/m);
        assert.ok(section("defaults", change).includes("timeout check 700ms"));
    });

    it("opens an admin socket and a status port with health and metrics", () => {
        assert.match(section("global").join("\n"), /^stats socket \/run\/haproxy\/admin\.sock .*level admin/m);
        const status = section("frontend status");
        assert.ok(status.includes("bind :8404") && status.includes("monitor-uri /healthz"));
        assert.ok(status.includes("http-request use-service prometheus-exporter if { path /metrics }"));
    });

    it("checks ingress by connection, or by a path over plain HTTP when one is given", () => {
        const change = (input: ClusterConfigInput) =>
            (input.endpoint.ingress = [{ name: "web", port: 80, targetPort: 30080, checkPath: "/ping" }]);
        assert.match(section("backend ingress-http").join("\n"), /^default-server check inter/m);
        assert.doesNotMatch(section("backend ingress-http").join("\n"), /httpchk/);
        assert.deepEqual(
            [section("frontend web", change)[0], section("frontend web", change).at(-1)],
            ["bind :80", "default_backend web"],
        );
        assert.ok(section("backend web", change).includes("option httpchk GET /ping"));
        assert.ok(section("backend web", change).includes("server cp1 10.89.0.21:30080"));
        assert.doesNotMatch(section("backend web", change).join("\n"), /check-ssl/);
    });

    it("lets a terminating ingress controller finish its requests, and detects a dead one", () => {
        for (const backend of ["backend ingress-http", "backend ingress-https"]) {
            const lines = section(backend);
            assert.doesNotMatch(lines.join("\n"), /shutdown-sessions/);
            assert.ok(lines.includes("srvtcpka-idle 1s"));
        }
    });

    it("detects a dead server quickly for read-only requests, which no slow reader can hold up", () => {
        const reads = section("backend ingress-http-reads");
        assert.deepEqual(reads.slice(-3), [
            "server cp1 10.89.0.21:80 track ingress-http/cp1 tcp-ut 1500ms",
            "server cp2 10.89.0.22:80 track ingress-http/cp2 tcp-ut 1500ms",
            "server cp3 10.89.0.23:80 track ingress-http/cp3 tcp-ut 1500ms",
        ]);
        assert.ok(reads.includes("retry-on conn-failure empty-response 502") && reads.includes("no option srvtcpka"));
        assert.ok(section("frontend ingress-http").includes("use_backend ingress-http-reads if reads !sends"));
        for (const backend of ["k8s-api", "ingress-http", "ingress-https"])
            assert.doesNotMatch(section(`backend ${backend}`).join("\n"), /tcp-ut/);
    });

    it("retries only safe requests on another ingress server", () => {
        const http = section("backend ingress-http");
        assert.ok(http.includes("mode http"));
        assert.ok(http.includes("retry-on conn-failure empty-response 502"));
        assert.ok(http.includes("http-request disable-l7-retry unless { method GET HEAD OPTIONS }"));
        assert.ok(section("frontend ingress-http").includes("option forwardfor"));
        assert.doesNotMatch(section("backend ingress-https").join("\n"), /mode http|retry-on/);
    });

    it("uses the configured response timeout", () => {
        const change = (input: ClusterConfigInput) =>
            (input.endpoint.ingress = [{ name: "web", port: 80, protocol: "http", responseTimeout: "5m" }]);
        assert.ok(section("backend web", change).includes("timeout server 300s"));
        assert.ok(section("frontend web", change).includes("timeout client 300s"));
    });

    it("sends ingress to the hosts named for it", () => {
        const servers = section("backend ingress-http", (input) => (input.endpoint.ingressHosts = ["w1", "w3"]));
        assert.deepEqual(servers.slice(-2), ["server w1 10.89.0.31:80", "server w3 10.89.0.33:80"]);
        assert.equal(servers.filter((line) => line.startsWith("server ")).length, 2);
    });

    it("checks once per host whether it is up, separately from its services", () => {
        const hosts = section("backend hosts", (input) => (input.endpoint.ingressHosts = ["w1", "cp1"]));
        assert.deepEqual(
            hosts.filter((line) => line.startsWith("server ")),
            [
                "server cp1 10.89.0.21:6443",
                "server cp2 10.89.0.22:6443",
                "server cp3 10.89.0.23:6443",
                "server w1 10.89.0.31:80",
            ],
        );
    });

    it("needs no DNS at startup (TRAPS 20)", () => {
        const servers = [...sections().values()].flat().filter((line) => line.startsWith("server "));
        assert.equal(servers.length, 24);
        for (const line of servers)
            assert.match(line, /^server [a-z0-9-]+ \d+\.\d+\.\d+\.\d+:\d+( track \S+ tcp-ut 1500ms)?$/);
    });

    it("listens where the endpoint is, whatever port that is", () => {
        const [api] = frontends(configWith((input) => (input.endpoint.port = 8443)));
        assert.equal(api?.port, 8443);
        assert.ok(api?.backend.servers.every((server) => server.port === 6443));
    });
});
