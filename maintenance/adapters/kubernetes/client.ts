/** The generated Kubernetes client. It has some 900 modules, so it loads at first use, and `quorate status` never uses it. */
// eslint-disable-next-line @typescript-eslint/no-require-imports
export const k8s = () => require("@kubernetes/client-node") as typeof import("@kubernetes/client-node");
