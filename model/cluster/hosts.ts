import { isIPv4 } from "node:net";
import { z } from "zod";
import { addressSchema } from "../address";
import { isDomain, machineSchema, nameSchema, portSchema, userSchema } from "../fields";
import { hostKeySchema } from "../hostKey";
import { hostPowerSchema } from "./power";

/** The roles that a host can have. */
export const ROLES = ["load-balancer", "etcd", "control-plane", "worker"] as const;
const roleSchema = z.enum(ROLES, {
    error: ({ input }) =>
        `${(input ?? "") === "" ? "is missing" : `unknown role ${JSON.stringify(input)}`}; write load-balancer, etcd, control-plane or worker`,
});

/** A name that ends in a number is a mistyped address. */
const sshAddressSchema = z.string().refine((text) => isIPv4(text) || (isDomain(text) && !/(^|\.)\d+$/.test(text)), {
    error: ({ input }) =>
        `${JSON.stringify(input)} is neither an IPv4 address nor a DNS name in lower case; write it without a user ` +
        "or port, for example 192.0.2.31",
});

export const hostSchema = z.strictObject({
    name: nameSchema.meta({ description: "Name of the host, and of its node.", later: "once" }),
    address: addressSchema.meta({
        description:
            "IPv4 address inside `network.hosts` or `network.additionalHosts`, other than the network's first or last address. Another address means another machine, which replaces the previous one.",
        later: "yes",
    }),
    role: roleSchema.meta({ description: "`load-balancer`, `etcd`, `control-plane` or `worker`.", later: "refused" }),
    hostKey: hostKeySchema.meta({
        description: "The host's SSH public key: `ssh-ed25519 AAAA...`, or the output of `ssh-keyscan HOST`.",
        later: "yes",
    }),
    instanceId: z
        .string()
        .max(253)
        // These characters need no escaping in JSON, and form a single word in a shell script.
        .regex(/^[\w.:/@=+,-]+$/, "may have only letters, digits and the characters _ . : / @ = + , -")
        .optional()
        .meta({
            description:
                "An ID that changes when the machine is replaced, such as a VM's UUID. Needed only if the new " +
                "machine has the same address and host key. Adding or removing the key is not a replacement.",
            later: "yes",
        }),
    sshAddress: sshAddressSchema.optional().meta({
        description:
            "IPv4 address or DNS name for SSH, in any network; `address` if omitted. Changing it is not a replacement.",
        later: "yes",
    }),
    sshUser: userSchema.optional().meta({ description: "Overrides `ssh.user` for this host.", later: "yes" }),
    sshPort: portSchema.optional().meta({ description: "Overrides `ssh.port` for this host.", later: "yes" }),
    zone: nameSchema.optional().meta({
        description:
            "Failure zone (rack, room, power feed); becomes `topology.kubernetes.io/zone`. Runs go zone by zone.",
        later: "yes",
    }),
    pool: nameSchema.optional().meta({
        description: "Worker pool; `default` if omitted.",
        later: "yes",
    }),
    power: hostPowerSchema.optional().meta({
        description: "How `quorate fence`, `repair` and `start` turn this host off and on.",
        later: "yes",
    }),
    outOfService: z.boolean().optional().meta({
        description: "Workers only. `pulumi up` and `quorate` skip the host, which stays in the cluster.",
        later: "yes",
    }),
});

const bastionSchema = z.strictObject({
    host: machineSchema.meta({ description: "Name or address of the bastion.", later: "yes" }),
    port: portSchema.default(22).meta({ description: "SSH port of the bastion.", later: "yes" }),
    user: userSchema.default("root").meta({ description: "SSH user on the bastion.", later: "yes" }),
    hostKey: hostKeySchema.meta({
        description: "The bastion's SSH public key, pinned like `hosts[].hostKey`.",
        later: "yes",
    }),
});

export const sshSchema = z.strictObject({
    user: userSchema.default("root").meta({
        description: "SSH user. A user other than root needs passwordless `sudo`.",
        later: "yes",
    }),
    port: portSchema.default(22).meta({ description: "SSH port.", later: "yes" }),
    proxy: bastionSchema.optional().meta({
        description: "A bastion through which every host is reached.",
        later: "yes",
    }),
});
