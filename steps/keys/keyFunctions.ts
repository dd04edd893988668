import { loadScript } from "../hostScript";

// What the scripts of a rotation share with those of renewals, restores and `pulumi up`.

const load = (name: string): string => loadScript(__dirname, name).trimEnd();

/** The directory that a host has while it takes part in a rotation. */
export const ROTATION = { rotation: "/var/lib/quorate/rotation" };

/** Starts the name of every encryption key that a rotation has created. */
export const KEY_PREFIX = "quorate-";

/** The function `generation_of`. */
export const KEY_GENERATION = load("generation.sh");
/** The function `append_chain`, for every script that issues an API server's certificate. */
export const APPEND_CHAIN = load("chain.sh");
/** The function `embed_authorities`. */
export const EMBED_AUTHORITIES = load("embed.sh");
/** The functions `publish_authorities` and `reissue_tokens`; they need `api` and `$pki`. */
export const PUBLISH = load("publish.sh");
/** The functions `pods_trust`, `own_metrics_server` and `restart_metrics_server`; they need `api` and `$addon_label`. */
export const METRICS_SERVER = load("metricsServer.sh");
/** The function `reencrypt`; it needs `api`, `store`, `retry` and `$seconds`. */
export const REENCRYPT = load("reencrypt.sh");
