import { isIP } from "node:net";
import * as ipaddr from "ipaddr.js";
import { z } from "zod";
import { checkedWith, parsedWith } from "./refinements";

/** An IPv4 address in dotted form, for example `10.89.0.21`. */
export const addressSchema = z
    .string()
    .refine((text) => ipaddr.IPv4.isValidFourPartDecimal(text), {
        error: ({ input }) => `"${String(input)}" is not an IPv4 address; write four numbers, for example 10.89.0.21`,
    })
    .meta({ pattern: "^\\d+(\\.\\d+){3}$" });

/** A network in CIDR form. */
export class Cidr {
    private constructor(
        private readonly network: ipaddr.IPv4,
        readonly prefix: number,
    ) {}

    /** @throws RangeError naming the text and the notation, also when host bits are set */
    static parse(text: string): Cidr {
        if (!ipaddr.IPv4.isValidCIDRFourPartDecimal(text)) {
            throw new RangeError(`"${text}" is not an IPv4 network; write for example 10.244.0.0/16`);
        }
        const [address, prefix] = ipaddr.IPv4.parseCIDR(text);
        const network = ipaddr.IPv4.networkAddressFromCIDR(text);
        if (network.toString() !== address.toString()) {
            throw new RangeError(`"${text}" has host bits set; write ${network.toString()}/${prefix}`);
        }
        return new Cidr(network, prefix);
    }

    contains(address: string): boolean {
        return ipaddr.IPv4.parse(address).match(this.network, this.prefix);
    }

    overlaps(other: Cidr): boolean {
        return this.contains(other.network.toString()) || other.contains(this.network.toString());
    }

    /** The network address plus `offset`. kubeadm gives the `kubernetes` Service offset 1. */
    addressAt(offset: number): string {
        const bytes = this.network.toByteArray();
        const value = bytes.reduce((sum, byte) => sum * 256 + byte, 0) + offset;
        return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join(".");
    }

    /**
     * Whether an address is the network address (`first`) or the broadcast address (`last`), which no host can have. A
     * /31 or /32 has neither (RFC 3021).
     */
    edge(address: string): "first" | "last" | undefined {
        if (this.prefix > 30) return undefined;
        if (address === this.addressAt(0)) return "first";
        return address === this.addressAt(2 ** (32 - this.prefix) - 1) ? "last" : undefined;
    }

    toString(): string {
        return `${this.network.toString()}/${this.prefix}`;
    }
}

const networkSchema = z.string().meta({ pattern: "^\\d+(\\.\\d+){3}/\\d+$" });

/** A network in a configuration file. */
export const cidrSchema = networkSchema.transform(parsedWith((text: string) => Cidr.parse(text)));

/** An IPv4 or IPv6 address or network, in the notation that nft reads the same way. */
export const sourceSchema = z.string().superRefine(checkedWith(sourceProblem));

function sourceProblem(text: string): string | undefined {
    const [, address = "", prefix] = /^([\da-fA-F:]+|[\d.]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? [];
    const family = address.includes(":") ? ipaddr.IPv6 : ipaddr.IPv4;
    if (isIP(address) === 0 || (prefix !== undefined && !family.isValidCIDR(text)))
        return `${JSON.stringify(text)} is not an IP address or network; write for example 192.0.2.7, 192.0.2.0/24 or 2001:db8::/64`;
    if (prefix === undefined) return undefined;
    const network = family.networkAddressFromCIDR(text).toString();
    if (network === family.parse(address).toString()) return undefined;
    return `"${text}" has host bits set; write ${network}/${prefix}, or ${address} for one address`;
}

/** A network setting that may be left out. */
export const cidrWithDefault = (text: string) => networkSchema.default(text).pipe(cidrSchema);
