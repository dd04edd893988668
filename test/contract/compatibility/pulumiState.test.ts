import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { needsReplacement } from "../../../lab/engine/kubernetes/immutableFields";
import { providerDiff } from "../../../lab/engine/kubernetes/providerDiff";
import { propertyDiffs } from "../../../lab/engine/protocol/propertyDiff";
import program from "../../../stacks/index";
import { lostFields, PROFILES, releasedStack, type StoredResource } from "../../unit/compatibility/released";
import { isSecret, plain, settled } from "../components/support/recordedProgram";

type Stack = ReturnType<typeof releasedStack>;

/** A resource as the current program registers it. */
interface Registered {
    inputs: Record<string, unknown>;
    ignoreChanges: string[];
    replaceOnChanges: string[];
    provider: string;
}

/** The engine creates or reads these resources itself. */
const isRegistered = ({ type, urn }: StoredResource) =>
    !type.startsWith("pulumi:pulumi:") && !/::default(_[\d_]+)?$/.test(urn);
/**
 * Resources that were merged into a host's other steps. They have no delete command, so they are only dropped from the
 * state.
 */
const isMerged = ({ type, urn, inputs }: StoredResource) =>
    /(Artifacts|ContainerRuntime)$/.test(type) ||
    (inputs?.delete === undefined &&
        /:remote:Command::.*-(accept|artifacts|kubelet|runtime|runtime-registries)$/.test(urn));
const nameOf = (urn: string) => urn.split("::").at(-1);
const unwrapSecrets = (value: object) =>
    JSON.parse(JSON.stringify(value, (_, inner) => (isSecret(inner) ? plain(inner) : inner)));

/**
 * Runs the current program on a stored stack. Each resource returns its stored outputs, as an unchanged resource does.
 */
async function up({ config, resources }: Stack, cluster: Stack) {
    const inputsOf = new Map<string, object>();
    const stack = resources[0]!.urn.split(/::?/)[2];
    await pulumi.runtime.setMocks(
        {
            call: () => ({}),
            newResource: ({ type, name, inputs }) => {
                if (type === "pulumi:pulumi:StackReference")
                    return { id: name, state: { name, outputs: cluster.outputs } };
                inputsOf.set(`${type}::${name}`, unwrapSecrets(inputs));
                const stored = resources.find((other) => other.type === type && nameOf(other.urn) === name);
                return { id: stored?.id, state: { ...stored?.outputs, ...inputs } };
            },
        },
        "quorate",
        stack,
        false,
        "organization",
    );
    pulumi.runtime.setAllConfig(config);
    const monitor = pulumi.runtime.getMonitor()!;
    // The mocks name only the nearest parent in a URN; the engine names all but the stack.
    monitor.newUrn = (parent: string, type: string, name: string) => {
        const above = parent.split("::")[2] ?? "pulumi:pulumi:Stack";
        return `urn:pulumi:${stack}::quorate::${above === "pulumi:pulumi:Stack" ? "" : `${above}$`}${type}::${name}`;
    };
    const registered = new Map<string, Registered>();
    const register = monitor.registerResource.bind(monitor);
    monitor.registerResource = (request, respond) =>
        register(request, (error, response) => {
            registered.set(response?.getUrn(), {
                inputs: inputsOf.get(`${request.getType()}::${request.getName()}`)!,
                ignoreChanges: request.getIgnorechangesList(),
                replaceOnChanges: request.getReplaceonchangesList(),
                provider: request.getProvider(),
            });
            respond(error, response);
        });
    const outputs = await program();
    // HaCluster registers its resources once it has read its own record.
    await settled(pulumi.output(outputs));
    await pulumi.runtime.waitForRPCs();
    return { registered, outputs };
}

/** The changed inputs for which the engine or the provider would delete the resource and create another one. */
function replacedFor(
    { type, inputs: stored = {}, provider = "" }: StoredResource & { provider?: string },
    today: Registered,
) {
    const isWithin = (at: string) => (field: string) =>
        field === "*" || at === field || /^[.[]/.test(at.replace(field, ""));
    const changed = [...propertyDiffs(stored, today.inputs).keys()].filter(
        (at) => !today.ignoreChanges.some(isWithin(at)),
    );
    const reasons = changed.filter((at) => [...today.replaceOnChanges, "triggers"].some(isWithin(at)));
    if (type === "pulumi:providers:kubernetes") return [...reasons, ...providerDiff(stored, today.inputs).replaces];
    if (!type.startsWith("kubernetes:")) return reasons;
    const immutable = changed.filter(needsReplacement(today.inputs as never, {} as never));
    return [...reasons, ...immutable, ...(provider === today.provider ? [] : ["provider"])];
}

describe("the Pulumi state of the released version", function () {
    this.timeout(120_000);
    after(() => pulumi.runtime.setAllConfig({}));

    for (const profile of PROFILES) {
        for (const layer of ["cluster", "workloads"] as const) {
            it(`has no resource that the current program would replace, or delete with any effect: ${profile}, ${layer}`, async () => {
                const stack = releasedStack(profile, layer);
                const { registered, outputs } = await up(stack, releasedStack(profile));
                const stored = stack.resources.filter(isRegistered);
                assert.ok(stored.length > 10);
                const problems = stored.flatMap((resource) => {
                    const today = registered.get(resource.urn);
                    if (today === undefined) return isMerged(resource) ? [] : `${resource.urn} would be deleted`;
                    // An update runs `update` or `create`, so a command that waits for its deletion must get neither.
                    const { create, update } = today.inputs;
                    if (resource.inputs?.delete && (create ?? update)) return `${resource.urn} would run`;
                    return replacedFor(resource, today).map((at) => `${resource.urn} would be replaced for ${at}`);
                });
                assert.deepEqual(problems, []);

                const values = await settled(pulumi.output(outputs));
                // `turn` is excluded because it is a digest of all steps on load balancers and control planes.
                // `appliedBy` is the version that runs the program.
                assert.deepEqual(
                    lostFields(stack.outputs, values).filter(
                        (at) =>
                            !["/inventory/turn", "/inventory/kubeconfigEdition", "/inventory/appliedBy"].includes(at),
                    ),
                    [],
                );
            });
        }
    }

    it("stays usable with a domain that a new cluster may no longer have", async () => {
        const stack = releasedStack("compact");
        const cluster = JSON.parse(stack.config["quorate:cluster"]!);
        stack.config["quorate:cluster"] = JSON.stringify({
            ...cluster,
            network: { ...cluster.network, domain: "Shop.local" },
        });
        await assert.rejects(up(stack, stack), /network\.domain: "Shop\.local" is not a domain/);
        const component = stack.resources.find(({ type }) => type === "quorate:index:HaCluster");
        for (const { outputs } of [stack, component]) outputs.inventory.network.domain = "Shop.local";
        const { outputs } = await up(stack, stack);
        assert.equal((await settled(outputs.inventory!)).network.domain, "Shop.local");
    });
});
