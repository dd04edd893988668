import assert from "node:assert/strict";
import { needsExpiredRenewal } from "../../../../../maintenance/actions/certs/renewExpired";
import { recoverJob } from "../../../../../maintenance/actions/recover/recover";
import { restoreJob } from "../../../../../maintenance/actions/restore/restore";
import { ApiError, NoAnswerError } from "../../../../../maintenance/ports/apiErrors";
import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { renewCerts } from "../../../../../maintenance/cli/session";
import { NEEDED_TO_SERVE } from "../../../../../maintenance/ports/certificates";
import { expiredHosts } from "../../../../../maintenance/phases/etcd/preflight";
import { ConfigError } from "../../../../../model/configError";
import { Duration } from "../../../../../model/duration";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { type EtcdFaultPlan, EtcdWorld, failing, killAt, SNAPSHOT } from "../../engine/simulation/etcdWorld";

const REQUEST = { host: [], readyTimeout: Duration.seconds(60) };

describe("quorate certs renew, after the certificates of control planes have expired", () => {
    let world: EtcdWorld;
    const expire = (each: EtcdWorld) => (each.hosts.forEach((host) => (host.hasExpired = true)), each);
    beforeEach(() => (world = expire(new EtcdWorld())));
    const expired = () => [...world.hosts.values()].filter((host) => host.hasExpired).map(({ name }) => name);
    const failingApi = (error: Error) => ({ ports: () => ({ lease: { read: () => Promise.reject(error) } }) });
    const unreachableApi = failingApi(new NoAnswerError(["certificate has expired"], []));
    const renew = (faultPlan: EtcdFaultPlan = {}, api: object = unreachableApi) =>
        world.process(faultPlan, (cluster, options, io) =>
            renewCerts({ ...cluster, ...api }, { ...REQUEST, ...options }, io),
        );
    const isNeeded = async (hosts: string[] = [], api: object = unreachableApi) => {
        const { code } = await world.process({}, async (cluster) =>
            Number(await needsExpiredRenewal({ ...cluster, ...api }, hosts)),
        );
        return code === 1;
    };

    for (const isAlone of [false, true])
        it(`renews ${isAlone ? "the only control plane" : "all of them"} over SSH, and names the next step`, async () => {
            world = expire(new EtcdWorld(sampleInventory({ isAlone })));
            const { code, err } = await renew();
            assert.deepEqual([code, expired(), world.locks], [0, [], []]);
            assert.match(err, /the API responds again; .*kubeconfig.*`pulumi up`.*run `quorate certs renew/);
        });

    it("needs no kubeconfig", async () => {
        const ports = () => {
            throw new ConfigError("command line", [{ path: "--kubeconfig", message: "no kubeconfig" }]);
        };
        assert.deepEqual([(await renew({}, { ports })).code, expired()], [0, []]);
    });

    it("finishes despite a signal", async () => {
        const { code } = await renew({
            before: (change, signal) => void (change.startsWith("renewInPlace") && signal()),
        });
        assert.deepEqual([code, expired()], [0, []]);
    });

    it("skips hosts whose certificates are valid, or that are not named", async () => {
        world.host("cp3").hasExpired = world.host("cp3").apiRuns = false;
        assert.match((await renew({ options: { dryRun: true } })).out, /certificates of cp1, cp2 have expired/);
        const { out } = await renew({ options: { dryRun: true, json: true } });
        assert.deepEqual(JSON.parse(out), { steps: [{ role: "control-plane", hosts: ["cp1", "cp2"] }], skipped: [] });
        assert.equal(await isNeeded(["w1"]), false);
    });

    it("respects the maintenance window", async () => {
        const { code } = await renew({ options: { window: "Sun 00:00-01:00 UTC" } });
        assert.deepEqual([code, expired().length, world.locks], [6, 3, []]);
    });

    it("stops nothing when a host cannot be prepared", async () => {
        const failed = await renew(failing(/^prepare cp2/, new Error("cp2: there is no ca.key")));
        assert.match(failed.error, /cp2: there is no ca\.key; nothing was stopped/);
        assert.equal(expired().length, 3);
    });

    it("renews the survivor of a quorum loss, so that quorate recover can run", async () => {
        world.lose("cp2", "cp3");
        const recover = () => world.run((cluster) => recoverJob(cluster, { gone: [] }));
        assert.match((await recover()).error, /run `quorate certs renew` first/);
        const failed = await renew(failing(/^renewInPlace/, new RemoteError("cp1", "kubeadm failed", 1)));
        assert.deepEqual([failed.code, world.locks], [1, []]);
        const { error, err } = await renew({
            before(change) {
                if (change !== "renewInPlace cp1") return;
                world.host("cp1").hasExpired = false;
                throw new RemoteError("cp1", "kube-apiserver is not ready", 1);
            },
        });
        assert.equal(error, "");
        assert.match(err, /certificates are renewed.*run `quorate recover`/);
        assert.equal((await recover()).error, "");
        world.assertHealthy("recovered");
    });

    it("renews all hosts, so that quorate recover can run, when most members have lost their data", async () => {
        for (const name of ["cp2", "cp3"]) Object.assign(world.host(name), { data: undefined, etcdRuns: false });
        const { error, err } = await renew();
        assert.deepEqual([error, expired()], ["", []]);
        assert.match(err, /certificates are renewed.*run `quorate recover`/);
        assert.equal((await world.run((cluster) => recoverJob(cluster, { gone: [] }))).error, "");
        world.assertHealthy("recovered");
    });

    it("releases its lock when one host fails, so that a rolling renewal can finish that", async () => {
        assert.deepEqual([(await renew(failing(/^renewInPlace cp3/))).code, expired(), world.locks], [1, ["cp3"], []]);
    });

    it("is refused while an API server is serving, even if this machine cannot reach it", async () => {
        world.host("cp3").hasExpired = false;
        assert.match((await renew()).error, /the API responds on cp3, but not from here; nothing was changed/);
        assert.deepEqual(expired(), ["cp1", "cp2"]);
    });

    it("runs despite an interrupted restore, which could not finish without it", async () => {
        world = new EtcdWorld();
        await killAt(world, (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }), /^settle/);
        expire(world);
        assert.deepEqual([(await renew()).code, expired(), world.locks.length], [0, [], 3]);
    });

    it("does not apply to certificates that no API server needs", async () => {
        const paths = ["/etc/kubernetes/admin.conf", "/var/lib/kubelet/pki/kubelet.crt"];
        const found = { cp1: paths.map((path) => ({ path, notAfter: new Date(0), serial: "01" })) };
        assert.deepEqual(expiredHosts(found, NEEDED_TO_SERVE, new Date()), []);
    });

    it("does not apply to a cluster whose API responds, even with a refusal", async () => {
        assert.equal(await isNeeded([], failingApi(new ApiError(401, "Unauthorized", []))), false);
        assert.equal(await isNeeded(), true);
    });
});
