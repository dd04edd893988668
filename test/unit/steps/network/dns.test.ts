import assert from "node:assert/strict";
import { clusterWarnings } from "../../../../model/clusterWarnings";
import { renderVerify } from "../../../../steps/cluster/verifyScript";
import { corednsObjects } from "../../../../steps/network/coredns";
import { corefile, loadedHash } from "../../../../steps/network/corefile";
import { configWith } from "../../model/sampleConfig";

const withDns = (dns) => configWith((input) => (input.dns = dns));
const zone = (name, ...nameservers) => ({ zone: name, nameservers });
const specOf = (dns, kind) => corednsObjects(withDns(dns)).find((object) => object.kind === kind).spec;

/** As quorate 0.1.0 wrote it. */
const DEFAULT = `.:53 {
    errors
    health {
        lameduck 5s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
        pods insecure
        fallthrough in-addr.arpa ip6.arpa
        ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
        max_concurrent 1000
    }
    cache 30
    loop
    reload
    loadbalance
}
`;

describe("the dns keys", () => {
    it("change no object while they are empty", () => {
        assert.equal(corefile(configWith()), DEFAULT);
        assert.deepEqual(corednsObjects(withDns({ forwardZones: [], hosts: [] })), corednsObjects(configWith()));
    });

    it("forward a subdomain before its parent, and both before the default", () => {
        const forwardZones = [zone("corp.example", "10.0.0.2", "10.0.0.3:5353"), zone("eu.corp.example", "10.1.0.2")];
        assert.deepEqual(corefile(withDns({ forwardZones })).match(/(?<=forward ).*(?= \{)/g), [
            "eu.corp.example 10.1.0.2",
            "corp.example 10.0.0.2 10.0.0.3:5353",
            ". /etc/resolv.conf",
        ]);
    });

    it("respond for static hosts, and forward other names", () => {
        const text = corefile(withDns({ hosts: [{ ip: "10.0.0.9", hostnames: ["nas.corp.example", "nas"] }] }));
        assert.match(text, /hosts \/dev\/null \{\n +10\.0\.0\.9 nas\.corp\.example nas\n +fallthrough\n +\}/);
    });

    for (const replicas of [1, 5])
        it(`scale to ${replicas} without restarting a pod or blocking a drain, and pulumi up waits for it`, () => {
            assert.deepEqual(specOf({ replicas }, "Deployment"), { ...specOf({}, "Deployment"), replicas });
            assert.equal(specOf({ replicas }, "PodDisruptionBudget").maxUnavailable, 1);
            assert.notDeepEqual(renderVerify(withDns({ replicas })), renderVerify(configWith()));
            const warned = clusterWarnings(withDns({ replicas })).map(({ path }) => path);
            assert.deepEqual(warned, replicas === 1 ? ["dns.replicas"] : []);
        });

    for (const [key, dns] of [
        ["replicas", { replicas: 0 }],
        ["forwardZones[0].zone", { forwardZones: [zone("corp {\nlog", "10.0.0.2")] }],
        ["forwardZones[0].zone", { forwardZones: [zone(".", "10.0.0.2")] }],
        ["forwardZones[0].zone", { forwardZones: [zone("10.0.0.2", "10.0.0.2")] }],
        ["forwardZones[0].zone", { forwardZones: [zone("cluster.local", "10.0.0.2")] }],
        ["forwardZones[0].zone", { forwardZones: [zone("svc.cluster.local", "10.0.0.2")] }],
        ["forwardZones[1].zone", { forwardZones: [zone("corp", "10.0.0.2"), zone("corp", "10.0.0.3")] }],
        ["forwardZones[0].nameservers", { forwardZones: [zone("corp")] }],
        ...["ns.corp", "10.0.0.2:0", "10.0.0.2:65536", "127.0.0.53", "10.96.0.10", "10.96.0.10:53"].map((server) => [
            "forwardZones[0].nameservers[0]",
            { forwardZones: [zone("corp", server)] },
        ]),
        ["hosts[0].ip", { hosts: [{ ip: "nas", hostnames: ["nas"] }] }],
        ["hosts[0].hostnames[0]", { hosts: [{ ip: "10.0.0.9", hostnames: ["{$HOME}"] }] }],
        ["hosts[0].hostnames[0]", { hosts: [{ ip: "10.0.0.9", hostnames: ["a.default.svc.cluster.local"] }] }],
    ])
        it(`refuse ${JSON.stringify(dns)}`, () =>
            assert.throws(
                () => withDns(dns),
                ({ message }) => message.includes(`dns.${key}:`),
            ));

    it("accept a zone that only ends like the cluster's domain, or contains it", () => {
        withDns({ forwardZones: [zone("mycluster.local", "10.0.0.2"), zone("local", "10.96.0.11")] });
    });
});

describe("the hash of a Corefile", () => {
    it("is the one that CoreDNS 1.13 and 1.14 log", () => {
        assert.equal(
            loadedHash(DEFAULT),
            "591cf328cccc12bc490481273e738df59329c62c0b729d94e8b61db9961c2fa5f046dd37f1cf888b953814040d180f52594972691cd6ff41be96639138a43908",
        );
    });
});
