import { loadScript } from "../hostScript";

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
export const IS_SERVING = load("serving.sh");

/** The shell functions for a step that changes manifests while kubelet runs. */
export const APPLY_MANIFESTS = load("apply.sh");

/** The function `verify_leaders`. Needs steps.sh and {@link IS_SERVING}. */
export const VERIFY_LEADERS = load("leadership.sh");
