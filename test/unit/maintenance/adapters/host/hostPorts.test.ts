import assert from "node:assert/strict";
import { adminScript } from "../../../../../steps/connections/connectionScripts";
import { openEtcd } from "../../../../../maintenance/adapters/etcd/etcdctl";
import { readCertificateFiles } from "../../../../../maintenance/adapters/host/certificateFiles";
import { openHostTeardown } from "../../../../../maintenance/adapters/host/hostTeardown";
import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { DetachedHost, type Fault } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { FakeRemote, type Script } from "../../../../fakes/fakeRemote";
import { testCa } from "../../../../fakes/testCertificates";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { haproxyServers } from "../../../../../maintenance/adapters/loadBalancers/haproxy/runtimeSocket";

const sample = new LeaveCluster();
const cp1 = sample.host("cp1");
const w3 = sample.host("w3");
const lb1 = sample.host("lb1");

function remote(script: Script) {
    return new FakeRemote(script);
}

describe("etcd over SSH", () => {
    it("queries the member on its own host, with a timeout and the health check certificate", async () => {
        const hosts = remote({ "member list": { stdout: `{"members":[]}` } });
        await openEtcd(hosts).members(cp1, { consistent: true });
        assert.equal(
            hosts.requests[0]?.command,
            "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt " +
                "--cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key " +
                "--dial-timeout=2s --command-timeout=3s member list -w json",
        );
    });

    it("lists members with etcdctl 3.5, which has no flag for the consistency", async () => {
        const hosts = remote({
            "--consistency": { code: 1, stderr: "Error: unknown flag: --consistency" },
            "member list": { stdout: `{"members":[{"ID":10,"name":"cp1"}]}` },
        });
        assert.equal((await openEtcd(hosts).members(cp1, { consistent: false }))[0]?.id, "a");
    });

    it("reads the health that comes with exit status 1", async () => {
        const unhealthy = `[{"endpoint":"https://127.0.0.1:2379","health":false,"took":"2s","error":"context deadline exceeded"}]\n`;
        const health = await openEtcd(
            remote({ "endpoint health": { code: 1, stdout: unhealthy, stderr: "Error: unhealthy cluster" } }),
        ).health(cp1);
        assert.deepEqual(health, { healthy: false, reason: "context deadline exceeded" });
    });

    it("fails when etcdctl prints nothing", async () => {
        const none = openEtcd(remote({ "endpoint health": { code: 127, stderr: "bash: etcdctl: command not found" } }));
        await assert.rejects(
            none.health(cp1),
            /cp1: etcdctl endpoint health has no answer:\nbash: etcdctl: command not found/,
        );
    });

    it("treats the removal of a missing member as success", async () => {
        const gone = remote({ "member remove": { code: 1, stderr: "Error: etcdserver: member not found" } });
        await openEtcd(gone).removeMember(cp1, "c3");
        const refused = remote({ "member remove": { code: 1, stderr: "Error: etcdserver: unhealthy cluster" } });
        await assert.rejects(
            openEtcd(refused).removeMember(cp1, "c3"),
            /member remove c3 failed:\nError: etcdserver: unhealthy cluster/,
        );
    });

    it("moves the leader despite hosts that are unreachable or have no API server, and resumes API servers after a failure", async () => {
        const script = {
            pgrep: { stdout: "12\nuptime 70\n" },
            "systemd-run": {},
            "kill -CONT": {},
            "move-leader": { code: 1 },
        };
        const hosts = new FakeRemote(script, ["w3"]);
        const options = { clientUrls: [], to: "b2", writers: [cp1, w3] };
        await assert.rejects(
            openEtcd(hosts).moveLeader(cp1, options),
            /cp1: etcdctl move-leader failed with exit status 1/,
        );
        assert.deepEqual([hosts.requests.at(-1)?.host, hosts.requests.at(-1)?.command], ["cp1", "kill -CONT 12"]);
        const none = remote({ pgrep: { code: 1 }, "move-leader": {} });
        await openEtcd(none).moveLeader(cp1, { ...options, writers: [cp1] });
        assert.equal(none.requests.length, 2);
    });
});

describe("HAProxy over SSH", () => {
    it("sends both queries in one command to the admin socket's standard input", async () => {
        const hosts = remote({
            "show servers state": { stdout: "1\n# be_id be_name\n\n# pxname,svname,\n" },
        });
        assert.deepEqual(await haproxyServers(hosts, { host: lb1, adminSocket: "/run/haproxy/admin.sock" }), []);
        assert.deepEqual(
            hosts.requests.map(({ command, stdin }) => [command, stdin]),
            [[adminScript("/run/haproxy/admin.sock"), "show servers state; show stat\n"]],
        );
    });
});

describe("certificates over SSH", () => {
    it("come from one command that leaves private keys on the host", async () => {
        const hosts = remote({
            "BEGIN CERTIFICATE": { stdout: `file /etc/kubernetes/pki/ca.crt\n${testCa().pem}` },
        });
        assert.equal((await readCertificateFiles(hosts, cp1)).length, 1);
        assert.equal(hosts.requests.length, 1);
        assert.doesNotMatch(hosts.requests[0]?.command ?? "", /PRIVATE|\bcat\b|client-key-data/);
    });
});

describe("the teardown over SSH", () => {
    const detached = (script: Script, faults: readonly Fault[] = []) =>
        new DetachedHost(remote(script), { clock: fakeClock(), faults });

    it("reads a host's ownership marker, CA and installed parts", async () => {
        const stdout = [
            ...["mark", "mark cluster=sample", "mark host=w3", "mark founding=0f", "ca sha256:0a"],
            ...["server 10.89.0.21", "server 10.89.0.22", "joined worker", "found /etc/kubernetes/kubelet.conf", ""],
        ].join("\n");
        assert.deepEqual(await openHostTeardown(remote({ "for path": { stdout } })).storedState(w3), {
            mark: { cluster: "sample", host: "w3", founding: "0f" },
            caHash: "sha256:0a",
            servers: ["10.89.0.21", "10.89.0.22"],
            joinedAs: ["worker"],
            isFormed: false,
            found: ["/etc/kubernetes/kubelet.conf"],
        });
    });

    it("recognizes a clean host, and an empty marker", async () => {
        const storedState = (stdout: string) => openHostTeardown(remote({ "for path": { stdout } })).storedState(w3);
        const nothing = { mark: undefined, caHash: "", servers: [], joinedAs: [], isFormed: false, found: [] };
        assert.deepEqual(await storedState(""), nothing);
        assert.deepEqual((await storedState("mark\n")).mark, { cluster: "", host: "", founding: "" });
    });

    it("fails with the tail of the reset's output", async () => {
        const failing = openHostTeardown(detached({ reset: { code: 1, stderr: "umount: busy\n" } }));
        await assert.rejects(
            failing.reset(w3, { name: "sample", foundingId: "0f1e" }),
            (error: RemoteError) => error.exit === 1 && /umount: busy/.test(error.message),
        );
    });

    it("continues, and is not repeated, if the connection breaks", async () => {
        const host = detached({ reset: { stdout: "reset\n" } }, ["during"]);
        await openHostTeardown(host).reset(w3, { name: "sample", foundingId: "0f1e" });
        assert.deepEqual([host.ran.length, host.units], [1, ["quorate-leave-reset"]]);
    });

    it("names the unreachable host while it waits", async () => {
        const reports: string[] = [];
        const host = detached({ "unit=kubelet": {}, reset: { stdout: "reset\n" } }, ["during", "unreachable"]);
        const teardown = openHostTeardown(host, (line) => void reports.push(line));
        await teardown.stopKubelet(w3);
        await teardown.reset(w3, { name: "sample", foundingId: "0f1e" });
        assert.deepEqual(reports, [
            "w3: stopping kubelet: the connection was lost; retrying",
            "w3: stopping kubelet: cannot connect to SSH at 10.89.0.21:22; retrying",
        ]);
    });
});
