import { z } from "zod";
import { parseJson } from "../../../model/attempt";
import type { EtcdMember, EtcdStatus, EtcdHealth, EtcdAlarm } from "../../ports/etcd";

/** IDs exceed JavaScript's safe integers, so they are read as strings. */
const ID_FIELDS = /"(ID|memberID|member_id|cluster_id|leader)":(\d+)/g;

/** Converts an unsigned 64-bit ID from decimal to the hexadecimal that etcdctl expects. */
const idSchema = z.string().transform((text) => BigInt(text).toString(16));

const memberListSchema = z.object({
    members: z
        .array(
            z.object({
                ID: idSchema,
                name: z.string().default(""),
                peerURLs: z.array(z.string()).default([]),
                clientURLs: z.array(z.string()).default([]),
                isLearner: z.boolean().default(false),
            }),
        )
        .default([]),
});

const statusSchema = z.object({
    header: z.object({ member_id: idSchema, revision: z.number().default(0) }),
    version: z.string(),
    leader: idSchema.optional(),
    raftAppliedIndex: z.number().default(0),
    raftTerm: z.number().default(0),
    dbSize: z.number().default(0),
    dbSizeInUse: z.number().default(0),
    dbSizeQuota: z.number().default(0),
    isLearner: z.boolean().default(false),
    errors: z.array(z.string()).default([]),
});

const statusListSchema = z.tuple([z.object({ Status: statusSchema })]);
const healthSchema = z.object({ endpoint: z.string(), health: z.boolean(), error: z.string().default("") });
const ALARM_NAMES: Readonly<Record<number, string>> = { 1: "NOSPACE", 2: "CORRUPT" };
const alarmListSchema = z.object({
    alarms: z.array(z.object({ memberID: idSchema.default("0"), alarm: z.number().default(0) })).default([]),
});

/** Parses `etcdctl member list -w json`. @throws Error quoting unexpected output */
export function parseMemberList(text: string): EtcdMember[] {
    return read(memberListSchema, text, "member list").members.map((member) => ({
        id: member.ID,
        name: member.name,
        peerUrls: member.peerURLs,
        clientUrls: member.clientURLs,
        learner: member.isLearner,
        started: member.name !== "",
    }));
}

/** Parses `etcdctl endpoint status -w json` for one endpoint. @throws Error quoting unexpected output */
export function parseEndpointStatus(text: string): EtcdStatus {
    const [{ Status: status }] = read(statusListSchema, text, "endpoint status");
    return {
        id: status.header.member_id,
        leaderId: status.leader,
        learner: status.isLearner,
        revision: status.header.revision,
        raftIndex: status.raftAppliedIndex,
        raftTerm: status.raftTerm,
        version: status.version,
        databaseBytes: status.dbSize,
        databaseBytesInUse: status.dbSizeInUse,
        databaseQuotaBytes: status.dbSizeQuota,
        errors: status.errors,
    };
}

/** Whether the member itself has the alarm CORRUPT. Its status lists the alarms of all members, by decimal ID. */
export function hasCorruptAlarm({ id, errors }: Pick<EtcdStatus, "id" | "errors">): boolean {
    const alarm = new RegExp(`^memberID:${BigInt(`0x${id}`)} +alarm:CORRUPT`);
    return errors.some((error) => alarm.test(error));
}

/**
 * etcdctl reports this error for a responsive member whenever any member has an alarm. quorate reports alarms
 * separately.
 */
const ALARMED = /^Active Alarm\(s\)/;

/** Parses `etcdctl endpoint health -w json` for one endpoint. @throws Error quoting unexpected output */
export function parseEndpointHealth(text: string): EtcdHealth {
    return healthOf(read(z.tuple([healthSchema]), text, "endpoint health")[0]);
}

/** Parses the health of several endpoints, by URL, because etcdctl lists them in the order of their responses. */
export function parseHealthByEndpoint(text: string): Map<string, EtcdHealth> {
    return new Map(read(z.array(healthSchema), text, "endpoint health").map((one) => [one.endpoint, healthOf(one)]));
}

function healthOf({ health, error }: z.output<typeof healthSchema>): EtcdHealth {
    return ALARMED.test(error) ? { healthy: true, reason: "" } : { healthy: health, reason: error.trim() };
}

/** Parses `etcdctl alarm list -w json`. @throws Error quoting unexpected output */
export function parseAlarms(text: string): EtcdAlarm[] {
    return read(alarmListSchema, text, "alarm list").alarms.map(({ memberID, alarm }) => ({
        memberId: memberID,
        alarm: ALARM_NAMES[alarm] ?? `alarm ${alarm}`,
    }));
}

/**
 * Parses and validates etcdctl's JSON.
 * @param what the subcommand, for the error
 * @throws Error quoting unexpected output
 */
export function read<T>(schema: z.ZodType<T>, text: string, what: string): T {
    const parsed = parseJson(schema, text.replace(ID_FIELDS, '"$1":"$2"'));
    if (parsed !== undefined) return parsed;
    throw new Error(
        `etcdctl ${what} answered ${JSON.stringify(text.slice(0, 200))}; expected its JSON output of etcd 3.5 or later`,
    );
}
