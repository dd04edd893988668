import assert from "node:assert/strict";
import type { CertsOptions } from "../../../../../maintenance/actions/certs/certsCommand";
import { renewEnded } from "../../../../../maintenance/actions/certs/renewEnded";
import { EXIT } from "../../../../../maintenance/base/exitCodes";
import { ApiError, NoAnswerError } from "../../../../../maintenance/adapters/kubernetes/apiCaller";
import { InterruptedError } from "../../../../../maintenance/base/interruptedError";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { simCluster } from "../../command/simExecution";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { quietWorld } from "../../engine/simulation/world";

const limit = Duration.seconds(60);
const OPTIONS: CertsOptions = {
    ...{ cwd: "/", json: false, timeout: limit, probe: false, dryRun: false, host: [], readyTimeout: limit },
};

/** A cluster whose API answers as long as half of its control planes, and one more, have certificates that are good. */
function setUp({ isAlone = false, lives = [] as readonly string[] } = {}) {
    const world = quietWorld(sampleInventory({ isAlone }));
    const ports = simPorts(world, random(1), () => undefined);
    const controlPlanes = [...world.hosts.values()].filter(({ host }) => host.role === "control-plane");
    for (const host of controlPlanes) if (lives.includes(host.host.name)) host.certificatesEnd = world.now + 1e9;
    const ended = () => controlPlanes.filter(({ certificatesEnd }) => certificatesEnd <= world.now);
    const names = () => ended().map(({ host }) => host.name);
    const hasQuorum = () => ended().length * 2 < controlPlanes.length;
    const { read } = ports.lease;
    const { unreadyApiServer } = ports.hosts;
    ports.hosts.unreadyApiServer = (name) =>
        hasQuorum() ? unreadyApiServer(name) : Promise.resolve("/readyz says 500: etcd failed");
    ports.lease.read = () =>
        hasQuorum()
            ? read()
            : Promise.reject(new NoAnswerError(["https://10.89.0.10:6443: certificate has expired"], []));
    return { world, ports, names, cluster: simCluster(world, ports) };
}

describe("quorate certs renew, once the certificates of control planes have ended", () => {
    for (const isAlone of [false, true])
        it(`renews ${isAlone ? "the only control plane" : "all of them"} over SSH, and says what is next`, async () => {
            const { cluster, names } = setUp({ isAlone });
            const { io, printed } = fakeIo();
            assert.equal(await renewEnded(cluster, OPTIONS, io), EXIT.ok);
            assert.deepEqual(names(), []);
            assert.match(
                printed().err,
                /cp1 has new certificates\n[^]*the API answers again; run `quorate certs renew/,
            );
        });

    it("goes on to its end at a signal, and says at the second one what a third would leave", async () => {
        const { cluster, names } = setUp();
        const { io, printed } = fakeIo({ onInterrupt: (stop, warn) => [stop, warn].forEach((signal) => signal?.()) });
        assert.equal(await renewEnded(cluster, OPTIONS, io), EXIT.ok);
        assert.deepEqual(names(), []);
        assert.match(printed().err, /the renewal goes on to its end\n.*ending now leaves .*run the same command again/);
    });

    it("says when the operator's kubeconfig has ended with them", async () => {
        const { cluster, world } = setUp();
        const ownCertificates = () => [{ path: "client certificate", notAfter: new Date(world.now), serial: "01" }];
        const { io, printed } = fakeIo();
        await renewEnded({ ...cluster, ownCertificates }, OPTIONS, io);
        assert.match(printed().err, /in your kubeconfig has ended, too: run `pulumi up`/);
    });

    it("leaves those alone that are good, or not meant", async () => {
        const { cluster, names } = setUp({ lives: ["cp3"] });
        const { io, printed } = fakeIo();
        assert.equal(await renewEnded(cluster, { ...OPTIONS, dryRun: true }, io), EXIT.ok);
        assert.match(printed().out, /and certificates of cp1, cp2 have ended/);
        assert.equal(await renewEnded(cluster, { ...OPTIONS, host: ["w1"] }, io), undefined);
        assert.deepEqual(names(), ["cp1", "cp2"]);
    });

    it("asks first, and keeps to the window", async () => {
        const { cluster, names } = setUp();
        const asked: string[] = [];
        const ask = (question: string) => {
            asked.push(question);
            return Promise.resolve("no");
        };
        const { io } = fakeIo({ ask });
        await assert.rejects(renewEnded(cluster, OPTIONS, io), InterruptedError);
        assert.match(asked.join(), /^Would renew certificates over SSH, for no API server answers/);
        const window = "Sun 00:00-01:00 UTC";
        assert.equal(await renewEnded(cluster, { ...OPTIONS, window }, io), EXIT.outsideWindow);
        assert.equal(names().length, 3);
    });

    it("stops nothing while too few can be asked, or one cannot be prepared", async () => {
        const { cluster, ports, names } = setUp();
        const { onHost, prepare } = ports.certificates;
        const only = (living: string) => (host: string) =>
            host === living ? onHost(host) : Promise.reject(new Error("no SSH"));
        ports.certificates.onHost = only("cp1");
        const { io } = fakeIo();
        await assert.rejects(
            renewEnded(cluster, OPTIONS, io),
            /cp3 cannot be asked \(no SSH\); nothing was changed; more/,
        );
        ports.certificates.onHost = onHost;
        ports.certificates.prepare = (host) =>
            host === "cp2" ? Promise.reject(new Error("cp2: there is no ca.key")) : prepare(host);
        await assert.rejects(renewEnded(cluster, OPTIONS, io), /cp2: there is no ca\.key; nothing was stopped/);
        assert.equal(names().length, 3);
    });

    it("refuses while an API server serves that only this machine does not reach", async () => {
        const { cluster, ports, names } = setUp({ lives: ["cp3"] });
        ports.hosts.unreadyApiServer = () => Promise.resolve("");
        await assert.rejects(
            renewEnded(cluster, OPTIONS, fakeIo().io),
            /the API answers on cp3, but not from here; nothing was changed; run it on a machine that reaches the API/,
        );
        assert.deepEqual(names(), ["cp1", "cp2"]);
    });

    it("leaves certificates to others that no API server needs", async () => {
        const { cluster, ports } = setUp();
        const notAfter = new Date(0);
        ports.certificates.onHost = () =>
            Promise.resolve(
                ["/etc/kubernetes/admin.conf", "/var/lib/kubelet/pki/kubelet.crt"].map((path) => ({
                    path,
                    notAfter,
                    serial: "01",
                })),
            );
        assert.equal(await renewEnded(cluster, OPTIONS, fakeIo().io), undefined);
    });

    it("is for nobody whose API answers, be it with a refusal", async () => {
        const { cluster, ports } = setUp();
        ports.lease.read = () => Promise.reject(new ApiError(401, "Unauthorized", []));
        assert.equal(await renewEnded(cluster, OPTIONS, fakeIo().io), undefined);
    });
});
