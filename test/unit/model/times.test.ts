import { type Change, refusals, refuses } from "./refusals";
import { configWith } from "./sampleConfig";

describe("times", () => {
    it("let the load balancer detect a stopping API server before it stops", () => {
        refuses(
            (input) => (input.apiServer = { shutdownDelay: "4s" }),
            ["apiServer.shutdownDelay"],
            /4s is not longer than the 4s that a load balancer needs to detect a shutdown \(fall x \(interval \+ timeout\)\); increase it/,
        );
        configWith((input) => (input.apiServer = { shutdownDelay: "4001ms" }));
    });

    it("let a stopping API server finish before the kubelet kills it", () => {
        refuses(
            (input) => (input.apiServer = { terminationGracePeriod: "10s" }),
            ["apiServer.terminationGracePeriod"],
            /10s is not longer than apiServer\.shutdownDelay 10s; increase it/,
        );
    });

    it("leave ordinary pods their grace period at shutdown, before the critical pods", () => {
        for (const shutdownGracePeriod of ["60s", "90s", "107999ms"]) {
            refuses(
                (input) => (input.kubelet = { shutdownGracePeriod }),
                ["kubelet.shutdownGracePeriod"],
                /m?s leaves ordinary pods less than 28s before the 80s for critical pods; write 108s or more/,
            );
        }
        configWith((input) => (input.kubelet = { shutdownGracePeriod: "108s" }));
    });

    it("leave an API server its grace period when its host shuts down", () => {
        refuses(
            (input) => (input.apiServer = { terminationGracePeriod: "81s" }),
            ["kubelet.shutdownGracePeriodCriticalPods"],
            /80s is shorter than apiServer\.terminationGracePeriod 81s; write 81s or more/,
        );
        const longer = { shutdownGracePeriod: "2m", shutdownGracePeriodCriticalPods: "90s" };
        configWith((input) => Object.assign(input, { apiServer: { terminationGracePeriod: "90s" }, kubelet: longer }));
    });

    it("for leader election are valid for client-go", () => {
        refuses(
            (input) => (input.leaderElection = { leaseDuration: "10s" }),
            ["leaderElection.leaseDuration"],
            /10s is not longer than renewDeadline 10s; increase it/,
        );
        refuses(
            (input) => (input.leaderElection = { renewDeadline: "6s", retryPeriod: "5s" }),
            ["leaderElection.renewDeadline"],
            /6s is not longer than 1\.2 x retryPeriod 5s; increase it/,
        );
    });

    it("for etcd are valid: the election timeout is at least five heartbeats", () => {
        refuses((input) => (input.etcd = { heartbeatInterval: "300ms" }), ["etcd.electionTimeout"]);
    });

    it("for etcd stay within etcd's limits, and heartbeats leave time for an election", () => {
        refuses(
            (input) => (input.etcd = { electionTimeout: "60s" }),
            ["etcd.electionTimeout"],
            /^60s is too long; write 50s or less$/,
        );
        refuses(
            (input) => (input.etcd = { heartbeatInterval: "11s", electionTimeout: "50s" }),
            ["etcd.heartbeatInterval", "etcd.electionTimeout"],
            /^11s is too long; write 10s or less$/,
        );
        configWith((input) => (input.etcd = { heartbeatInterval: "10s", electionTimeout: "50s" }));
    });

    it("for Leases are whole seconds", () => {
        for (const leaseDuration of ["900ms", "1500ms"]) {
            refuses(
                (input) => (input.leaderElection = { leaseDuration, renewDeadline: "500ms", retryPeriod: "200ms" }),
                ["leaderElection.leaseDuration"],
                /^\d+ms is not a whole number of seconds; round it$/,
            );
        }
    });
});

describe("times of the load balancers", () => {
    const advertInterval =
        (text: string): Change =>
        (input) =>
            (input.endpoint.advertInterval = text);
    const path = "endpoint.advertInterval";
    refusals([
        [
            "an advertisement interval that keepalived cannot represent",
            advertInterval("555ms"),
            path,
            /^555ms is not a multiple of 10ms; round it$/,
        ],
        [
            "an advertisement interval below keepalived's minimum",
            advertInterval("1ms"),
            path,
            /^1ms is not a multiple of 10ms; round it$/,
        ],
        [
            "an advertisement interval so long that a takeover outlasts the steps' wait for the VIP",
            advertInterval("20s"),
            path,
            /^20s is too long; write 10s or less$/,
        ],
        [
            "a check interval that is too short for HAProxy",
            (input) => (input.endpoint.apiCheck = { interval: "1ms" }),
            "endpoint.apiCheck.interval",
            /^1ms is too short; write 10ms or more$/,
        ],
    ]);

    it("may be the shortest and the longest that HAProxy and keepalived accept", () => {
        for (const text of ["10ms", "290ms", "10s"]) configWith(advertInterval(text));
        configWith((input) => (input.endpoint.apiCheck = { interval: "10ms" }));
    });
});
