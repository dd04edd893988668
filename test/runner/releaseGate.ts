/**
 * The long tests that must pass on the commit of a release. With `.ci/run` they may take three hours on 2 cores, so a test that
 * joins them replaces another.
 */
export const RELEASE_GATE: readonly string[] = [
    "install",
    "previousRelease",
    "lifecycle",
    "stateful",
    "disasters",
    "kubeadmUpgrade",
];
