import { CommandPlugin } from "../command/commandPlugin";
import type { Operation, ResourceRef } from "../protocol/resourcePlugin";
import type { PropertyMap } from "../protocol/values";
import { responseOf } from "./responses";

/** The `command` plugin for benchmarks and tests of Pulumi itself: it starts no process and opens no SSH connection. */
export class InstantPlugin extends CommandPlugin {
    /** @throws for a resource that is not a command, because a copy would connect to its host */
    override async check(resource: ResourceRef, olds: PropertyMap, news: PropertyMap) {
        if (!resource.type.endsWith(":Command"))
            throw new Error(`${resource.type} is not simulated; only commands are`);
        return super.check(resource, olds, news);
    }

    /** @throws for the steps of a host named `failing` */
    protected override async step(operation: Operation, script: unknown) {
        if (operation.name.startsWith("failing-")) throw new Error("simulated failure");
        return script === undefined ? undefined : { stdout: responseOf(operation.name), stderr: "" };
    }
}
