/** The parts of a state that are counted separately, with their keys in a resource, its inputs and its outputs. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
    stdin: ["stdin"],
    commands: ["create", "update", "delete"],
    connection: ["connection"],
    "source positions": ["stackTrace", "sourcePosition"],
    dependencies: ["dependencies", "propertyDependencies"],
};

type Properties = Readonly<Record<string, unknown>>;

interface Checkpoint {
    readonly checkpoint: {
        readonly latest: {
            readonly resources: readonly (Properties & { inputs?: Properties; outputs?: Properties })[];
        };
    };
}

/** The size of a stack's state. */
export interface StateSize {
    readonly bytes: number;
    readonly resources: number;
    /** Bytes by field, which add up to `bytes`. Keys count as "the rest". */
    readonly fields: Readonly<Record<string, number>>;
}

/** Measures the text of a file backend's checkpoint. */
export function stateSize(text: string): StateSize {
    const { resources } = (JSON.parse(text) as Checkpoint).checkpoint.latest;
    const holders = resources.flatMap((resource): Properties[] => [
        resource,
        resource.inputs ?? {},
        resource.outputs ?? {},
    ]);
    const bytes = Buffer.byteLength(text);
    const fields: Record<string, number> = {};
    let rest = bytes;
    for (const [field, keys] of Object.entries(FIELDS)) {
        const values = holders.flatMap((holder) => keys.filter((key) => key in holder).map((key) => holder[key]));
        const size = values.reduce<number>((total, value) => total + Buffer.byteLength(JSON.stringify(value)), 0);
        fields[field] = size;
        rest -= size;
    }
    return { bytes, resources: resources.length, fields: { ...fields, "the rest": rest } };
}
