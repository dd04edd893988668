import { z } from "zod";
import type { EtcdMember, EtcdStatus, EtcdHealth, EtcdAlarm } from "../../cluster/etcd";

/** Ids exceed what a JavaScript number holds, so they are read as text. */
const ID_FIELDS = /"(ID|memberID|member_id|cluster_id|leader)":(\d+)/g;

/** Decimal text of an unsigned 64-bit id to the hexadecimal of etcdctl. */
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

/** Reads `etcdctl member list -w json`. @throws Error naming the output that does not fit */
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

/** Reads `etcdctl endpoint status -w json` of one endpoint. @throws Error naming the output that does not fit */
export function parseEndpointStatus(text: string): EtcdStatus {
    const [{ Status: status }] = read(statusListSchema, text, "endpoint status");
    return {
        id: status.header.member_id,
        leaderId: status.leader,
        learner: status.isLearner,
        revision: status.header.revision,
        raftIndex: status.raftAppliedIndex,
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

/** What etcdctl says of a member that has answered, while any member has an alarm. Alarms are told by themselves. */
const ALARMED = /^Active Alarm\(s\)/;

/** Reads `etcdctl endpoint health -w json` of one endpoint. @throws Error naming the output that does not fit */
export function parseEndpointHealth(text: string): EtcdHealth {
    return healthOf(read(z.tuple([healthSchema]), text, "endpoint health")[0]);
}

/** The same of several, which it lists in the order of their answers. */
export function parseHealthByEndpoint(text: string): Map<string, EtcdHealth> {
    return new Map(read(z.array(healthSchema), text, "endpoint health").map((one) => [one.endpoint, healthOf(one)]));
}

function healthOf({ health, error }: z.output<typeof healthSchema>): EtcdHealth {
    return ALARMED.test(error) ? { healthy: true, reason: "" } : { healthy: health, reason: error.trim() };
}

/** Reads `etcdctl alarm list -w json`. @throws Error naming the output that does not fit */
export function parseAlarms(text: string): EtcdAlarm[] {
    return read(alarmListSchema, text, "alarm list").alarms.map(({ memberID, alarm }) => ({
        memberId: memberID,
        alarm: ALARM_NAMES[alarm] ?? `alarm ${alarm}`,
    }));
}

/** Reads what etcdctl prints as JSON. @param what was asked @throws Error naming the output that does not fit */
export function read<T extends z.ZodType>(schema: T, text: string, what: string): z.output<T> {
    const quoted = text.replace(ID_FIELDS, '"$1":"$2"');
    try {
        return schema.parse(JSON.parse(quoted));
    } catch {
        throw new Error(
            `etcdctl ${what} answered ${JSON.stringify(text.slice(0, 200))}; expected its JSON output of etcd 3.5 or later`,
        );
    }
}
