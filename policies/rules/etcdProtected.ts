import { sendsText, hostTexts, isCommand } from "../graph/commands";
import { nameOf } from "../graph/resource";
import { at, text } from "../graph/value";
import { resourceRule } from "./rule";

/**
 * What makes a cluster's identity or its data, once; with a list of phases in a variable, nothing can be said. One certificate in a
 * variable may be the authority's only where the text names that.
 */
const MAKES = [
    { what: "creates the cluster's etcd", pattern: /\bkubeadm\s+init\b(?!\s+phase)(?![^\n]*--skip-phases[= ]"?\$)/ },
    {
        what: "creates the cluster's etcd CA",
        pattern: /\bphase\s+certs\s+(?:all|etcd-ca)|^(?=[^]*\betcd-ca\b)[^]*\bphase\s+certs\s+"?\$/,
    },
];
/** What takes a member or its data away. */
const ENDS = [
    { what: "resets a host with kubeadm", pattern: /\bkubeadm\s+reset\b/ },
    { what: "removes an etcd member", pattern: /\bmember\s+remove\b/ },
    { what: "deletes etcd's data", pattern: /\brm\s[^\n]*\/var\/lib\/etcd\b/ },
];

/** TRAPS 57, 58. */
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
    settings: {},
    concerns: sendsText,
    check: (resource) => {
        if (resource.protect || !isCommand(resource)) return [];
        const made = hostTexts(resource).filter(({ place }) => place !== "delete");
        const makes = MAKES.filter(({ pattern }) => made.some((given) => pattern.test(given.text)));
        const end = text(at(resource.properties, "delete")) ?? "";
        const ends = ENDS.filter(({ pattern }) => pattern.test(end));
        return [...makes, ...ends.map(({ what }) => ({ what: `${what} when it is deleted` }))]
            .slice(0, 1)
            .map(({ what }) => ({
                resource,
                message: `${nameOf(resource)}: ${what}, but is not protected; set protect: true (quorate:cluster protect: true for quorate's own)`,
            }));
    },
});
