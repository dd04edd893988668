import assert from "node:assert/strict";
import { parseDescribed } from "../../../../maintenance/adapters/host/described";
import { hostHeaderOf, parseHaproxy } from "../../../../maintenance/adapters/loadBalancers/haproxy/haproxySetup";

/** The host names that lead to the backends `shop` and `web`. */
function hostHeaders(...rules) {
    const lines = ["frontend http", ...rules, "default_backend web", "backend shop", "backend web"];
    const described = parseDescribed(["pid\t1", ...lines.map((line) => `line\t${line}`)].join("\n"));
    const [frontend, ...backends] = parseHaproxy(described).sections;
    return backends.map((backend) => hostHeaderOf(frontend, backend));
}

describe("the host name that leads to a backend of HAProxy", () => {
    it("is read from a condition or a named ACL", () => {
        assert.deepEqual(hostHeaders("use_backend shop if { hdr(host) -i shop.test }"), ["shop.test", "*"]);
        const acl = "acl is_shop req.hdr(Host) -i shop.test shop.test:80";
        assert.deepEqual(hostHeaders(acl, "use_backend shop if is_shop"), ["shop.test", "*"]);
    });

    it("is unknown if anything else decides", () => {
        const host = "{ hdr(host) -i shop.test }";
        for (const condition of ["if { path_beg /shop }", `unless ${host}`, `if !${host}`, `if ${host} { ssl_fc }`])
            assert.deepEqual(hostHeaders(`use_backend shop ${condition}`), [undefined, undefined], condition);
    });
});
