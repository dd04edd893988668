/** The values of an option that may be repeated. */
export type Repeatable = string | readonly string[] | undefined;

/** An application to probe, as given on the command line. */
export interface Application {
    readonly url: string;
    /** Host header and TLS server name, where the URL's host is not the application's name. */
    readonly host: string | undefined;
}

/** An option's values, in order. */
export function valuesOf(option: Repeatable): string[] {
    return [option ?? []].flat();
}

/** Pairs URLs with host names in order, without duplicates. The last entry of the shorter list is repeated. */
export function applicationsOf(urlOption: Repeatable, hostOption: Repeatable): Application[] {
    const [urls, hosts] = [valuesOf(urlOption), valuesOf(hostOption)];
    const pairs = Array.from({ length: Math.max(urls.length, hosts.length) }).flatMap((_, index) => {
        const url = urls[index] ?? urls.at(-1);
        // An empty name means that this URL keeps its own host.
        return url === undefined ? [] : [{ url, host: (hosts[index] ?? hosts.at(-1)) || undefined }];
    });
    return [...new Map(pairs.map((pair) => [JSON.stringify(pair), pair])).values()];
}

/** Whether the URL's scheme is `ws` or `wss`. */
export function isWebSocket({ url }: Application): boolean {
    return URL.canParse(url) && /^wss?:$/.test(new URL(url).protocol);
}

/** The host name and path of the first HTTP application; without the query, which may hold a secret. */
export function firstRoute(urls: Repeatable, hosts: Repeatable): { host: string; path: string } | undefined {
    const first = applicationsOf(urls, hosts).find((each) => !isWebSocket(each));
    if (first === undefined || !URL.canParse(first.url)) return undefined;
    const { hostname, pathname } = new URL(first.url);
    return { host: first.host?.replace(/:\d+$/, "") ?? hostname, path: pathname };
}
