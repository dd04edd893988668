const WRITTEN = /^[a-z0-9][\w.+'@-]{0,127}$/i;
const DNS_SUBDOMAIN = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;

/** The name of a user's ServiceAccount, which the audit log shows: `ann@example.org` becomes `ann-at-example.org`. */
export function accountName(user: string): string {
    return user.replace("@", "-at-").replace(/[_+']/g, "-");
}

/** A user's name in lower case, so that any spelling revokes it. @throws RangeError if no ServiceAccount can stand for it */
export function parseUserName(text: string): string {
    const user = text.toLowerCase();
    if (user === "default") throw new RangeError("Kubernetes reserves this name; choose another");
    if (WRITTEN.test(text) && DNS_SUBDOMAIN.test(accountName(user))) return user;
    throw new RangeError(
        "expected a name or an e-mail address of at most 128 ASCII characters, such as ann, shop-ci or ann@example.org",
    );
}
