import { isCommand } from "../graph/commands";
import { at, isAbsent, items } from "../graph/value";
import { finding } from "./finding";
import { resourceRule } from "./rule";

/** A changed trigger replaces the resource, which runs the old `delete` (TRAPS 57). */
export const deleteWithTriggers = resourceRule({
    name: "no-delete-with-triggers",
    wants: "A command with triggers has no delete, unless it is deleted before it is replaced.",
    why:
        "A changed trigger runs the new create first and then the old delete, which undoes the create: it resets " +
        "a host or removes a member.",
    source: {
        title: "Pulumi Command: triggers replace",
        url: "https://www.pulumi.com/registry/packages/command/api-docs/remote/command/#triggers_nodejs",
    },
    advice: "Drop triggers and let the changed text run update; or set deleteBeforeReplace: true if both are intended.",
    level: "mandatory",
    severity: "high",
    concerns: isCommand,
    reads: ({ properties, deleteBeforeReplace }) =>
        deleteBeforeReplace || isAbsent(at(properties, "delete")) || Array.isArray(at(properties, "triggers"))
            ? undefined
            : at(properties, "triggers"),
    check: (resource) => {
        const { properties, deleteBeforeReplace } = resource;
        const triggers = items(at(properties, "triggers")).length;
        const deletes = !isAbsent(at(properties, "delete")) && at(properties, "delete") !== "";
        if (triggers === 0 || !deletes || deleteBeforeReplace) return [];
        const text = `has delete and ${triggers} trigger${triggers === 1 ? "" : "s"}; a changed trigger runs create and then this delete. Drop triggers, or set deleteBeforeReplace: true`;
        return [finding(resource, text)];
    },
});
