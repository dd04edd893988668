import { z } from "zod";
import { type DestroyRequest, parseLeaveRequest, type RequestingCluster } from "../../../model/leaveRequest";
import { pulumiErrorText, pulumiStack, stackNames } from "./stackOutputs";

const resourceSchema = z.object({ urn: z.string(), inputs: z.object({ stdin: z.unknown() }).partial().optional() });
const stateSchema = z.object({ deployment: z.object({ resources: z.array(resourceSchema) }) });
const secretSchema = z.object({ plaintext: z.string() });

/**
 * The key, the bastion and the logins that the cluster's stack has now. Pulumi deletes a resource with the inputs of an
 * earlier update, but it has updated the cluster's teardown, which has the same settings, before any deletion. A
 * command is not told its stack, so that is found by the cluster ID, and no other stack is decrypted.
 * @param cwd the directory of the Pulumi project
 * @throws Error that says why they cannot be read, without a secret
 */
export async function readCurrentAccess({ foundingId }: RequestingCluster, cwd: string): Promise<DestroyRequest> {
    let why = "no stack of this project has the cluster";
    const remember = (error: unknown): undefined => void (why = pulumiErrorText(error));
    for (const stack of (await stackNames(cwd).catch(remember)) ?? []) {
        const exported = (...flags: string[]) => pulumiStack({ stack, cwd }, ["export"], flags).catch(remember);
        if (!(await exported())?.includes(foundingId)) continue;
        const teardown = teardownIn(await exported("--show-secrets"));
        if (teardown?.cluster?.foundingId === foundingId) return teardown;
    }
    throw new Error(why);
}

function teardownIn(state: string | undefined): DestroyRequest | undefined {
    try {
        return stateSchema
            .parse(JSON.parse(state ?? ""))
            .deployment.resources.filter(({ urn }) => urn.endsWith("-departure"))
            .flatMap(({ inputs }) => secretSchema.safeParse(inputs?.stdin).data ?? [])
            .map(({ plaintext }) => parseLeaveRequest(z.string().parse(JSON.parse(plaintext))))
            .find((request) => request.purpose === "destroy");
    } catch {
        // A parser's message may quote the private key.
        return undefined;
    }
}
