import dns, { type LookupAddress } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { ConfigError } from "../../model/configError";

/**
 * Resolves a name once, and always returns those addresses. A resolver that fails, is slow or changes its result (a
 * laptop changing networks) must neither fail a request nor send it elsewhere.
 * @returns undefined for an IP address
 * @throws ConfigError if the name cannot be resolved
 */
export async function fixedLookup(host: string): Promise<LookupFunction | undefined> {
    if (isIP(host) !== 0) return undefined;
    const addresses = await addressesOf(host);
    const [first] = addresses;
    return (_name, { all }, done) => {
        if (all === true) process.nextTick(done, null, addresses);
        else process.nextTick(done, null, first?.address, first?.family);
    };
}

function addressesOf(host: string): Promise<LookupAddress[]> {
    return new Promise((resolve, reject) => {
        dns.lookup(host, { all: true }, (error, addresses) => {
            if (error === null) return resolve(addresses);
            const message = `cannot be resolved on this machine (${error.code}); fix DNS resolution, or use an IP address`;
            reject(new ConfigError("names to probe", [{ path: host, message }]));
        });
    });
}
