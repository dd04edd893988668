import { sendsText, hostTexts, isCommand, sentValues } from "../graph/commands";
import { at, text } from "../graph/value";
import { finding } from "./finding";
import { resourceRule } from "./rule";

/**
 * Commands that create a cluster's identity or data. A list of phases in a variable cannot be evaluated. A certificate
 * name in a variable counts as the CA only if the text mentions the CA.
 */
const CREATING_COMMANDS = [
    { what: "creates the cluster's etcd", pattern: /\bkubeadm\s+init\b(?!\s+phase)(?![^\n]*--skip-phases[= ]"?\$)/ },
    {
        what: "creates the cluster's etcd CA",
        pattern: /\bphase\s+certs\s+(?:all|etcd-ca)|^(?=[^]*\betcd-ca\b)[^]*\bphase\s+certs\s+"?\$/,
    },
];
/** Commands that remove a member or its data. */
const DESTROYING_COMMANDS = [
    { what: "resets a host with kubeadm", pattern: /\bkubeadm\s+reset\b/ },
    { what: "removes an etcd member", pattern: /\bmember\s+remove\b/ },
    { what: "deletes etcd's data", pattern: /\brm\s[^\n]*\/var\/lib\/etcd\b/ },
];

/** Background: traps 57 and 58 in docs/development/traps.md. */
export const etcdProtected = resourceRule({
    name: "etcd-protected",
    wants: "Resources that create etcd, or that remove it when they are deleted, are protected.",
    why: "Deleting or replacing one such resource destroys the cluster and all its data.",
    source: {
        title: "Pulumi: protect",
        url: "https://www.pulumi.com/docs/iac/concepts/resources/options/protect/",
    },
    advice: "Set protect: true on the resource; for quorate's own components that is protect: true in quorate:cluster.",
    level: "mandatory",
    severity: "critical",
    concerns: sendsText,
    reads: (resource) => (resource.protect ? [] : [sentValues(resource), at(resource.properties, "delete")]),
    check: (resource) => {
        if (resource.protect || !isCommand(resource)) return [];
        const made = hostTexts(resource).filter(({ place }) => place !== "delete");
        const makes = CREATING_COMMANDS.find(({ pattern }) => made.some((given) => pattern.test(given.text)));
        const end = text(at(resource.properties, "delete")) ?? "";
        const ends = DESTROYING_COMMANDS.find(({ pattern }) => pattern.test(end));
        const what = makes?.what ?? (ends && `${ends.what} when it is deleted`);
        const fix = "set protect: true (quorate:cluster protect: true for quorate's own)";
        return what === undefined ? [] : [finding(resource, `${what}, but is not protected; ${fix}`)];
    },
});
