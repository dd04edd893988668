import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { initCommand } from "../../../../maintenance/cli/commands/initCommand";
import { type InitOptions, runInit } from "../../../../maintenance/cli/commands/runInit";
import { run } from "../../../../maintenance/cli/main";
import { InterruptedError, RefusedError } from "../../../../maintenance/base/errors";
import { hostsWithRole, parseClusterConfig } from "../../../../model/clusterConfig";
import { ConfigError } from "../../../../model/configError";
import { parseWorkloadsConfig } from "../../../../model/workloadsConfig";
import { proxyWarnings, terminatesTls } from "../../../../stacks/onCluster";
import { versionWarnings } from "../../../../steps/artifacts/versionWarnings";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { fakeIo as plainIo } from "../../../fakes/fakeIo";
import { hostKeyOf, OTHER_HOST_KEY } from "../../model/sampleConfig";

/** Five hosts, as a user types them. */
const FIVE = {
    loadBalancers: "10.0.0.11,10.0.0.12",
    controlPlanes: "10.0.0.21,10.0.0.22,10.0.0.23",
    endpoint: "10.0.0.10",
};

describe("quorate init", () => {
    let [directory, data]: string[] = [];
    const fakeIo = (change = {}) => plainIo({ environment: { XDG_DATA_HOME: data }, ...change });
    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-init-"));
        data = mkdtempSync(join(tmpdir(), "quorate-data-"));
        writeFileSync(join(directory, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
    });
    afterEach(() => [directory, data].forEach((each) => rmSync(each, { recursive: true })));

    const options = (initOptions: Partial<InitOptions>): InitOptions => ({
        cwd: directory,
        yes: false,
        replace: false,
        ...initOptions,
    });
    const scan = (address: string) => Promise.resolve(hostKeyOf(address));
    const keys = { scan, knownHosts: "" };
    const cluster = (stack = "prod") => {
        const { config } = parse(readFileSync(join(directory, `Pulumi.${stack}.yaml`), "utf8")) as { config: object };
        return parseClusterConfig((config as Record<string, unknown>)["quorate:cluster"]);
    };

    /** A user who gives these answers in order, with a record of the prompts. */
    const scriptedUser = (...answers: readonly string[]) => {
        const prompts: string[] = [];
        const { io, printed } = fakeIo({
            ask: (question) => Promise.resolve(answers[prompts.push(question) - 1] ?? ""),
        });
        return { io, printed, prompts };
    };

    describe("without a terminal", () => {
        it("writes a file that a preview accepts, from addresses alone", async () => {
            const { io, printed } = fakeIo();
            await runInit(options({ ...FIVE, yes: true }), io, keys);
            const config = cluster();
            assert.deepEqual(
                config.hosts.map(({ name }) => name),
                ["lb1", "lb2", "cp1", "cp2", "cp3"],
            );
            for (const { address, hostKey } of config.hosts) assert.equal(hostKey, hostKeyOf(address));
            assert.equal(config.network.hosts.toString(), "10.0.0.0/24");
            assert.equal(config.schedulePodsOnControlPlanes, true, "nothing would run without workers");
            assert.match(printed().out, /cp3 .*10\.0\.0\.23 .*SHA256:/);
            assert.match(printed().out, /pulumi config set --secret quorate:sshPrivateKey --stack prod/);
            assert.match(printed().out, /pulumi up --stack prod/);
            assert.match(printed().out, /quorate status --stack prod --identity /, "the stack's key is not for it");
        });

        it("writes no version that it warns about", async () => {
            await runInit(options({ ...FIVE, yes: true }), fakeIo().io, keys);
            assert.deepEqual(versionWarnings(cluster()), []);
        });

        it("forwards HTTPS too, to a Skipper with the ports that it prints", async () => {
            for (const loadBalancers of [FIVE.loadBalancers, "control-planes"]) {
                const { io, printed } = fakeIo();
                await runInit(options({ ...FIVE, loadBalancers, yes: true, replace: true }), io, keys);
                const [, http, https] =
                    /must listen on port (\d+) for HTTP and (\d+) for HTTPS/.exec(printed().out) ?? [];
                const ingress = { controller: "skipper", image: "skipper:v1", port: http, tlsPort: https };
                assert.deepEqual(
                    cluster().endpoint.ingress.map(({ port }) => port),
                    [80, 443],
                );
                const workloads = parseWorkloadsConfig({ cluster: "prod", ingress });
                const inventory = { ...clusterInventory(cluster(), ""), securityPreset: "hardened" };
                assert.deepEqual(proxyWarnings(workloads, inventory), []);
                assert.ok(terminatesTls(workloads.ingress, inventory));
            }
        });

        it("names no option that was not typed, unless it is missing", async () => {
            for (const [wrong, paths] of [
                [{ stack: "my stack" }, ["--stack"]],
                [{ stack: "Shop" }, ["name"]],
                [{ workers: "192.168.0.31" }, ["--network"]],
                [{ loadBalancers: "none", controlPlanes: "cp1.example.org" }, ["--control-planes cp1"]],
            ]) {
                const { problems } = await runInit(options({ ...FIVE, ...wrong, yes: true }), fakeIo().io, keys).catch(
                    (error) => error,
                );
                assert.deepEqual(
                    problems.map(({ path }) => path),
                    paths,
                );
            }
        });

        it("suggests the network that the hosts are in", async () => {
            const run = runInit(options({ ...FIVE, network: "10.0.0.0", yes: true }), fakeIo().io, keys);
            await assert.rejects(run, /--network: .*write for example 10\.0\.0\.0\/24$/);
        });

        it("explains why it does not prompt, unless --yes is the reason", async () => {
            for (const yes of [false, true]) {
                const { io, printed } = fakeIo();
                await assert.rejects(runInit(options({ yes }), io, keys), ConfigError);
                assert.equal(printed().err.includes("without a terminal"), !yes);
            }
        });

        it("names the options that are missing", async () => {
            await assert.rejects(runInit(options({ yes: true }), fakeIo().io, keys), ({ message }) => {
                assert.match(message, /--control-planes: no hosts/);
                assert.match(message, /--endpoint: is required/);
                assert.doesNotMatch(message, /--network/, "it follows from the hosts");
                return true;
            });
        });

        it("advises a command for upgrades that works as written", async () => {
            await runInit(options({ ...FIVE, yes: true }), fakeIo().io, keys);
            const [, advice] = /`quorate (versions.*?)`/.exec(
                readFileSync(join(directory, "Pulumi.prod.yaml"), "utf8"),
            );
            const args = [...advice.split(" "), "--cwd", directory, "--from", "catalogue"];
            const { io, printed } = fakeIo();
            assert.equal(await run(args, io), 0, printed().err);
        });

        it("fetches a host's key at its SSH address", async () => {
            const workers = "box=10.0.0.31@192.0.2.77";
            await runInit(options({ ...FIVE, workers, yes: true }), fakeIo().io, keys);
            const { name, address, sshAddress, hostKey } = cluster().hosts.at(-1)!;
            assert.deepEqual([name, address, sshAddress], ["box", "10.0.0.31", "192.0.2.77"]);
            assert.equal(hostKey, hostKeyOf("192.0.2.77"));
        });

        it("creates a complete cluster of three hosts, with load balancers on the control planes", async () => {
            const { io } = fakeIo();
            await runInit(options({ ...FIVE, loadBalancers: "control-planes", yes: true }), io, keys);
            const { endpoint, hosts, schedulePodsOnControlPlanes } = cluster();
            assert.equal(hosts.length, 3);
            assert.deepEqual([endpoint.kind, endpoint.placement], ["haproxy", "control-planes"]);
            assert.equal(schedulePodsOnControlPlanes, true);
        });

        it("warns about a single control plane, and counts one host", async () => {
            const { io, printed } = fakeIo();
            await runInit(options({ ...FIVE, loadBalancers: "none", controlPlanes: "10.0.0.21", yes: true }), io, keys);
            assert.match(printed().err, /warning: with one control plane.*\n.*keys of 1 host\n/);
        });

        it("advises an answer that it accepts in place of a single load balancer", async () => {
            const init = (loadBalancers) => runInit(options({ ...FIVE, loadBalancers, yes: true }), fakeIo().io, keys);
            const message = await init("10.0.0.11").catch(String);
            await init(/add a second one, or enter `(.*)`/.exec(message)[1]);
        });

        it("accumulates the hosts of a repeated option", () => {
            for (const option of ["--load-balancers", "--control-planes", "--workers"]) {
                const command = initCommand(fakeIo().io);
                command.parseOptions([option, "10.0.0.1,10.0.0.2", option, "box=10.0.0.3"]);
                const { loadBalancers, controlPlanes, workers } = command.opts<InitOptions>();
                assert.equal(loadBalancers ?? controlPlanes ?? workers, "10.0.0.1,10.0.0.2,box=10.0.0.3");
            }
        });

        it("reports when no load balancer will be created, and only then", async () => {
            for (const loadBalancers of ["", "none", "control-planes", FIVE.loadBalancers]) {
                const { io, printed } = fakeIo();
                await runInit(options({ ...FIVE, loadBalancers, yes: true, replace: true }), io, keys);
                const expected = /No load balancer will be created.* 10\.0\.0\.10:6443 .*\n.*cannot be changed/.test(
                    printed().out,
                );
                assert.equal(expected, cluster().endpoint.kind === "external", loadBalancers);
            }
        });

        it("accepts `none` for load balancers, as its help states", async () => {
            await runInit(options({ ...FIVE, loadBalancers: "none", yes: true }), fakeIo().io, keys);
            assert.equal(cluster().endpoint.kind, "external");
        });

        it("shows the fingerprints and writes nothing until they are accepted", async () => {
            const { io, printed } = fakeIo();
            await assert.rejects(runInit(options(FIVE), io, keys), (error: Error) => {
                assert.ok(error instanceof RefusedError);
                assert.match(
                    error.message,
                    /: the host keys were not confirmed; verify the fingerprints, then rerun with --yes$/,
                );
                return true;
            });
            assert.match(printed().out, /SHA256:/);
            assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
        });

        it("reports all problems together, by option, before it contacts any host", async () => {
            const wrong = { ...FIVE, controlPlanes: "10.0.0.21,10.0.0.12", endpoint: "10.0.0.11", stack: "Shop" };
            const run = runInit(options({ ...wrong, yes: true }), fakeIo().io, {
                ...keys,
                scan: () => assert.fail("a host was asked"),
            });
            await assert.rejects(run, (error: Error) => {
                assert.ok(error instanceof ConfigError);
                const paths = error.problems.map(({ path }) => path);
                assert.deepEqual(paths.sort(), ["--control-planes", "--control-planes cp2", "--endpoint", "name"]);
                return true;
            });
        });

        it("lists the valid ports for an invalid one", async () => {
            for (const sshPort of ["ssh", "70000"]) {
                const run = runInit(options({ ...FIVE, sshPort, yes: true }), fakeIo().io, keys);
                await assert.rejects(
                    run,
                    new RegExp(`--ssh-port: "${sshPort}" is not a valid port; use a number up to 65535`),
                );
            }
        });

        it("names every host that presents no key, and writes nothing", async () => {
            const off = (address: string) => {
                return address.endsWith("2") ? Promise.reject(new Error("connect ECONNREFUSED")) : scan(address);
            };
            await assert.rejects(
                runInit(options({ ...FIVE, yes: true }), fakeIo().io, { ...keys, scan: off }),
                (error: Error) => {
                    assert.ok(error instanceof RefusedError);
                    assert.match(
                        error.message,
                        /cp2 \(10\.0\.0\.22\) shows no SSH key at port 22: connect ECONNREFUSED; lb2/,
                    );
                    return true;
                },
            );
            assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
        });

        it("refuses hosts that share a key, as clones do, with advice", async () => {
            const same = (address: string) => scan(address.replace(/2[23]$/, "21"));
            const run = runInit(options({ ...FIVE, yes: true }), fakeIo().io, { ...keys, scan: same });
            await assert.rejects(run, (error: Error) => {
                assert.ok(error instanceof RefusedError);
                assert.match(
                    error.message,
                    /: cp1 \(10\.0\.0\.21\), cp2 \(10\.0\.0\.22\), cp3 \(10\.0\.0\.23\) show the same SSH key: .*ssh-keygen -A/,
                );
                return true;
            });
            assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
        });

        it("refuses a host whose key differs from known_hosts", async () => {
            const knownHosts = `10.0.0.11 ${hostKeyOf("10.0.0.11")}\n10.0.0.21 ${OTHER_HOST_KEY}\n`;
            const { io, printed } = fakeIo();
            const run = runInit(options({ ...FIVE, yes: true }), io, { ...keys, knownHosts });
            await assert.rejects(run, /cp1 \(10\.0\.0\.21\) shows an SSH key that differs .*ssh-keygen -R ADDRESS/);
            assert.equal(printed().out, "");
        });

        it("finds a line that PowerShell has appended to known_hosts in UTF-16", async () => {
            const knownHosts = `# hosts\n${Buffer.from(`10.0.0.21 ${OTHER_HOST_KEY}\n`, "utf16le")}`;
            const run = runInit(options({ ...FIVE, yes: true }), fakeIo().io, { ...keys, knownHosts });
            await assert.rejects(run, /cp1 \(10\.0\.0\.21\) shows an SSH key that differs/);
        });

        it("advises removing a changed key by the name that it has with another SSH port", async () => {
            const knownHosts = `[10.0.0.21]:2222 ${OTHER_HOST_KEY}\n`;
            const initOptions = options({ ...FIVE, sshPort: "2222", yes: true });
            await assert.rejects(runInit(initOptions, fakeIo().io, { ...keys, knownHosts }), /-R '\[ADDRESS\]:2222'/);
        });

        it("refuses a revoked key, also with --yes", async () => {
            const knownHosts = `@revoked * ${hostKeyOf("10.0.0.21")}\n`;
            const run = runInit(options({ ...FIVE, yes: true }), fakeIo().io, { ...keys, knownHosts });
            await assert.rejects(run, /cp1 \(10\.0\.0\.21\) .*@revoked/);
            assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
        });

        it("summarizes hundreds of unreachable hosts", async () => {
            const workers = Array.from({ length: 200 }, (_, index) => `10.0.1.${index + 1}`).join(",");
            const off = { ...keys, scan: () => Promise.reject(new Error("off")) };
            await assert.rejects(
                runInit(options({ ...FIVE, workers, yes: true }), fakeIo().io, off),
                /; and 175 more; /,
            );
        });

        it("gives only advice that fits the cause", async () => {
            const causes = {
                "--ssh-port": { scan: () => Promise.reject(new Error("connect ECONNREFUSED")) },
                "ssh-keygen -R": { knownHosts: `10.0.0.21 ${OTHER_HOST_KEY}\n` },
                "ssh-keygen -A": { scan: () => scan("10.0.0.21") },
            };
            for (const [advice, cause] of Object.entries(causes)) {
                const run = runInit(options({ ...FIVE, yes: true }), fakeIo().io, { ...keys, ...cause });
                await assert.rejects(run, (error: Error) => {
                    assert.deepEqual(error.message.match(/--ssh-port|ssh-keygen -[RA]/g), [advice]);
                    return true;
                });
            }
        });

        it("keeps a cluster that is already in the file, unless it may replace it", async () => {
            await runInit(options({ ...FIVE, yes: true }), fakeIo().io, keys);
            const other = { ...FIVE, endpoint: "10.0.0.9", yes: true };
            await assert.rejects(
                runInit(options(other), fakeIo().io, keys),
                /already defines a cluster; use --replace/,
            );
            assert.equal(cluster().endpoint.address, "10.0.0.10");
            await runInit(options({ ...other, replace: true }), fakeIo().io, keys);
            assert.equal(cluster().endpoint.address, "10.0.0.9");
        });
    });

    describe("with a store for the snapshots", () => {
        const init = async (snapshotStore, sources = keys) => {
            const { io, printed } = fakeIo();
            await runInit(options({ ...FIVE, snapshotStore, yes: true, replace: true }), io, sources);
            return printed().out;
        };

        it("writes a bucket, and prints the command that stores its secret before the first preview", async () => {
            const out = await init("https://AKIA7@s3.example.org:9000/shop-snapshots?region=eu-central-1");
            const endpoint = "https://s3.example.org:9000";
            const bucket = { endpoint, bucket: "shop-snapshots", accessKeyId: "AKIA7", region: "eu-central-1" };
            assert.deepEqual(cluster().snapshots.stores, [{ kind: "s3", name: "offsite", ...bucket }]);
            assert.match(out, /config set --secret --path quorate:snapshotSecrets\.stores\.offsite[^]*pulumi preview/);
            assert.match(out, /pulumi up[^]*quorate snapshot verify --stack prod .*--deep/);
        });

        it("pins the key of an SFTP server, and shows its fingerprint with those of the hosts", async () => {
            const atPort = (address, port) => (port === 2222 ? Promise.resolve(OTHER_HOST_KEY) : scan(address));
            const out = await init("sftp://ann@backup.example.org:2222/srv/etcd/", { ...keys, scan: atPort });
            const server = { host: "backup.example.org", port: 2222, hostKey: OTHER_HOST_KEY };
            assert.deepEqual(cluster().snapshots.stores, [
                { kind: "sftp", name: "offsite", user: "ann", directory: "/srv/etcd", ...server },
            ]);
            assert.match(out, /offsite .* backup\.example\.org +new .*SHA256:/);
        });

        it("refuses one that would be lost with the cluster", async () => {
            for (const url of ["sftp://ann@10.0.0.21/srv", "http://id@10.0.0.10:9000/etcd"])
                await assert.rejects(init(url), /--snapshot-store: .* belongs to the cluster/);
            const alias = { ...keys, scan: (address) => scan(address.replace("backup", "10.0.0.21")) };
            await assert.rejects(init("sftp://ann@backup/srv", alias), /cp1 .*offsite .* show the same SSH key/);
        });

        it("refuses a wrong URL, and never repeats a password in it", async () => {
            for (const url of ["s3://etcd", "https://id:hunter2@s3.example.org/etcd", "https://id:1/hunter2@s3/etcd"]) {
                const message = await init(url).catch(String);
                assert.match(message, /1 problem\n +--snapshot-store: .*ACCESS_KEY_ID@/);
                assert.doesNotMatch(message, /hunter2/);
            }
            await assert.rejects(init("https://id@s3.example.org/etcd/prod"), /--snapshot-store: bucket: /);
        });

        it("declines one only for `none`, and otherwise says what is missing", async () => {
            assert.match(await init(undefined), /`quorate status` reports a problem until/);
            assert.equal(cluster().snapshots.allowLocalOnly, undefined);
            assert.doesNotMatch(await init("none"), /reports a problem/);
            assert.equal(cluster().snapshots.allowLocalOnly, true);
        });
    });

    describe("at a terminal", () => {
        it("asks for everything, explains the roles, and accepts the defaults in brackets", async () => {
            const { io, prompts } = scriptedUser(
                ...["", "", "10.0.0.11 10.0.0.12", "10.0.0.21 10.0.0.22 10.0.0.23", "box=10.0.0.31", "10.0.0.10"],
                ...["", "admin", "", "https://id@s3.example.org/etcd", "yes"],
            );
            await runInit(options({}), io, keys);
            const config = cluster();
            assert.equal(config.name, "prod");
            assert.equal(config.ssh.user, "admin");
            assert.equal(config.snapshots.stores[0]?.bucket, "etcd");
            assert.deepEqual(
                hostsWithRole(config, "worker").map(({ name }) => name),
                ["box"],
            );
            assert.equal(config.schedulePodsOnControlPlanes, false);
            assert.match(
                prompts.join("\n"),
                /Load balancers: two hosts .*\n.*three, five or seven.*\nWorkers: hosts for/,
            );
            assert.match(prompts.join("\n"), /Network .* \[10\.0\.0\.0\/24\]: /);
        });

        it("asks for an external load balancer if no others are named", async () => {
            const { io, prompts } = scriptedUser("10.0.0.5", "yes");
            const initOptions = {
                stack: "prod",
                name: "shop",
                loadBalancers: "",
                controlPlanes: "10.0.0.21",
                workers: "",
            };
            await runInit(
                options({ ...initOptions, network: "10.0.0.0/24", sshUser: "root", sshPort: "22", snapshotStore: "" }),
                io,
                keys,
            );
            assert.equal(prompts.length, 2);
            assert.match(prompts[0] ?? "", /your external load balancer/);
            assert.equal(cluster().endpoint.kind, "external");
        });

        it("reports the error and prompts again, keeping the other answers", async () => {
            const { io, printed } = scriptedUser(
                ...["prod", "shop", "10.0.0.11", "10.0.0.11 10.0.0.12"],
                ...["10.0.0.21", "", "10.0.0.10", "", "", "", "", "yes"],
            );
            await runInit(options({}), io, keys);
            assert.match(printed().out, /one load balancer is a single point of failure/);
            assert.equal(hostsWithRole(cluster(), "load-balancer").length, 2);
            assert.equal(cluster().name, "shop");
        });

        for (const [index, typo] of [
            [0, "my stack"],
            [1, "Shop"],
            [2, "10.0.0.11 10.0.0.1222"],
            [3, "10.0.0.21 10.0.0.22"],
            [4, "10.0.0..31"],
            [5, "10.0.0,10"],
            [6, "10.0.0.0"],
            [7, "ro ot"],
            [8, "2w"],
            [9, "s3://etcd"],
        ] as const) {
            it(`asks the same question again at once after the typo "${typo}"`, async () => {
                const validAnswers = ["prod", "", FIVE.loadBalancers, FIVE.controlPlanes, "10.0.0.31", FIVE.endpoint];
                validAnswers.push("10.0.0.0/24", "root", "22", "none");
                const { io, prompts, printed } = scriptedUser(
                    ...validAnswers.toSpliced(index, 1, typo, validAnswers[index] || "prod"),
                    "yes",
                );
                await runInit(options({}), io, keys);
                assert.equal(prompts.length, 12);
                assert.equal(prompts[index + 1]?.slice(0, 13), prompts[index]?.slice(0, 13));
                assert.match(printed().out, /: 1 problem\n +[a-z]/, "no option was typed");
                assert.equal(cluster().name, "prod");
            });
        }

        it("recomputes defaults when other answers change", async () => {
            const { io } = scriptedUser(
                // The last control plane has a wrong address, in another network.
                ...["", "", "10.0.0.11 10.0.0.12", "10.0.0.21 10.0.0.22 10.9.0.11", "10.9.0.11"],
                ...["10.0.0.21 10.0.0.22 10.0.0.23", "10.0.0.31", "10.0.0.10", "", "", "", "", "yes"],
            );
            await runInit(options({}), io, keys);
            assert.equal(cluster().network.hosts.toString(), "10.0.0.0/24");
        });

        it("names hosts that were given two roles, and lets the user remove them", async () => {
            const three = "10.0.0.21 10.0.0.22 10.0.0.23";
            const { io, printed } = scriptedUser(
                ...["", "", "control-planes", three, three],
                ...["", "none", "10.0.0.10", "", "", "", "", "yes"],
            );
            await runInit(options({}), io, keys);
            assert.match(printed().out, / workers w2: 10\.0\.0\.22 is already cp2; /);
            assert.match(printed().out, /`none` clears it/);
            assert.equal(cluster().hosts.length, 3);
        });

        describe("when a host presents no key", () => {
            const first = ["", "shop", "", "10.0.0.99", "", "10.0.0.10", "", "", "", ""];
            const unreachable = () => Promise.reject(new Error("no answer within 10s"));

            it("reports that and prompts again, keeping the other answers", async () => {
                const { io, printed } = scriptedUser(...first, "10.0.0.21", "", "yes");
                const mistyped = (address: string) => (address === "10.0.0.99" ? unreachable() : scan(address));
                await runInit(options({}), io, { ...keys, scan: mistyped });
                assert.match(printed().out, /cp1 \(10\.0\.0\.99\) shows no SSH key.*\n\nCorrect/);
                assert.deepEqual([cluster().name, cluster().hosts[0]?.address], ["shop", "10.0.0.21"]);
            });

            it("continues with the same answers once the host is started", async () => {
                const { io, prompts } = scriptedUser(...first, "", "", "yes");
                const late = (address: string) => (prompts.length > first.length ? scan(address) : unreachable());
                await runInit(options({}), io, { ...keys, scan: late });
                assert.equal(cluster().name, "shop");
            });

            it("exits when the same answers fail again", async () => {
                const { io, prompts } = scriptedUser(...first);
                await assert.rejects(runInit(options({}), io, { ...keys, scan: unreachable }), RefusedError);
                assert.equal(prompts.length, first.length + 2);
            });
        });

        it("mentions `control-planes` in the prompt, and when hosts are named for both roles", async () => {
            const { io, prompts, printed } = scriptedUser(
                ...["", "", "10.0.0.21 10.0.0.22", FIVE.controlPlanes],
                ...["control-planes", "", "10.0.0.23"],
            );
            await assert.rejects(runInit(options({}), io, keys), /is already cp3; each host needs its own$/m);
            assert.match(printed().out, /is already lb1; .*enter `control-planes`/);
            assert.match(prompts[2] ?? "", /If you have few hosts, enter `control-planes`/);
        });

        it("exits if an invalid answer is repeated", async () => {
            await assert.rejects(runInit(options({}), scriptedUser().io, keys), ConfigError);
        });

        it("writes nothing if the user rejects the keys", async () => {
            const initOptions = { stack: "prod", name: "shop", workers: "", network: "10.0.0.0/24", snapshotStore: "" };
            const { io } = scriptedUser("no");
            const run = runInit(options({ ...FIVE, ...initOptions, sshUser: "root", sshPort: "22" }), io, keys);
            await assert.rejects(run, InterruptedError);
            assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
        });
    });

    describe("in an existing project", () => {
        const init = async () => {
            const { io, printed } = fakeIo();
            await runInit(options({ ...FIVE, yes: true }), io, keys);
            return printed();
        };
        const project = (name: string, text: string) => {
            rmSync(join(directory, "Pulumi.yaml"));
            writeFileSync(join(directory, name), text);
        };

        for (const [name, text, file, read] of [
            ["Pulumi.yml", "name: a\nruntime: nodejs\n", "Pulumi.prod.yml", parse],
            ["Pulumi.json", '{"name": "a", "runtime": "nodejs"}', "Pulumi.prod.json", JSON.parse],
            ["Pulumi.yaml", "name: a\nruntime: {name: nodejs}\nstackConfigDir: env\n", "env/Pulumi.prod.yaml", parse],
        ] as const) {
            it(`writes ${file}, which is what Pulumi reads next to ${name}`, async () => {
                project(name, text);
                const { out, err } = await init();
                assert.ok(out.includes(`Wrote ${file}\n`), out);
                assert.doesNotMatch(err, /warning/);
                parseClusterConfig(
                    (read as typeof JSON.parse)(readFileSync(join(directory, file), "utf8")).config["quorate:cluster"],
                );
            });
        }

        it("warns that a Python program cannot use the file", async () => {
            project("Pulumi.yaml", "name: a\nruntime:\n  name: python\n");
            assert.match((await init()).err, /warning: .*python.*Node\.js/);
        });

        for (const encoding of ["utf8", "utf16le"] as const) {
            it(`keeps a stack file's ${encoding}, byte order mark, CRLF and mode`, async () => {
                const path = join(directory, "Pulumi.prod.yaml");
                const before = "\uFEFF# é\r\nconfig:\r\n  a:b: 0644\r\n";
                writeFileSync(path, before, { encoding, mode: 0o640 });
                await init();
                const after = readFileSync(path, encoding);
                assert.ok(after.startsWith(`${before}  quorate:cluster:\r\n`), after);
                assert.doesNotMatch(after, /[^\r]\n/);
                assert.equal(statSync(path).mode & 0o777, 0o640);
            });
        }

        it("leaves a Latin-1 stack file unchanged", async () => {
            writeFileSync(join(directory, "Pulumi.prod.yaml"), "config:\n  a:b: é\n", "latin1");
            await assert.rejects(init(), /line 2 is not valid UTF-8/);
            assert.equal(readFileSync(join(directory, "Pulumi.prod.yaml"), "latin1"), "config:\n  a:b: é\n");
        });
    });

    describe("where there is no Pulumi project", () => {
        beforeEach(() => rmSync(join(directory, "Pulumi.yaml")));

        it("creates one from the installed package", async () => {
            mkdirSync(join(directory, "node_modules/quorate"), { recursive: true });
            await runInit(options({ ...FIVE, yes: true }), fakeIo().io, keys);
            assert.equal(
                readFileSync(join(directory, "Pulumi.yaml"), "utf8"),
                readFileSync(resolve(__dirname, "../../../../Pulumi.yaml"), "utf8"),
            );
            assert.equal(
                readFileSync(join(directory, "index.js"), "utf8"),
                'module.exports = require("quorate/stacks");\n',
            );
        });

        it("refuses a directory without the package, or with another program", async () => {
            const run = () => runInit(options({ ...FIVE, yes: true }), fakeIo().io, keys);
            await assert.rejects(run(), /lacks the npm package .* checkout .* `npm install /);
            mkdirSync(join(directory, "node_modules/quorate"), { recursive: true });
            writeFileSync(join(directory, "index.ts"), "");
            await assert.rejects(run(), /has a program but no Pulumi\.yaml/);
        });
    });
});
