import assert from "node:assert/strict";
import { querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { CLIENT_CERTIFICATE, KUBECONFIG } from "../../../../maintenance/ports/certificates";
import type { ClusterFacts, KubernetesFacts } from "../../../../maintenance/checks/facts/clusterFacts";
import { NOW, sampleDisk, sampleMember, sampleServer, sampleStatus } from "../../../fakes/sampleFacts";

/** A test's change to the facts of a healthy cluster. */
export type Change = (facts: ClusterFacts) => Partial<ClusterFacts>;

/** A change, and the one finding that it must cause. */
export interface Case {
    readonly check: string;
    readonly when: string;
    readonly change: Change;
    readonly severity: "problem" | "warning";
    /** Must match the text of exactly one finding of that check. */
    readonly expected: RegExp;
}

export const days = (count: number) => new Date(NOW.getTime() + count * 24 * 3600 * 1000);
export const readiness = {
    status: 200,
    answer: "ok",
    milliseconds: 9,
    certificateProblem: undefined,
    certificateNotAfter: days(300),
};

export const etcd =
    (change: (facts: ClusterFacts["etcd"]) => Partial<ClusterFacts["etcd"]>): Change =>
    (facts) => ({
        etcd: { ...facts.etcd, ...change(facts.etcd) },
    });
export const members = (...list: ReturnType<typeof sampleMember>[]): Change =>
    etcd(() => ({ members: { cp1: querySucceeded(list) } }));
export const status = (host: string, change: Parameters<typeof sampleStatus>[1]): Change =>
    etcd((facts) => ({ status: { ...facts.status, [host]: querySucceeded(sampleStatus(host, change)) } }));
export const disk =
    (host: string, change: Parameters<typeof sampleDisk>[0]): Change =>
    ({ etcdDisks }) => ({ etcdDisks: { ...etcdDisks, [host]: querySucceeded(sampleDisk(change)) } });
export const api =
    (change: (facts: ClusterFacts["apiServers"]) => Partial<ClusterFacts["apiServers"]>): Change =>
    (facts) => ({
        apiServers: { ...facts.apiServers, ...change(facts.apiServers) },
    });
export const kubernetes =
    (change: (facts: KubernetesFacts) => Partial<KubernetesFacts>): Change =>
    (facts) => {
        assert.ok(facts.kubernetes.answered);
        return { kubernetes: querySucceeded({ ...facts.kubernetes.value, ...change(facts.kubernetes.value) }) };
    };
export const server =
    (host: string, changed: ReturnType<typeof sampleServer>): Change =>
    (facts) => {
        const before = facts.balancers[host];
        assert.ok(before?.answered);
        const others = before.value.filter(({ backend, name }) => backend !== changed.backend || name !== changed.name);
        return { balancers: { ...facts.balancers, [host]: querySucceeded([...others, changed]) } };
    };
/** The operator's client certificate expires in this many days. */
export const kubeconfig =
    (daysLeft: number): Change =>
    ({ certificates }) => ({
        certificates: {
            ...certificates,
            [KUBECONFIG]: querySucceeded([{ path: CLIENT_CERTIFICATE, notAfter: days(daysLeft), serial: "01" }]),
        },
    });
export const noServer =
    (host: string, backend: string, name: string): Change =>
    (facts) => {
        const before = facts.balancers[host];
        assert.ok(before?.answered);
        return {
            balancers: {
                ...facts.balancers,
                [host]: querySucceeded(before.value.filter((one) => one.backend !== backend || one.name !== name)),
            },
        };
    };
