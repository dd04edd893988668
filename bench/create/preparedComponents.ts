/** The components that are set up before the measured time, for both methods. */
export const preparedComponents: readonly string[] = ["Host", "LoadBalancer"].map((name) => `quorate:index:${name}`);

/** Values of `--target` for the prepared components, everything in them, and the component that holds them. */
export const preparedTargets: readonly string[] = [
    "**::quorate:index:HaCluster::**",
    ...preparedComponents.map((type) => `**$${type}**`),
];
