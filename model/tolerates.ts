type Fields<Key extends string> = Readonly<Partial<Record<Key, string | undefined>>>;

/** Whether a toleration matches a taint. An empty key or effect matches all. */
export function tolerates(
    { key = "", operator = "Equal", value = "", effect = "" }: Fields<"key" | "operator" | "value" | "effect">,
    taint: Fields<"key" | "value" | "effect">,
): boolean {
    return (
        ["", taint.key].includes(key) &&
        ["", taint.effect].includes(effect) &&
        (operator === "Exists" || (operator === "Equal" && value === (taint.value ?? "")))
    );
}
