import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Rule, problemIf } from "../../model/rules";
import { wholeNumber } from "./fields";

/** A container's security context. The defaults meet the "restricted" Pod Security Standard. */
export const securitySchema = z
    .strictObject({
        /** Allows the container to run as root. */
        root: z.boolean().default(false),
        /** User ID. Defaults to the image's user, which must then be numeric and not 0. */
        user: wholeNumber(0).optional(),
        /** ID of the group that owns the volumes; defaults to the user ID. */
        group: wholeNumber(0).optional(),
        /** Mounts the root filesystem of every container read-only, so that only volumes are writable. */
        readOnlyRoot: z.boolean().default(false),
        /** Linux capabilities to add after all are dropped, for example NET_BIND_SERVICE. */
        capabilities: z.array(z.string().regex(/^[A-Z_]+$/, { error: "write it as NET_BIND_SERVICE" })).default([]),
    })
    .prefault({});
export type Security = z.output<typeof securitySchema>;

/** `root` and `user` must not contradict each other. */
export const rootMatchesUser: Rule<{ readonly security: Security }> = ({ security: { root, user } }) => [
    ...problemIf(
        !root && user === 0,
        "security.user",
        "0 is root; choose another user, or set root: true to allow root",
    ),
    ...problemIf(
        root && user !== undefined && user !== 0,
        "security.root",
        `true conflicts with user ${user}; remove one of them`,
    ),
];

/** The pod's security context. */
export function podSecurity({ root, user, group }: Security) {
    const volumes = group ?? user;
    return {
        runAsNonRoot: !root,
        seccompProfile: { type: "RuntimeDefault" },
        ...(user !== undefined && { runAsUser: user }),
        ...(volumes !== undefined && { fsGroup: volumes, fsGroupChangePolicy: "OnRootMismatch" }),
    } satisfies types.input.core.v1.PodSecurityContext;
}

/** A container's security context. */
export function containerSecurity({ readOnlyRoot, capabilities }: Security) {
    return {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: readOnlyRoot,
        capabilities: { drop: ["ALL"], ...(capabilities.length > 0 && { add: capabilities }) },
    } satisfies types.input.core.v1.SecurityContext;
}
