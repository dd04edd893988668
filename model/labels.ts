import { z } from "zod";
import { isDomain } from "./fields";

/** The label of a control plane, and the key of its taint unless it runs ordinary pods. */
export const CONTROL_PLANE_ROLE = "node-role.kubernetes.io/control-plane";

/** The syntax of names and values of labels and taints (Kubernetes: "Labels and selectors"). */
const WORD = /^[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/;

/** The key of a label, taint or annotation: a name with an optional domain prefix. */
export const labelKeySchema = z.string().refine(isLabelKey, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a valid key; use at most 63 letters, digits, "-", "_" and ".", ` +
        'optionally after a domain and "/", for example example.org/gpu',
});

/** Value of a label or taint; may be empty. */
export const labelValueSchema = z.string().refine((text) => text === "" || WORD.test(text), {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a valid value; use at most 63 letters, digits, "-", "_" and ".", ` +
        "starting and ending with a letter or digit",
});

function isLabelKey(text: string): boolean {
    const slash = text.indexOf("/");
    return WORD.test(text.slice(slash + 1)) && (slash === -1 || isDomain(text.slice(0, slash)));
}
