import assert from "node:assert/strict";
import { findingText } from "../../../../maintenance/checks/evaluate";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { statusFindings } from "../../../../maintenance/report/statusReport";
import { inventoryWithExternalEtcd } from "../../../fakes/sampleCluster";
import { NOW, observation, QUIET_SERVICES, sampleDisk } from "../../../fakes/sampleFacts";
import { etcd, type Change } from "./changes";

describe("the checks of a cluster with external etcd", () => {
    const findings = (change?: Change) =>
        statusFindings(observation(change, inventoryWithExternalEtcd())).map(findingText);

    it("find nothing in a healthy cluster", () => {
        assert.deepEqual(findings(), []);
    });

    it("cover a member's service, disk and certificates", () => {
        const tomorrow = new Date(NOW.getTime() + 86_400_000);
        const found = findings((facts) => ({
            units: { ...facts.units, e1: querySucceeded({ "quorate-etcd": "failed" }) },
            etcdDisks: { ...facts.etcdDisks, e2: querySucceeded(sampleDisk({ freeBytes: 1 })) },
            certificates: {
                ...facts.certificates,
                e3: querySucceeded([{ path: "/etc/kubernetes/pki/etcd/peer.crt", notAfter: tomorrow, serial: "01" }]),
            },
        })).join("\n");
        assert.match(found, /e1: quorate-etcd is failed/);
        assert.match(found, /e2: 0 MiB are free on the disk of its etcd data.*free up disk space: restores keep/);
        assert.match(found, /e3: \/etc\/kubernetes\/pki\/etcd\/peer\.crt expires in 1 days/);
    });

    it("name an ejected member once, and group that under its outage", () => {
        const ejecting = querySucceeded({ ...QUIET_SERVICES, watchdog: "active", ejected: ["10.89.0.16:2379"] });
        const controlPlaneServices = { cp1: ejecting, cp2: ejecting };
        const [found, ...others] = findings(() => ({ controlPlaneServices }));
        assert.match(found ?? "", /^e2: its etcd member is ejected by the watchdog on cp1 and cp2;/);
        assert.deepEqual(others, []);
        const unhealthy = etcd(({ health }) => ({
            health: { ...health, e2: querySucceeded({ healthy: false, reason: "deadline" }) },
        }));
        const folded = findings((facts) => ({ ...unhealthy(facts), controlPlaneServices }));
        assert.match(folded.join("\n"), /^e2: its etcd member is ejected.*fix the cause first/m);
    });

    it("explain where a member's log is, and how members are started", () => {
        const unhealthy = querySucceeded({ healthy: false, reason: "deadline" });
        const one = findings(etcd(({ health }) => ({ health: { ...health, e1: unhealthy } })));
        assert.match(one.join(), /e1: its etcd member fails.*read `journalctl -u quorate-etcd` on the host/);
        const noList = etcd(() => ({ members: { e1: queryFailed("no SSH") } }));
        const none = findings((facts) => ({ ...noList(facts), apiServers: { ...facts.apiServers, direct: {} } }));
        assert.match(none.join(), /no member returns the member list.*start quorate-etcd on the etcd hosts/);
    });
});
