import assert from "node:assert/strict";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../../../lab/wait";
import { callHook } from "../../../maintenance/adapters/loadBalancers/hook/hook";
import { Duration } from "../../../model/duration";
import { inventoryWithHook } from "../../fakes/sampleCluster";
import { fenced } from "../../unit/docs/manualText";
import { openHookControl } from "../../fakes/endpoint";

const PAGE = "docs/reference/balancer-hook.md";

/**
 * A fake `ssh` to a host with HAProxy 3.0's runtime socket. It keeps a file for each drained server. Creating
 * `$FOLDER/stuck` makes lb-b hang.
 */
const SSH = `#!/bin/bash
balancer=\${@: -2:1} && mkdir -p "$FOLDER/$balancer"
[ "$balancer" != lb-b.example.org ] || [ ! -e "$FOLDER/stuck" ] || sleep 600
IFS= read -r line
while read -r -d ';' command; do
    case $command in
    "set server "*/cp[123]" state drain") touch "$FOLDER/$balancer/$(cut -d ' ' -f 3 <<<"$command" | tr / ,)" ;;
    "set server "*/cp[123]" state ready") rm -f "$FOLDER/$balancer/$(cut -d ' ' -f 3 <<<"$command" | tr / ,)" ;;
    "set server "*) echo "No such server." ;;
    "show servers state")
        printf '1\\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight\\n'
        for backend in k8s-api ingress-http; do
            for server in cp1 cp2 cp3; do
                [ -e "$FOLDER/$balancer/$backend,$server" ] && admin=8 || admin=0
                echo "3 $backend 1 $server 10.89.0.21 2 $admin 1"
            done
        done ;;
    "show stat") printf '# pxname,svname,qcur,qmax,scur,smax\\nk8s-api,cp1,0,0,3,9\\nk8s-api,BACKEND,0,0,3,9\\n' ;;
    esac
    echo
done <<<"$line;"
`;

describe("the hook of an external load balancer", function () {
    this.timeout(60_000);
    let directory: string;
    const environment = { ...process.env };
    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "hook-"));
        mkdirSync(join(directory, "bin"));
        program("bin/ssh", SSH);
        Object.assign(process.env, {
            FOLDER: directory,
            HOME: directory,
            PATH: `${join(directory, "bin")}:${process.env.PATH}`,
        });
    });
    afterEach(() => {
        Object.assign(process.env, environment);
        rmSync(directory, { recursive: true });
    });

    function program(name: string, text: string): string {
        const file = join(directory, name);
        writeFileSync(file, text);
        chmodSync(file, 0o755);
        return file;
    }
    const cp1 = { backend: "k8s-api", name: "cp1", address: "10.0.0.21", port: 6443 };
    const isDrained = (balancer: string) => existsSync(join(directory, balancer, "k8s-api,cp1"));
    const drainStates = () => ["lb-a.example.org", "lb-b.example.org"].map(isDrained);

    describe("that the manual shows", () => {
        const example = () => program("own-balancer", fenced(PAGE, "hook"));

        it("drains a server on both load balancers, reports its state, and returns it", async () => {
            const control = openHookControl(inventoryWithHook(example()).balancerHook!);
            const state = async () => {
                const [view] = await control.observe();
                assert.equal(view?.unreachable, undefined);
                const server = view?.servers.find(({ backend, host }) => backend === "k8s-api" && host === "cp1");
                return [server?.administrative, server?.up, server?.sessions];
            };
            await control.setApi("cp1", "drain");
            await control.setApi("cp1", "drain");
            assert.deepEqual(
                [await state(), drainStates()],
                [
                    ["drain", true, 6],
                    [true, true],
                ],
            );
            await control.setApi("cp1", "ready");
            await control.setApi("cp1", "ready");
            assert.deepEqual(
                [await state(), drainStates()],
                [
                    ["ready", true, 6],
                    [false, false],
                ],
            );
        });

        it("finishes the work of a call that was killed between two load balancers", async () => {
            const hook = { program: example() };
            writeFileSync(join(directory, "stuck"), "");
            const limits = { state: Duration.seconds(2), drain: Duration.seconds(2), ready: Duration.seconds(2) };
            await assert.rejects(callHook(hook, limits)("drain", [cp1]), /own-balancer 1 drain timed out after 2s/);
            assert.deepEqual(drainStates(), [true, false]);
            rmSync(join(directory, "stuck"));
            await callHook(hook)("drain", [cp1]);
            assert.deepEqual(drainStates(), [true, true]);
        });

        it("names a server that a load balancer does not know", async () => {
            const call = callHook({ program: example() });
            const unknownServer = [{ ...cp1, name: "cp9" }];
            await assert.rejects(
                call("ready", unknownServer),
                /exit status 1 \(lb-a\.example\.org says: No such server\.\)/,
            );
            await assert.rejects(
                call("state", unknownServer),
                /exit status 1 \(k8s-api\/cp9 is not on every balancer\)/,
            );
        });
    });

    describe("under the documented contract", () => {
        it("has its output read if it responded while the caller was stalled", async () => {
            const limit = Duration.milliseconds(100);
            const hook = { program: program("quick", "#!/bin/bash\necho done") };
            const answer = callHook(hook, { state: limit, drain: limit, ready: limit })("drain", []);
            // Blocks this whole process, like SIGSTOP.
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
            assert.equal(await answer, "done\n");
        });

        it("gets the version and the verb as arguments and a line for each server, and no shell reads its path", async () => {
            const name = "a program; touch $(echo made)";
            const call = callHook({ program: program(name, '#!/bin/bash\necho "$#,$1,$2"; cat') });
            const ingress = { backend: "ingress-http", name: "cp1", address: "10.0.0.21", port: 80 };
            assert.equal(await call("drain", [cp1, ingress]), `2,1,drain\n${fenced(PAGE, "input")}`);
        });

        it("may respond as the manual shows", async () => {
            const answer = program("answer", `#!/bin/bash\ncat <<'END'\n${fenced(PAGE, "output")}END`);
            const hook = inventoryWithHook(answer).balancerHook!;
            const backends = hook.backends.map((one) => ({ ...one, servers: one.servers.slice(0, 1) }));
            const [view] = await openHookControl({ ...hook, backends }).observe();
            assert.deepEqual(
                view?.servers.map(({ host, administrative, up, sessions }) => [host, administrative, up, sessions]),
                [
                    ["cp1", "drain", true, 12],
                    ["cp1", "ready", true, 0],
                ],
            );
        });

        it("fails with the last line of its standard error", async () => {
            const failing = program("failing", "#!/bin/bash\necho first >&2; echo 'no such pool' >&2; exit 7");
            await assert.rejects(
                callHook({ program: failing })("ready", [cp1]),
                /failing 1 ready exited with exit status 7 \(no such pool\); expected 0/,
            );
            await assert.rejects(
                callHook({ program: join(directory, "none") })("state", []),
                /cannot be run: .*ENOENT/,
            );
        });

        it("leaves no process running", async () => {
            const file = join(directory, "pid");
            const leaving = program("leaving", `#!/bin/bash\nsleep 600 & echo $! >'${file}'`);
            assert.equal(await callHook({ program: leaving })("drain", [cp1]), "");
            const pid = readFileSync(file, "utf8").trim();
            const isRunning = () => {
                try {
                    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
                } catch {
                    return false;
                }
            };
            await until({
                what: "what the program has started to end",
                deadlineMs: 30_000,
                observe: isRunning,
                satisfied: (running) => !running,
                describe: () => "it runs",
            });
        });
    });
});
