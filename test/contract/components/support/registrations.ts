import * as pulumi from "@pulumi/pulumi";
import { getStore } from "@pulumi/pulumi/runtime/state";

/** A custom resource as the engine receives it. Mocks get less: they see no unknown value, and no secret within a property. */
export interface Registration {
    readonly type: string;
    readonly name: string;
    readonly inputs: Record<string, unknown>;
    /** Names of the resources that each property depends on. */
    readonly dependencies: Record<string, string[]>;
}

/** A resource whose output is unknown in a preview. */
export class Source<T> extends pulumi.CustomResource {
    declare readonly value: pulumi.Output<T>;

    constructor(name: string, given: T) {
        super("test:index:Source", name, { given, value: undefined });
    }
}

const sourceState = ({ inputs }: pulumi.runtime.MockResourceArgs): object => ({ value: inputs.given });

/** Runs a program under mocks. Returns its Kubernetes objects, and the distinct errors that Pulumi would report. */
export async function registrations(program: () => unknown, { preview = false, state = sourceState } = {}) {
    await pulumi.runtime.setMocks(
        {
            call: () => ({}),
            newResource: (resource) => ({ id: resource.name, state: preview ? {} : state(resource) }),
        },
        "quorate",
        "test",
        preview,
    );
    const objects: Registration[] = [];
    const monitor = pulumi.runtime.getMonitor()!;
    const register = monitor.registerResource.bind(monitor);
    monitor.registerResource = (request, respond) => {
        const dependencies = request.getPropertydependenciesMap().toArray();
        if (request.getType().startsWith("kubernetes:"))
            objects.push({
                type: request.getType(),
                name: request.getName(),
                inputs: request.getObject().toJavaScript(),
                dependencies: Object.fromEntries(
                    dependencies.map(([key, [urns = []]]) => [key, urns.map((urn) => urn.split("::").at(-1))]),
                ),
            });
        return register(request, respond);
    };
    const errors = new Set<Error>();
    const listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection").on("unhandledRejection", (error: Error) => errors.add(error));
    const failed = new Promise((resolve) => process.once("unhandledRejection", resolve));
    // Pulumi's SDK records a stack trace for each of its promises, which source maps make expensive.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
        program();
        await Promise.race([pulumi.runtime.waitForRPCs(), failed]);
        // Node.js reports unhandled rejections before the next turn of the event loop.
        await new Promise(setImmediate);
    } finally {
        Error.stackTraceLimit = stackTraceLimit;
        // After an error, resources wait forever; a real program exits instead.
        getStore().settings.rpcDone = Promise.resolve();
        getStore().leakCandidates.clear();
        process.removeAllListeners("unhandledRejection");
        for (const listener of listeners) process.on("unhandledRejection", listener);
    }
    return { objects: objects.sort((one, other) => one.name.localeCompare(other.name)), errors: [...errors] };
}
