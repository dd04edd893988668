import assert from "node:assert/strict";
import { run } from "../../../../maintenance/cli/main";
import { safeOutput } from "../../../../maintenance/cli/safeOutput";
import { progressLine } from "../../../../maintenance/report/progressLine";
import { colours } from "../../../../maintenance/report/paint";
import { fakeIo } from "../../../fakes/fakeIo";

const ESCAPES = "\u001b]0;title\u0007\u001b[2J\u001b[1A\u009b2J\rfine";

function terminal(isTTY: boolean) {
    const written: string[] = [];
    const output = safeOutput({ isTTY, write: (text) => written.push(text) }, {});
    return { output, text: () => written.join("") };
}

describe("text from hosts and applications", () => {
    it("is escaped in everything that the CLI prints", async () => {
        const { io, printed } = fakeIo();
        await run(["status", "--timeout", ESCAPES], io);
        assert.doesNotMatch(printed().err, /(?!\n)\p{Control}/u);
    });

    it("is escaped on a terminal, where colours and the progress line still work", () => {
        const { output, text } = terminal(true);
        output.write(`${colours.bad("a")}\t${ESCAPES}\r\n`);
        progressLine({ ...fakeIo().io, stderr: output }).end();
        const escaped = String.raw`\u001b]0;title\u0007\u001b[2J\u001b[1A\u009b2J\u000dfine`;
        assert.equal(text(), `${colours.bad("a")}\t${escaped}\n\r\u001b[K`);
    });

    it("keeps its value in JSON", () => {
        const { output, text } = terminal(false);
        output.write(JSON.stringify(ESCAPES));
        assert.doesNotMatch(text(), /\p{Control}/u);
        assert.equal(JSON.parse(text()), ESCAPES);
    });
});
