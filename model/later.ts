/**
 * What happens when a key is changed on a running cluster:
 * - `yes`: `pulumi up` applies it.
 * - `upgrade`: `pulumi up` stages it, and `quorate upgrade` activates it.
 * - `once`: it is chosen before the first `pulumi up`; a change is not supported.
 * - `refused`: `pulumi up` reports an error and changes nothing.
 */
export type Later = "yes" | "upgrade" | "once" | "refused";

declare module "zod" {
    /** The metadata of a key, set with `.meta()`. Editors and the reference in `docs/reference/` show it. */
    interface GlobalMeta {
        /** The unit of a numeric key. */
        unit?: string;
        later?: Later;
    }
}
