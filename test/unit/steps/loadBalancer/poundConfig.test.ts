import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { renderHaproxyConfig } from "../../../../steps/loadBalancer/haproxyConfig";
import { renderPoundConfig } from "../../../../steps/loadBalancer/poundConfig";
import { configWith } from "../../model/sampleConfig";

const config = (change: (input: ClusterConfigInput) => void = () => undefined) =>
    configWith((input) => {
        input.endpoint.kind = "pound";
        change(input);
    });
const listeners = (text: string) =>
    [...text.matchAll(/^Listen(\w+) "(.*)"$/gm)].map(([, kind, name]) => `${kind} ${name}`);

describe("Pound's configuration", () => {
    it("has the API and HTTP ingress, and leaves to HAProxy what must pass untouched", () => {
        assert.deepEqual(listeners(renderPoundConfig(config())), ["HTTP status", "HTTPS k8s-api", "HTTP ingress-http"]);
        const haproxy = renderHaproxyConfig(config());
        assert.match(haproxy, /^frontend ingress-https\n {4}bind :443$/m);
        assert.doesNotMatch(haproxy, /ingress-http$|bind :(80|6443|8404)$/m);
    });

    it("rejects headers that only Pound may set, before it routes a request", () => {
        const text = renderPoundConfig(config());
        assert.ok(text.indexOf('Service "forged"') < text.indexOf('Service "k8s-api"'));
        assert.match(text, /Service "forged"\n\s+Header "\^X-SSL-"\n\s+Error 400\n/);
    });

    it("has all threads from the start, so that no connection waits for another one to close", () => {
        assert.match(renderPoundConfig(config()), /^Threads 4000$/m);
    });

    it("waits as long as is configured, in whole seconds", () => {
        const text = renderPoundConfig(
            config((input) => {
                input.endpoint.connectTimeout = "300ms";
                input.endpoint.streamTimeout = "2h";
                input.endpoint.ingress = [{ name: "web", port: 80, protocol: "http", responseTimeout: "5m" }];
            }),
        );
        assert.match(text, /^ConnTO 1\nWSTimeOut 7200$/m);
        assert.match(text, /Port 80\n\s+TimeOut 300\n/);
    });

    it("needs no DNS at startup (TRAPS 20)", () => {
        const backends = renderPoundConfig(config())
            .split(/^ +Backend$/m)
            .slice(1);
        assert.equal(backends.length, 5);
        for (const backend of backends)
            assert.match(backend, /Address "(\/\S+"\n\s+Family unix|\d+\.\d+\.\d+\.\d+"\n\s+Port \d+)\n/);
    });
});

describe("HAProxy behind Pound", () => {
    it("listens on sockets that only Pound may use", () => {
        const binds = renderHaproxyConfig(config()).match(/^ {4}bind unix.*$/gm);
        assert.equal(binds?.length, 2);
        for (const bind of binds) assert.match(bind, / user _pound mode 600 proto h1$/);
    });

    it("verifies API servers, and presents its own certificate only if the client had one", () => {
        const text = renderHaproxyConfig(config());
        const backend = (name: string) => new RegExp(`^backend ${name}\\n[^]*?(?=\\n\\n)`, "m").exec(text)?.[0] ?? "";
        for (const name of ["k8s-api", "k8s-api-certified", "k8s-api-unchecked", "k8s-api-certified-unchecked"]) {
            assert.match(
                backend(name),
                /default-server ssl verify required ca-file \S+\/ca\.crt verifyhost kubernetes\b/,
            );
            const certificate = / crt \S+\/(.*)$/m.exec(backend(name))?.[1];
            assert.equal(certificate, name.includes("certified") ? "front-proxy-client.pem" : undefined);
        }
        assert.match(backend("k8s-api-certified"), /server cp1 10\.89\.0\.21:6443 track k8s-api\/cp1$/m);
    });
});
