import { z } from "zod";

/** Kubernetes' suffixes (k8s.io/apimachinery/pkg/api/resource, Quantity). */
const FACTORS: Readonly<Record<string, number>> = {
    n: 1e-9,
    u: 1e-6,
    m: 1e-3,
    "": 1,
    k: 1e3,
    M: 1e6,
    G: 1e9,
    T: 1e12,
    P: 1e15,
    E: 1e18,
    Ki: 2 ** 10,
    Mi: 2 ** 20,
    Gi: 2 ** 30,
    Ti: 2 ** 40,
    Pi: 2 ** 50,
    Ei: 2 ** 60,
};

/** A number, and an exponent or a suffix: never both. */
const QUANTITY = /^([+-]?(?:\d+(?:\.\d*)?|\.\d+))(?:([eE][+-]?\d+)|([numkMGTPE]|[KMGTPE]i))?$/;

/**
 * The value of a Kubernetes quantity such as `100m`, `1.5` or `16Mi`, in its base unit; undefined if the text is not a
 * quantity.
 */
export function amountOf(quantity: string): number | undefined {
    const [, number, exponent = "", suffix = ""] = QUANTITY.exec(quantity) ?? [];
    const factor = FACTORS[suffix];
    return number === undefined || factor === undefined ? undefined : Number(number + exponent) * factor;
}

/** Like {@link amountOf}, for text that must be a quantity. @throws RangeError naming the text */
export function parseQuantity(text: string): number {
    const amount = amountOf(text);
    if (amount !== undefined) return amount;
    throw new RangeError(`"${text}" is not a Kubernetes quantity; expected a number such as 100m, 1.5 or 16Mi`);
}

interface Kind {
    /** Completes the message "... is not a quantity of". */
    readonly what: string;
    isRight(amount: number): boolean;
}

/** Kubernetes counts CPU in thousandths. The upper limit catches a memory value, such as `64Mi`. */
const CPU: Kind = {
    what: "cpu; write for example 100m or 0.5",
    isRight: (amount) => amount >= 0.001 && amount < 100_000,
};

/** Less than 1Mi is a typo, such as `256m`, which is a quarter of a byte. */
const MEMORY: Kind = { what: "memory; write for example 64Mi or 1Gi", isRight: (amount) => amount >= 2 ** 20 };

/** An amount of CPU. */
export const cpuSchema = amountSchema(CPU);
/** An amount of memory, or of storage. */
export const memorySchema = amountSchema(MEMORY);
/** Reserved amounts of CPU and memory, which may also be zero. */
export const reservedCpuSchema = amountSchema(CPU, { orNothing: true });
export const reservedMemorySchema = amountSchema(MEMORY, { orNothing: true });

function amountSchema({ what, isRight }: Kind, { orNothing = false } = {}) {
    const isAmount = (amount = Number.NaN) => isRight(amount) || (orNothing && amount === 0);
    return z.string().refine((text) => isAmount(amountOf(text)), {
        error: ({ input }) => `"${String(input)}" is not a quantity of ${what}`,
    });
}
