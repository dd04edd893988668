import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { parseDescribed } from "../../../../maintenance/adapters/host/described";
import { hostHeaderOf, parseHaproxy } from "../../../../maintenance/adapters/loadBalancers/haproxy/haproxySetup";
import { showHaproxyScript } from "../../../../steps/handWritten/handWrittenScripts";

/** The lines of a configuration that the script lets leave the host. */
function sentOf(lines) {
    const wanted = showHaproxyScript(6443).match(/^(sections|wanted\+?)=.*$/gm);
    const script = [...wanted, 'grep -E "^ *($wanted)( |\\$)"'].join("\n");
    return execFileSync("bash", ["-c", script], { input: lines.join("\n"), encoding: "utf8" })
        .trimEnd()
        .split("\n");
}

/** The host names that lead to the backends `shop` and `web`. */
function hostHeaders(...rules) {
    const lines = sentOf(["frontend http", ...rules, "default_backend web", "backend shop", "backend web"]);
    const described = parseDescribed(["pid\t1", ...lines.map((line) => `line\t${line}`)].join("\n"));
    const [frontend, ...backends] = parseHaproxy(described).sections;
    return backends.map((backend) => hostHeaderOf(frontend, backend));
}

describe("the sections of HAProxy's configuration", () => {
    for (const kind of ["fcgi-app", "crt-store", "log-profile", "traces", "acme"]) {
        it(`end at ${kind}`, () => {
            const lines = ["pid\t1", "line\tbackend web", `line\t${kind} other`, "line\toption keep-conn"];
            const [backend] = parseHaproxy(parseDescribed(lines.join("\n"))).sections;
            assert.deepEqual(backend.own, []);
            assert.deepEqual(sentOf([`${kind} other`]), [`${kind} other`]);
        });
    }
});

describe("the host name that leads to a backend of HAProxy", () => {
    it("is read from a condition or a named ACL", () => {
        assert.deepEqual(hostHeaders("use_backend shop if { hdr(host) -i shop.test }"), ["shop.test", "*"]);
        const acl = "acl is_shop req.hdr(Host) -i shop.test shop.test:80";
        assert.deepEqual(hostHeaders(acl, "use_backend shop if is_shop"), ["shop.test", "*"]);
    });

    it("is the only ACL that leaves the host", () => {
        assert.deepEqual(sentOf(["frontend http", "acl is_admin hdr(x-token) secret"]), ["frontend http"]);
    });

    it("is unknown if anything else decides", () => {
        const host = "{ hdr(host) -i shop.test }";
        for (const condition of ["if { path_beg /shop }", `unless ${host}`, `if !${host}`, `if ${host} { ssl_fc }`])
            assert.deepEqual(hostHeaders(`use_backend shop ${condition}`), [undefined, undefined], condition);
    });
});
