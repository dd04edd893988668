/**
 * What happens when a key is changed on a cluster that runs. `yes`: `pulumi up` applies it. `upgrade`: `pulumi up` stages it, and `quorate upgrade` activates it. `once`: it is chosen before the
 * first `pulumi up`; a change is not supported. `refused`: `pulumi up` says so and changes nothing.
 */
export type Later = "yes" | "upgrade" | "once" | "refused";

declare module "zod" {
    /** What `.meta()` says of a key; editors and the reference in `docs/reference/` show it. */
    interface GlobalMeta {
        /** What a number counts. */
        unit?: string;
        later?: Later;
    }
}
