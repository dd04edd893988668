import type { ServerResponse } from "node:http";
import type { StoredObject } from "./fakeApiServer";

/** A collection as the API server lists it. */
export interface ObjectList {
    readonly apiVersion: string;
    readonly kind: string;
    readonly metadata: { readonly resourceVersion: string };
    readonly items: readonly StoredObject[];
}

/** Streams a collection's objects and then its changes until the client disconnects. Polls, because tests edit objects in place. */
export function serveWatch(response: ServerResponse, list: () => ObjectList): void {
    const send = (type: string, object: string) => response.write(`{"type":"${type}","object":${object}}\n`);
    let sent = new Map<unknown, string>();
    const sendChanges = () => {
        const current = new Map(list().items.map((object) => [object.metadata["uid"], JSON.stringify(object)]));
        for (const [uid, object] of sent) if (!current.has(uid)) send("DELETED", object);
        for (const [uid, object] of current) {
            if (object !== sent.get(uid)) send(sent.has(uid) ? "MODIFIED" : "ADDED", object);
        }
        sent = current;
    };
    const { apiVersion, kind, metadata } = list();
    response.writeHead(200, { "Content-Type": "application/json" });
    sendChanges();
    const annotations = { "k8s.io/initial-events-end": "true" };
    const bookmark = { apiVersion, kind: kind.replace(/List$/, ""), metadata: { ...metadata, annotations } };
    send("BOOKMARK", JSON.stringify(bookmark));
    const timer = setInterval(sendChanges, 100);
    response.once("close", () => clearInterval(timer));
}
