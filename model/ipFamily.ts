/** An address family, as Kubernetes spells it. */
export type IpFamily = "IPv4" | "IPv6";

/** The family of an IP address or a CIDR. */
export function familyOf(address: string): IpFamily {
    return address.includes(":") ? "IPv6" : "IPv4";
}

/** A URL's host name or address; an IPv6 address without its brackets. @throws TypeError if it is no URL */
export function hostOfUrl(url: string): string {
    return new URL(url).hostname.replace(/[[\]]/g, "");
}

/** An address as it is written before `:PORT`. */
export function bracketed(address: string): string {
    return familyOf(address) === "IPv6" ? `[${address}]` : address;
}
