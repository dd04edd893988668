import { z } from "zod";
import type { NodeState } from "../../ports/laneSources";
import type { ApiCaller } from "./client/apiCaller";
import { readBody } from "./client/apiRequests";

/** The rows of `kubectl get nodes`: a few hundred bytes for each node, instead of about 10 kB for the object. */
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
const STATUS = "Status";
const CORDONED = "SchedulingDisabled";

const tableSchema = z.object({
    columnDefinitions: z.array(z.object({ name: z.string() })),
    rows: z.array(z.object({ cells: z.array(z.unknown()) })).default([]),
});

/**
 * The state of all nodes in one cheap request: a table without its objects, from the server's cache
 * (`resourceVersion=0`; https://kubernetes.io/docs/reference/using-api/api-concepts/).
 */
export async function nodeStates(api: ApiCaller): Promise<readonly NodeState[]> {
    const query = { includeObject: "None", resourceVersion: "0" };
    return parseNodeTable((await readBody(api, { path: "/api/v1/nodes", query, accept: TABLE })).toString());
}

/** Parses names and states from the table of nodes. @throws Error if a column is missing */
export function parseNodeTable(text: string): NodeState[] {
    const { columnDefinitions, rows } = tableSchema.parse(JSON.parse(text));
    const [name, status] = ["Name", STATUS].map((column) => columnDefinitions.findIndex((one) => one.name === column));
    if (name === undefined || status === undefined || name < 0 || status < 0) {
        const found = columnDefinitions.map((column) => column.name).join(", ");
        throw new Error(`the API server's table of nodes has the columns ${found}; expected Name and ${STATUS}`);
    }
    return rows.map(({ cells }) => {
        const [condition = "", ...rest] = String(cells[status]).split(",");
        return { name: String(cells[name]), condition, cordoned: rest.includes(CORDONED) };
    });
}
