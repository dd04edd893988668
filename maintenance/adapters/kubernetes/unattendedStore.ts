import { isDeepStrictEqual } from "node:util";
import type { V1ConfigMap } from "@kubernetes/client-node";
import { refuseNewerFormat, STORED_FORMATS, StoredFormatError } from "../../../model/storedFormat";
import { unattendedSchema, type UnattendedState, type UnattendedStore } from "../../ports/unattended";
import { ApiError, CONFLICT, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson, writeJson } from "./client/apiRead";

/** The ConfigMap with the state of unattended runs. */
export const UNATTENDED_NAME = "quorate-unattended";

const CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";
const PATH = `${CONFIG_MAPS}/${UNATTENDED_NAME}`;
const SUBJECT = `ConfigMap kube-system/${UNATTENDED_NAME}`;
/** Each schedule has its own key, so that an operator can delete that of a retired timer. */
const SCHEDULE = "schedule.";
const ATTEMPTS = 5;

/** The state of unattended runs, as a ConfigMap. */
export function openUnattendedStore(api: ApiCaller): UnattendedStore {
    const get = () => orUndefined(readJson<V1ConfigMap>(api, PATH));
    return {
        read: async () => stateOf(await get()),
        async update(change) {
            for (let attempt = 1; ; attempt++) {
                const found = await get();
                const state = change(stateOf(found));
                const object = configMapOf(state, found);
                if (isDeepStrictEqual(object.data, found?.data ?? {})) return state;
                try {
                    await writeJson(api, found ? "PUT" : "POST", { path: found ? PATH : CONFIG_MAPS, object });
                    return state;
                } catch (error) {
                    if (!(error instanceof ApiError && error.code === CONFLICT) || attempt === ATTEMPTS) throw error;
                }
            }
        },
    };
}

function stateOf(found: V1ConfigMap | undefined): UnattendedState {
    refuseNewerFormat("unattended", found?.metadata?.annotations, SUBJECT);
    try {
        const entries = Object.entries(found?.data ?? {}).map(([key, text]): [string, unknown] => [
            key,
            JSON.parse(text),
        ]);
        const schedules = entries
            .filter(([key]) => key.startsWith(SCHEDULE))
            .map(([key, value]) => [key.slice(SCHEDULE.length), value] as const);
        return unattendedSchema.parse({ ...Object.fromEntries(entries), schedules: Object.fromEntries(schedules) });
    } catch {
        const next = `check it for a pause or a fault, then run \`kubectl -n kube-system delete configmap ${UNATTENDED_NAME}\``;
        throw new StoredFormatError(SUBJECT, "data", `is damaged; ${next}`);
    }
}

/** Keeps the resourceVersion, so that the server rejects a write that would undo another. */
function configMapOf({ pause, fault, schedules }: UnattendedState, found: V1ConfigMap | undefined): V1ConfigMap {
    const { field, version } = STORED_FORMATS.unattended;
    const entries = [
        ...Object.entries({ pause, fault }).filter(([, value]) => value !== undefined),
        ...Object.entries(schedules).map(([name, value]) => [`${SCHEDULE}${name}`, value] as const),
    ];
    const annotations = { ...found?.metadata?.annotations, [field]: String(version) };
    return {
        metadata: { ...found?.metadata, namespace: "kube-system", name: UNATTENDED_NAME, annotations },
        data: Object.fromEntries(entries.map(([key, value]) => [key, JSON.stringify(value)])),
    };
}
