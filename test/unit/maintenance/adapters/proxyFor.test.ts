import assert from "node:assert/strict";
import { proxyFor } from "../../../../maintenance/adapters/webhook/proxyFor";

describe("no_proxy", () => {
    for (const [host, bypassing, others] of [
        [
            "hooks.example.org",
            "example.org .example.org *.example.org EXAMPLE.org:443",
            "ample.org example.org:80 ::/0",
        ],
        ["10.1.2.3", "10.0.0.0/8 10.1.2.3", "2.3 10.2.0.0/16 fd00::/8 a/b"],
        ["[fd00::1]", "fd00::/8 fd00::1 [fd00::1]:443", "10.0.0.0/8 fd00::2"],
    ])
        it(`matches ${host} by ${bypassing}`, () => {
            const isDirect = (no_proxy) => !proxyFor(new URL(`https://${host}`), { https_proxy: "p:1", no_proxy });
            assert.deepEqual(`${bypassing} ${others}`.split(" ").filter(isDirect), bypassing.split(" "));
        });
});

describe("a proxy's password", () => {
    it("may have a percent sign that is not an escape, as for curl", () => {
        const proxy = proxyFor(new URL("https://hooks.example.org"), { https_proxy: "http://ann:50%off%40@p:1" });
        assert.equal(decodeURIComponent(proxy!.password), "50%off@");
    });
});
