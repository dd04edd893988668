import assert from "node:assert/strict";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { openRunLease } from "../../../maintenance/adapters/kubernetes/runRecords";
import { LockLostError } from "../../../maintenance/base/errors";
import { RunLock } from "../../../maintenance/engine/lock/runLock";
import { fakeClock } from "../../fakes/fakeClock";
import { list, refusal, startRebootApi, type FakeResponse, type ReceivedRequest, type RebootApi } from "./rebootApi";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
const MINUTE = 60_000;

describe("the lock check on Kubernetes API writes", () => {
    const clock = fakeClock();
    let server: RebootApi;
    let lease: { metadata: { resourceVersion: string }; spec: { holderIdentity?: string } } | undefined;
    /** Called before each response about the node. */
    let onNode: () => void;

    const respond = ({ method, path, body }: ReceivedRequest): FakeResponse => {
        if (path.startsWith(LEASES)) {
            if (method === "GET") return lease === undefined ? refusal(404, "not found") : { body: lease };
            const { metadata, spec } = body as unknown as NonNullable<typeof lease>;
            if (lease !== undefined && metadata.resourceVersion !== lease.metadata.resourceVersion)
                return refusal(409, "the object has been modified");
            lease = { metadata: { resourceVersion: String(server.requests.length) }, spec };
            return { body: lease };
        }
        if (path !== "/api/v1/nodes/w1") return list();
        onNode();
        if (method === "PATCH") return refusal(409, "the object has been modified");
        return { body: { metadata: { name: "w1", resourceVersion: "1" }, spec: {} } };
    };

    beforeEach(async () => {
        lease = undefined;
        server = await startRebootApi(respond);
    });
    afterEach(() => server.close());

    it("verifies the lock before each request, including retries, and sends none once it is lost", async () => {
        const lock = await RunLock.acquire({
            store: openRunLease(server.api),
            clock,
            holder: { user: "ann", machine: "bastion", pid: 1, runId: "run-1" },
            isAlive: () => true,
            hasEnded: () => false,
        });
        let requests = 0;
        onNode = () => {
            void clock.pause(MINUTE);
            if (++requests === 4) lease = { metadata: { resourceVersion: "taken" }, spec: { holderIdentity: "" } };
        };
        const cordon = () => openNodeControl(server.api).cordon("w1", "run-1");
        await assert.rejects(lock.guard(cordon), LockLostError);
        assert.equal(requests, 4);
        const renewals = server.requests.filter(({ method, path }) => method === "PUT" && path.startsWith(LEASES));
        assert.equal(renewals.length, 4);
    });
});
