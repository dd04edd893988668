import { loadScript } from "../hostScript";
import { OWN_SERVERS } from "../maintenanceScript";

const load = (name: string): string => loadScript(__dirname, name).trimEnd();

/**
 * The shell functions through which every static pod manifest is written. They suffice to park a manifest, or to
 * override its etcd endpoints.
 */
export const WRITE_MANIFESTS = load("write.sh");

/** The function `manifest_copies`. */
export const MANIFEST_COPIES = load("copies.sh");

/** The writer, with rendering and installation. Needs release.sh; installing needs steps.sh, too. */
export const MANIFESTS = [WRITE_MANIFESTS, load("render.sh"), MANIFEST_COPIES].join("\n");

/** The function `is_serving`. */
export const IS_SERVING = [OWN_SERVERS.trimEnd(), load("serving.sh")].join("\n");

/** The shell functions for a step that changes manifests while kubelet runs. */
export const APPLY_MANIFESTS = [MANIFESTS, IS_SERVING, load("apply.sh")].join("\n");

/** The function `verify_leaders`. Needs steps.sh and {@link IS_SERVING}. */
export const VERIFY_LEADERS = load("leadership.sh");
