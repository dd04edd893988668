import { type HostScript, loadScript } from "../hostScript";

/** The description of the workers' tokens, so that no others are deleted. */
const PURPOSE = "quorate: workers joining by pulumi up";

/** The step that creates a join token. @param run identifies this `pulumi up`; empty if no worker needs a token */
export function renderJoinToken(run: string): HostScript {
    return {
        step: "join-token",
        settings: { run, purpose: PURPOSE },
        body: `${loadScript(`${__dirname}/../controlPlane`, "secrets.sh")}\n${loadScript(__dirname, "joinToken.sh")}`,
        output: "own",
    };
}

/** The step that deletes the join tokens. */
export function renderWithdrawTokens(run: string): HostScript {
    return {
        step: "withdraw-tokens",
        settings: { run, purpose: PURPOSE },
        body: loadScript(__dirname, "withdrawTokens.sh"),
    };
}
