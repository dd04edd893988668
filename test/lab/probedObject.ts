/** The name of the ConfigMap that the API prober reads and writes. Create it before any disruption. */
export const PROBED_OBJECT = "probe";
