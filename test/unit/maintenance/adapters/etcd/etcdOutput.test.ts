import assert from "node:assert/strict";
import {
    hasCorruptAlarm,
    parseAlarms,
    parseEndpointHealth,
    parseEndpointStatus,
    parseMemberList,
} from "../../../../../maintenance/adapters/etcd/etcdOutput";

// Recorded from etcdctl 3.6.16 against three members.
const MEMBERS = `{"header":{"cluster_id":1544400459209151776,"member_id":14911322713731308501,"raft_term":2},"members":[{"ID":11334036390865092327,"name":"cp2","peerURLs":["https://10.89.0.22:2380"],"clientURLs":["https://10.89.0.22:2379"]},{"ID":14911322713731308501,"peerURLs":["https://10.89.0.24:2380"],"isLearner":true}]}`;
const STATUS = `[{"Endpoint":"http://127.0.0.1:13791","Status":{"header":{"cluster_id":1544400459209151776,"member_id":14911322713731308501,"revision":2,"raft_term":2},"version":"3.6.16","dbSize":20480,"leader":11334036390865092327,"raftIndex":9,"raftTerm":2,"raftAppliedIndex":9,"dbSizeInUse":16384,"storageVersion":"3.6.0","dbSizeQuota":2147483648,"downgradeInfo":{}}}]`;
const NO_LEADER = `[{"Endpoint":"http://127.0.0.1:13791","Status":{"header":{"cluster_id":1544400459209151776,"member_id":14911322713731308501,"revision":2,"raft_term":3},"version":"3.6.16","dbSize":20480,"raftIndex":13,"raftTerm":3,"raftAppliedIndex":13,"errors":["etcdserver: no leader"],"dbSizeInUse":16384,"storageVersion":"3.6.0","dbSizeQuota":2147483648,"downgradeInfo":{}}}]`;

describe("etcdctl's output", () => {
    it("keeps 64-bit member ids exact, in the notation that etcdctl takes", () => {
        const [started] = parseMemberList(MEMBERS);
        assert.equal(started?.id, "9d4a960c14dd3ee7");
        assert.equal(started?.name, "cp2");
        assert.equal(started?.started, true);
        assert.equal(started?.learner, false);
    });

    it("recognizes a member that was added but never started", () => {
        const ghost = parseMemberList(MEMBERS)[1];
        assert.deepEqual(ghost, {
            id: BigInt("14911322713731308501").toString(16),
            name: "",
            peerUrls: ["https://10.89.0.24:2380"],
            clientUrls: [],
            learner: true,
            started: false,
        });
    });

    it("reads a member's status with its leader", () => {
        assert.deepEqual(parseEndpointStatus(STATUS), {
            id: "ceefa9012b2b1bd5",
            leaderId: "9d4a960c14dd3ee7",
            learner: false,
            revision: 2,
            raftIndex: 9,
            raftTerm: 2,
            version: "3.6.16",
            databaseBytes: 20480,
            databaseBytesInUse: 16384,
            databaseQuotaBytes: 2147483648,
            errors: [],
        });
    });

    it("reads a status without leader", () => {
        const status = parseEndpointStatus(NO_LEADER);
        assert.equal(status.leaderId, undefined);
        assert.deepEqual(status.errors, ["etcdserver: no leader"]);
    });

    it("reads health with its reason", () => {
        const healthy = `[{"endpoint":"http://127.0.0.1:13791","health":true,"took":"3.880993ms"}]`;
        const unhealthy = `[{"endpoint":"http://127.0.0.1:13792","health":false,"took":"2.001094583s","error":"context deadline exceeded"}]`;
        assert.deepEqual(parseEndpointHealth(healthy), { healthy: true, reason: "" });
        assert.deepEqual(parseEndpointHealth(unhealthy), { healthy: false, reason: "context deadline exceeded" });
    });

    it("counts a member that reports an alarm as responding", () => {
        const full = `[{"endpoint":"http://127.0.0.1:23790","health":false,"took":"8.138751ms","error":"Active Alarm(s): NOSPACE "}]`;
        assert.deepEqual(parseEndpointHealth(full), { healthy: true, reason: "" });
    });

    it("parses alarms, and their absence", () => {
        const none = `{"header":{"cluster_id":1544400459209151776,"member_id":14911322713731308501,"revision":2,"raft_term":2}}`;
        const noSpace = `{"header":{"raft_term":2},"alarms":[{"memberID":11334036390865092327,"alarm":1}]}`;
        assert.deepEqual(parseAlarms(none), []);
        assert.deepEqual(parseAlarms(noSpace), [{ memberId: "9d4a960c14dd3ee7", alarm: "NOSPACE" }]);
        // etcd omits the ID when it cannot tell which member is corrupt.
        assert.deepEqual(parseAlarms(`{"alarms":[{"alarm":2}]}`), [{ memberId: "0", alarm: "CORRUPT" }]);
    });

    it("quotes output that is not etcdctl's JSON", () => {
        assert.throws(() => parseEndpointStatus("null\n"), /endpoint status answered "null\\n"; expected/);
        assert.throws(() => parseMemberList("Error: context deadline exceeded"), /member list answered/);
    });
});

describe("the alarms in a member's status", () => {
    it("mark only the member that they name as corrupt", () => {
        const errors = [
            "etcdserver: no leader",
            "memberID:18446744073709551615 alarm:CORRUPT ",
            "memberID:10 alarm:NOSPACE ",
        ];
        assert.deepEqual(
            ["ffffffffffffffff", "a", "1"].map((id) => hasCorruptAlarm({ id, errors })),
            [true, false, false],
        );
    });
});
