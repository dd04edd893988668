/** An EndpointSlice. A pod is written as `name@node`, with `:unready` or `:terminating` if it is not ready. */
export function slice(service: string, pods: readonly string[], suffix = "a") {
    const [namespace, name] = service.split("/");
    const endpoints = pods.map((text) => {
        const [pod, nodeName, state] = text.split(/[@:]/);
        const conditions = { ready: !state, serving: state !== "unready", terminating: state === "terminating" };
        return { addresses: ["10.0.0.1"], nodeName, conditions, targetRef: { kind: "Pod", name: pod, uid: pod } };
    });
    const labels = { "kubernetes.io/service-name": name };
    return {
        metadata: { namespace, name: `${name}-${suffix}`, labels },
        endpoints: pods.length > 0 ? endpoints : null,
    };
}

/** Lists and watches EndpointSlices as an API server does. Several servers can share it. */
export class SliceApi {
    readonly watches = new Set();
    lists = 0;
    private readonly objects = new Map();
    private history = [];
    private version = 1;
    private oldest = 1;

    set(service: string, ...pods: string[]): void {
        const object = slice(service, pods);
        this.objects.set(service, object);
        this.emit("MODIFIED", object);
    }

    delete(service: string): void {
        this.emit("DELETED", this.objects.get(service));
        this.objects.delete(service);
    }

    /** Forgets the history, as a server that has restarted. */
    compact(): void {
        [this.history, this.oldest] = [[], ++this.version];
    }

    serve({ searchParams: query }: URL, response): void {
        if (this.version === 1) return void response.writeHead(403).end('{"message":"forbidden"}');
        const metadata = { resourceVersion: `${this.version}` };
        if (!query.has("watch")) {
            this.lists += 1;
            return void response.end(JSON.stringify({ metadata, items: [...this.objects.values()] }));
        }
        const from = Number(query.get("resourceVersion"));
        if (from < this.oldest)
            return void response.end(`${JSON.stringify({ type: "ERROR", object: { metadata: {}, code: 410 } })}\n`);
        response.flushHeaders();
        for (const { version, line } of this.history) if (version > from) response.write(line);
        this.watches.add(response);
        const timer = setTimeout(
            () => (this.watches.delete(response), response.end()),
            1000 * query.get("timeoutSeconds"),
        );
        response.on("close", () => (clearTimeout(timer), this.watches.delete(response)));
    }

    private emit(type: string, object): void {
        const version = ++this.version;
        const metadata = { ...object.metadata, resourceVersion: `${version}` };
        const line = `${JSON.stringify({ type, object: { ...object, metadata } })}\n`;
        this.history.push({ version, line });
        this.watches.forEach((response) => response.write(line));
    }
}
