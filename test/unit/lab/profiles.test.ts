import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { labClusterConfig } from "../../../lab/cluster/stackConfig";
import { labWorkloadsConfig } from "../../../lab/cluster/workloadsConfig";
import { LabError } from "../../../lab/errors";
import { chooseProfile, labProfile, profiles } from "../../../lab/profiles";
import { findHost, labHosts } from "../../../lab/topology";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { applicationArgs } from "../../../stacks/application";
import { testKey } from "../../fakes/sshServer";
import { parseWorkload } from "../components/workload/parsed";

describe("the profile of a lab", () => {
    const before = process.env["QUORATE_LAB_STATE"];
    let state: string;

    beforeEach(() => {
        state = path.join(mkdtempSync(path.join(os.tmpdir(), "quorate-profile-")), "state");
        process.env["QUORATE_LAB_STATE"] = state;
    });
    afterEach(() => {
        rmSync(path.dirname(state), { recursive: true, force: true });
        if (before === undefined) delete process.env["QUORATE_LAB_STATE"];
        else process.env["QUORATE_LAB_STATE"] = before;
    });

    it("is the default until another is chosen, and then stays", async () => {
        assert.equal(await labProfile(), profiles.default);
        await chooseProfile("five");
        await chooseProfile(undefined);
        assert.equal(await labProfile(), profiles.five);
    });

    it("lists all profiles for an unknown name, and creates nothing", async () => {
        await assert.rejects(
            chooseProfile("six"),
            (error: LabError) =>
                error.exitStatus === 2 && /six.*\n.*default: two load balancers.*\n/.test(error.message),
        );
        assert.equal(existsSync(state), false);
    });

    it("cannot change while hosts exist", async () => {
        await chooseProfile("five");
        await mkdir(path.join(state, "hosts"));
        await chooseProfile("five");
        await assert.rejects(chooseProfile("default"), /has the profile five; npm run lab -- down/);
        assert.equal(await labProfile(), profiles.five);
    });

    it("has 24 workers in `large`, and a PDB that allows draining them in batches", () => {
        const hosts = labHosts.map((host) => ({ ...host, hostKey: testKey().publicLine }));
        const cluster = labClusterConfig(hosts, "0".repeat(64), true, profiles.large);
        assert.equal(parseClusterConfig(cluster).hosts.filter(({ role }) => role === "worker").length, 24);
        const [web] = parseWorkloadsConfig(labWorkloadsConfig(cluster, profiles.large)).applications;
        assert.equal(parseWorkload("web", applicationArgs(web!, "skipper")).maxUnavailable, 3);
    });

    it("has hosts that exist", () => {
        for (const { hosts } of Object.values(profiles)) hosts.forEach((name) => findHost(name));
    });
});
