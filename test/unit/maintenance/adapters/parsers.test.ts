import assert from "node:assert/strict";
import { parseCertificates } from "../../../../maintenance/adapters/host/certificateFiles";
import { parseAddresses } from "../../../../maintenance/adapters/host/addressOutput";
import { nodeFacts } from "../../../../maintenance/adapters/kubernetes/node";
import { testCa } from "../../../fakes/testCertificates";
import { tail } from "../../../../maintenance/adapters/ssh/remote";
import { shellQuote } from "../../../../steps/shellQuote";

describe("the output of ip -j addr", () => {
    it("separates reachable addresses from those on loopback", () => {
        const text = `[{"ifindex":1,"ifname":"lo","addr_info":[{"family":"inet","local":"127.0.0.1","prefixlen":8}]},{"ifindex":2,"ifname":"host0","addr_info":[{"family":"inet","local":"10.89.0.11","prefixlen":24},{"family":"inet","local":"10.89.0.10","prefixlen":24}]},{"ifname":"down0"}]`;
        assert.deepEqual(parseAddresses(text), { reachable: ["10.89.0.11", "10.89.0.10"], onLoopback: ["127.0.0.1"] });
    });

    it("is quoted if it cannot be parsed", () => {
        assert.throws(() => parseAddresses("ip: not found"), /printed "ip: not found"; expected a list/);
    });
});

describe("certificates on a host", () => {
    const ca = testCa();
    const late = ca.issue("127.0.0.1", new Date("2036-11-18T01:20:02Z")).cert;
    const soon = ca.issue("127.0.0.1", new Date("2027-11-21T01:20:02Z")).cert;

    it("have their expiry, both in files and inside kubeconfigs", () => {
        const text = `file /etc/kubernetes/pki/ca.crt\n${late}file /etc/kubernetes/admin.conf\n${Buffer.from(soon).toString("base64")}\n`;
        const found = parseCertificates(text);
        assert.deepEqual(
            found.map(({ path, notAfter }) => [path, notAfter.toISOString()]),
            [
                ["/etc/kubernetes/pki/ca.crt", "2036-11-18T01:20:02.000Z"],
                ["/etc/kubernetes/admin.conf", "2027-11-21T01:20:02.000Z"],
            ],
        );
        assert.notEqual(found[0]?.serial, found[1]?.serial);
    });

    it("are skipped if a kubeconfig only refers to a file", () => {
        assert.deepEqual(parseCertificates("file /etc/kubernetes/admin.conf\n"), []);
    });

    it("in a bundle expire with the earliest one", () => {
        const [bundle] = parseCertificates(`file /etc/kubernetes/pki/ca.crt\n${late}${soon}`);
        assert.deepEqual(bundle?.notAfter, new Date("2027-11-21T01:20:02Z"));
    });

    it("are none if nothing is installed", () => {
        assert.deepEqual(parseCertificates(""), []);
    });

    it("name a file that contains none", () => {
        assert.throws(
            () => parseCertificates("file /etc/kubernetes/pki/ca.crt\n"),
            /ca\.crt holds no certificate; expected PEM/,
        );
    });
});

describe("a Node object", () => {
    it("is ready by its Ready condition and cordoned by its spec", () => {
        const node = nodeFacts({
            metadata: { name: "w1" },
            spec: { unschedulable: true },
            status: {
                conditions: [{ type: "Ready", status: "Unknown", message: "Kubelet stopped posting node status." }],
                nodeInfo: { kubeletVersion: "v1.36.3", containerRuntimeVersion: "containerd://2.4.2" } as never,
            },
        });
        assert.deepEqual(node, {
            name: "w1",
            ready: false,
            notReadyReason: "Kubelet stopped posting node status.",
            cordoned: true,
            kubeletVersion: "v1.36.3",
            containerRuntimeVersion: "containerd://2.4.2",
        });
    });

    it("is not ready before its kubelet has reported", () => {
        assert.deepEqual(nodeFacts({ metadata: { name: "w1" } }).notReadyReason, "kubelet has not reported yet");
    });
});

describe("shell words and tails", () => {
    it("quotes only what a shell would read differently", () => {
        assert.equal(shellQuote("https://10.89.0.21:2379"), "https://10.89.0.21:2379");
        assert.equal(shellQuote("it's; rm -rf $HOME"), `'it'\\''s; rm -rf $HOME'`);
        assert.equal(shellQuote(""), "''");
    });

    it("keeps the last lines", () => {
        assert.equal(tail("1\n2\n3\n4\n5\n6\n7\n"), "3\n4\n5\n6\n7");
    });
});
