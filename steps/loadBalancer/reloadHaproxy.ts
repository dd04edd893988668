import { loadScript } from "../hostScript";

/** The function `reload_haproxy`; needs `RETRY` and `ADMIN`. */
export const RELOAD_HAPROXY = loadScript(__dirname, "reloadHaproxy.sh");

/** The functions with which a step replaces and loads HAProxy's files; they need the setting `admin_socket`. */
export const ENSURE_HAPROXY = loadScript(__dirname, "ensureHaproxy.sh");
