import assert from "node:assert/strict";
import { readFileSync, renameSync } from "node:fs";
import path from "node:path";
import { testKey } from "../../fakes/sshServer";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { crash } from "../killed";
import { applied } from "../preparedCluster";
import { APPLICATION, whileProbing } from "../probing";
import { BackgroundProcess } from "./backgroundProcess";
import { assertClean } from "./changed";
import { addHosts, removeHosts } from "./inventory";
import { assertNoMarks, removeSingle, startSingleOn } from "./killedRemoval";
import { kubectlOk } from "./pods";
import { bootIds, HOSTS } from "./traces";
import { PROCESSES } from "./upgraded";

const LOAD = [...APPLICATION.slice(0, -1), "10", "--api-rate", "5"];

/** Each case starts and ends with a healthy cluster of all hosts. */
export function accidentCases(lab: ClusterLab): void {
    const succeeds = async (running) => {
        const { status, stdout, stderr } = await running;
        assert.equal(status, 0, stderr + stdout);
        return stdout + stderr;
    };

    it("a dead laptop: one abort on another machine ends its run, in the middle of a surge", async () => {
        await startSingleOn(lab, "w1");
        const run = new BackgroundProcess(lab.startQuorate("reboot", "--role", "worker", "--no-probe"));
        const held = () => lab.kubectl("get", "pods", "-A", "-l", "quorate.dev/released", "-o", "name");
        await untilPrinted("the surge", 180_000, held, /single/).finally(() => crash(run.child));
        const [, id] = /run (\S+) on /.exec(run.output);
        renameSync(path.join(lab.runs, id), path.join(lab.state, `laptop-${id}`));
        const lease = ["-n", "kube-system", "patch", "lease/quorate-maintenance", "--type=merge", "--patch"];
        const spec = { holderIdentity: `ann@laptop pid 1 run ${id}`, renewTime: "2020-01-01T00:00:00.000000Z" };
        await kubectlOk(lab, ...lease, JSON.stringify({ spec }));

        const status = (await lab.quorate("status")).stdout.replace(/\s+/g, " ");
        assert.match(status, /reboot-pending/);
        assert.match(status, /pod \S+\/.*in the middle of a surge/);
        assert.match(status, new RegExp(`quorate abort --run ${id}`));
        const aborted = await succeeds(lab.quorate("abort", "--no-probe"));
        console.log(aborted);
        assert.match(aborted, new RegExp(`Would abort run ${id} \\(reboot\\)`));
        renameSync(path.join(lab.state, `laptop-${id}`, "journal.ndjson"), path.join(lab.runs, id, "journal.ndjson"));
        assert.match((await lab.quorate("resume", "--no-probe")).stderr, /was aborted by/);
        const spared = await kubectlOk(lab, "-n", "single", "get", "deployment/single", "-o", "json");
        assert.equal(JSON.parse(spared).metadata.generation, 1);
        await assertNoMarks(lab);
        await removeSingle(lab);
    });

    it("a hung kubelet: repair reboots its host over SSH", async () => {
        const before = await bootIds(lab, ["w2"]);
        await lab.on("w2", "systemctl kill --signal=STOP kubelet");
        await untilPrinted("w2 to be NotReady", 120_000, () => lab.kubectl("get", "node/w2"), /NotReady/);
        const { stderr } = await lab.quorate("reboot", "--host", "w2", "--dry-run");
        assert.match(stderr, /quorate doctor node w2[^]*quorate repair w2/);
        console.log(await succeeds(lab.quorate("repair", "w2", "--yes")));
        assert.notDeepEqual(await bootIds(lab, ["w2"]), before);
        await assertNoMarks(lab);
    });

    it("a rotated SSH key: the update that revokes it removes a worker", async () => {
        const setKey = (key: string) =>
            succeeds(
                lab.program(
                    "pulumi",
                    "config",
                    "set",
                    "--stack",
                    lab.stack,
                    "--secret",
                    "quorate:sshPrivateKey",
                    "--",
                    key,
                ),
            );
        const onAll = (command: string) => Promise.all(HOSTS.map((host) => lab.on(host, command)));
        const old = testKey();
        await onAll(`echo '${old.publicLine.trim()} revoked' >>/root/.ssh/authorized_keys`);
        await setKey(old.privateKey);
        await applied(lab);
        await onAll("sed -i '/ revoked$/d' /root/.ssh/authorized_keys");
        await setKey(readFileSync(path.join(lab.state, "keys/id_ed25519"), "utf8"));
        removeHosts(lab, ["w3"]);
        await applied(lab);
        await assertClean(lab, "w3");
        addHosts(lab, ["w3"]);
        await applied(lab);
        await assertNoMarks(lab);
    });

    /** Asserts that an update fails no request, restarts no container, and leaves nothing to change. */
    async function assertHarmlessUp(name: string, ...variables: readonly string[]): Promise<void> {
        const processes = () =>
            Promise.all(HOSTS.map((host) => lab.on(host, `cat /var/lib/quorate/owner; ${PROCESSES}`)));
        const before = await processes();
        await whileProbing(lab, name, async () => void (await applied(lab, ...variables)), LOAD);
        assert.deepEqual(await processes(), before);
        await succeeds(lab.pulumi("preview", "--expect-no-changes"));
        await assertNoMarks(lab);
    }

    it("a lost state: the step that the refusal and the guide name recovers it", async () => {
        await succeeds(lab.pulumi("state", "delete", "--all", "--force", "--yes"));
        const { status, stdout } = await lab.program(...lab.upWords);
        assert.notEqual(status, 0);
        const [variable] = /QUORATE_ADOPT=\w+/.exec(stdout) ?? assert.fail(stdout);
        assert.match(readFileSync("docs/operations/disaster-recovery.md", "utf8"), /`QUORATE_ADOPT=\w+ pulumi up/);
        await assertHarmlessUp("lost-state", variable);
    });

    it("a refused destroy: pulumi up returns what it has dropped from the state", async () => {
        await lab.on("w3", "echo format=99 >>/var/lib/quorate/owner");
        const { stdout } = await lab.pulumi("destroy", "--yes", "--skip-preview");
        await lab.on("w3", "sed -i /^format=99/d /var/lib/quorate/owner");
        assert.match(stdout, /no host was reset/);
        await assertHarmlessUp("refused-destroy");
    });
}
