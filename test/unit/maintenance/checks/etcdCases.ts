import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { sampleMember, sampleStatus } from "../../../fakes/sampleFacts";
import { disk, etcd, members, status, type Case } from "./changes";

const disks = (leader, follower) => (facts) => disk("cp1", leader)(disk("cp2", follower)(disk("cp3", follower)(facts)));

/** One failing case for each finding. */
export const etcdCases: readonly Case[] = [
    {
        check: "etcd-members",
        when: "a declared member is missing",
        change: members(sampleMember("cp1"), sampleMember("cp2")),
        severity: "problem",
        expected: /^cp3: etcd has no member cp3 at https:\/\/10\.89\.0\.23:2380; expected.*quorate etcd replace cp3/,
    },
    {
        check: "etcd-members",
        when: "there is an undeclared member",
        change: members(...["cp1", "cp2", "cp3", "cp9"].map((name) => sampleMember(name))),
        severity: "problem",
        expected: /^etcd: member ff is on no host of the inventory; .*quorate etcd remove ff/,
    },
    {
        check: "etcd-members",
        when: "a member was added and never started",
        change: members(sampleMember("cp1"), sampleMember("cp2"), sampleMember("cp3", { name: "", started: false })),
        severity: "problem",
        expected: /^cp3: its etcd member was added but has never started/,
    },
    {
        check: "etcd-members",
        when: "a member is still a learner",
        change: members(sampleMember("cp1"), sampleMember("cp2"), sampleMember("cp3", { learner: true })),
        severity: "problem",
        expected: /^cp3: its etcd member is a learner; expected a voter/,
    },
    {
        check: "etcd-members",
        when: "no member returns the member list",
        change: etcd(() => ({ members: { cp1: queryFailed("cp1: exit status 1") } })),
        severity: "problem",
        expected: /no member returns the member list \(cp1: exit status 1\); expected 3 members/,
    },
    {
        check: "etcd-health",
        when: "the members name different leaders",
        change: status("cp3", { leaderId: "b2" }),
        severity: "problem",
        expected: /the members report no leader, or several; expected the same leader/,
    },
    {
        check: "etcd-health",
        when: "a member has no leader",
        change: etcd(() => ({ status: { cp1: querySucceeded(sampleStatus("cp1", { leaderId: undefined })) } })),
        severity: "problem",
        expected: /the members report no leader, or several/,
    },
    {
        check: "etcd-disks",
        when: "the disk of a member is nearly full",
        change: disk("cp2", { freeBytes: 300 * 2 ** 20 }),
        severity: "problem",
        expected: /^cp2: 300 MiB are free on the disk of its etcd data; expected 1024 MiB or more; /,
    },
    {
        check: "etcd-disks",
        when: "a disk is filling",
        change: disk("cp2", { freeBytes: 3 * 2 ** 30 }),
        severity: "warning",
        expected: /^cp2: 7 % are free on the disk of its etcd data; expected 15 % or more; /,
    },
    {
        check: "etcd-disks",
        when: "a disk is intermittently slow",
        change: disk("cp2", { usualSeconds: 0.0153 }),
        severity: "warning",
        expected: /^cp2: the 99th percentile of its etcd member's write latency is 15 ms; expected 10 ms at most; /,
    },
    {
        check: "etcd-disks",
        when: "the leader waits for its disk",
        change: disk("cp1", { nowSeconds: 0.512 }),
        severity: "problem",
        expected: /^cp1: it leads etcd, .* 512 ms .*; run `quorate etcd move-leader cp2`, then /,
    },
    {
        check: "etcd-disks",
        when: "only the leader's disk is intermittently slow",
        change: disk("cp1", { usualSeconds: 0.03 }),
        severity: "warning",
        expected: /^cp1: .* at most; run `quorate etcd move-leader cp2`/,
    },
    {
        check: "etcd-disks",
        when: "the followers' disks are usually almost as slow as the leader's",
        change: disks({ usualSeconds: 0.012 }, { usualSeconds: 0.009 }),
        severity: "warning",
        expected: /^cp1: .* at most; check what else writes to its disk/,
    },
    {
        check: "etcd-disks",
        when: "the followers wait almost as long for their disks as the leader",
        change: disks({ nowSeconds: 0.11 }, { nowSeconds: 0.09 }),
        severity: "warning",
        expected: /^cp1: .* at most; check what else writes to its disk/,
    },
    {
        check: "etcd-database",
        when: "a member is far behind",
        change: status("cp3", { revision: 30_000 }),
        severity: "problem",
        expected: /^cp3: its etcd member is 11000 revisions behind; expected at most 5000/,
    },
    {
        check: "etcd-database",
        when: "the database fills its quota",
        change: status("cp2", { databaseBytes: 7 * 1024 ** 3 }),
        severity: "warning",
        expected: /^cp2: its etcd database fills 88 % of the quota/,
    },
    {
        check: "etcd-alarms",
        when: "a member has raised an alarm",
        change: etcd(() => ({ alarms: { cp1: querySucceeded([{ memberId: "b2", alarm: "NOSPACE" }]) } })),
        severity: "problem",
        expected: /^cp2: etcd alarm NOSPACE; expected no alarm; run `quorate etcd repair`/,
    },
];
