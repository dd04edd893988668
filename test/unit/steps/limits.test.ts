import assert from "node:assert/strict";
import { stepFiles } from "./stepFiles";

/** Commands that can block on a network, a service, a lock or a disk. */
const WAITING = [
    "apt-get",
    "apt-mark",
    "ctr",
    "curl",
    "dnf",
    "dpkg-query",
    "etcdctl",
    "firewall-cmd",
    "haproxy",
    "ip",
    "iptables",
    "keepalived",
    "kubeadm",
    "kubectl",
    "modprobe",
    "nft",
    "pound",
    "rpm",
    "sysctl",
    "systemctl",
    "tar",
    "timedatectl",
    "ufw",
];
/** Options that give a command its own timeout. */
const OWN_LIMIT = /--(max-time|speed-time|request-timeout|command-timeout)\b/;
const LIMITED = /\b(limited|bounded|timeout) "?[$\w]+"? $|\bwait_for \d+ ("[^"]*"|\S+) $/;

/** A here-document is data, not a command. */
const HERE_DOCUMENT = /<<'?([A-Z]+)'?$[^]*?^\1$/gm;

/** The calls without a timeout, each with its line. */
function callsWithoutTimeout(script: string): readonly string[] {
    const lines = script.replaceAll("\\\n", " ").replaceAll(HERE_DOCUMENT, "").split("\n");
    return lines.filter((line) => {
        if (/^\s*#/.test(line)) return false;
        const calls = [...line.matchAll(/(?<=^|[\s(;!])([a-z-]+)(?=\s)/g)].filter(([, name]) =>
            WAITING.includes(name ?? ""),
        );
        return calls.some(({ index }) => {
            const before = line.slice(0, index);
            const isCall =
                /(^|[;({!|&]|\b(then|do|else|if|until|while|with_proxy|with_package_lock)|limited \S+|bounded \S+|wait_for \d+ ("[^"]*"|\S+)|(?<![-\w=])\w+=\S*)\s*$/.test(
                    before,
                );
            return isCall && !LIMITED.test(before) && !OWN_LIMIT.test(line.slice(index));
        });
    });
}

describe("the commands of steps", () => {
    it("are classified as this test expects", () => {
        assert.deepEqual(callsWithoutTimeout("timeout 9 nft -f - <<RULES\nip daddr 10.0.0.1\nRULES\nip link"), [
            "ip link",
        ]);
        assert.deepEqual(
            callsWithoutTimeout("systemd-run --on-active=9 --timer-property=AccuracySec=1s systemctl start x"),
            [],
        );
        assert.deepEqual(callsWithoutTimeout("with_proxy curl x || refuse y").length, 1);
        assert.deepEqual(callsWithoutTimeout("with_proxy limited 60 curl x || refuse y"), []);
        assert.deepEqual(callsWithoutTimeout("curl --fail x"), ["curl --fail x"]);
        assert.deepEqual(callsWithoutTimeout("x=$(kubectl get y) || true").length, 1);
        assert.deepEqual(callsWithoutTimeout("    is_changed /a && systemctl daemon-reload").length, 1);
        assert.deepEqual(callsWithoutTimeout("limited 60 systemctl start x\n# curl x\nset_up ctr x"), []);
        assert.deepEqual(callsWithoutTimeout('wait_for 20 "ctr to answer" ctr version\ncurl --max-time 3 x'), []);
    });

    for (const { name, text } of stepFiles(".sh")) {
        it(`have a timeout in ${name}`, () => assert.deepEqual(callsWithoutTimeout(text), []));
    }
});
