import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { healthy } from "../cluster/healthy";
import { addHosts, removeHosts } from "../cluster/inventory";
import { type Fingerprint, assertSame, fingerprint } from "../fingerprint";
import { applied, startHosts } from "../preparedCluster";
import { FOREIGN, setUpForeignHosts } from "./foreignHosts";

const NAMES = FOREIGN.map(({ name }) => name);

/**
 * Hosts that are already in use, and that a test adds to a cluster's configuration. Records their files and processes
 * beforehand.
 */
export class ForeignHostsFixture {
    private before = new Map<string, Fingerprint>();

    constructor(private readonly lab: ClusterLab) {}

    /** Starts the hosts, and sets up their existing software. */
    async prepare(): Promise<void> {
        await startHosts(this.lab, Object.fromEntries(NAMES.map((name) => [name, "deploy,bastioned,dash"])));
        await setUpForeignHosts(this.lab);
        for (const name of NAMES) this.before.set(name, await fingerprint(this.lab, name));
    }

    /**
     * Runs `pulumi up` with these hosts. Asserts that each is refused by name with all its findings, and is unchanged.
     */
    async refused(): Promise<void> {
        addHosts(this.lab, NAMES);
        // After a failure, Pulumi starts no other step, not even the next host's preflight checks.
        const options = ["--yes", "--skip-preview", "--continue-on-error"];
        const { status, stdout, stderr } = await this.lab.pulumi("up", ...options);
        const output = stderr + stdout;
        assert.notEqual(status, 0, output);
        for (const { name, blockers } of FOREIGN) {
            const refusal = refusalOf(name, output);
            for (const finding of blockers) assert.match(refusal, finding, `${name} in:\n${output}`);
        }
        await this.untouched();
    }

    /** Runs `pulumi up` with these hosts removed from the configuration again. */
    async takenBack(): Promise<void> {
        removeHosts(this.lab, NAMES);
        await applied(this.lab);
        await this.untouched();
        await healthy(this.lab);
    }

    async untouched(): Promise<void> {
        for (const [name, before] of this.before) await assertSame(this.lab, name, before);
    }
}

/** The lines of a host's refusal, from the output of all steps; empty if it was not refused. */
function refusalOf(name: string, output: string): string {
    const lines = output.split("\n").filter((line) => line.includes(`${name}-accept`));
    return lines.some((line) => line.includes(`${name} (${name}): preflight checks failed`)) ? lines.join("\n") : "";
}
