import assert from "node:assert/strict";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

describe("the optional add-ons", () => {
    const host = bashHost();

    function run(settings, { hasImages = true, existing = "" } = {}) {
        host().fake("ctr", hasImages ? "echo image" : "");
        host().fake("kubectl", `[[ $* != get*metrics-server* ]] || echo '${existing}'`);
        const { code, stderr } = host().step(renderAddons(configWith((input) => Object.assign(input, settings))));
        const applied = host()
            .calls()
            .flatMap((call) => /^kubectl apply .*addons-(.*)\.yaml$/.exec(call)?.[1] ?? []);
        return { code, stderr, applied };
    }

    it("are applied over quorate's own objects", () => {
        const { code, applied } = run({}, { existing: "Deployment metrics-server metrics-server" });
        assert.deepEqual([code, applied], [0, ["metrics-server", "kube-network-policies"]]);
    });

    it("leave the operator's own metrics-server alone", () => {
        const { code, stderr, applied } = run({}, { existing: "Deployment metrics-server <none>" });
        assert.deepEqual([code, applied], [0, ["kube-network-policies"]]);
        assert.match(
            stderr,
            /warning: metrics-server was not installed: the cluster already has Deployment\/metrics-server/,
        );
    });

    it("are skipped with a warning if their image is missing, unless they are explicitly enabled", () => {
        const { code, stderr, applied } = run({}, { hasImages: false });
        assert.deepEqual([code, applied], [0, []]);
        assert.match(stderr, /warning: kube-network-policies was not installed: the bundle or mirror has no/);
        assert.equal(run({ metricsServer: true }, { hasImages: false }).code, 1);
    });
});
