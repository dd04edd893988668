import assert from "node:assert/strict";
import { bashHost } from "../bashHost";
import { snapshotFunctions } from "./program";

describe("the list of snapshots", () => {
    const host = bashHost();
    const s3 = { kind: "s3" as const, endpoint: "https://s3.example.org", bucket: "snapshots", accessKeyId: "id" };
    const stores = ["near", "far"].map((name) => ({ ...s3, name }));
    const list = (cat: string) => {
        host().fake(
            "rclone",
            `case "$*" in *" lsf "*) echo "5 a.json" ;; *" cat "*near:*) ${cat} ;; *) echo "{}" ;; esac`,
        );
        return host().run(snapshotFunctions("list; cat $aside/failures >&2 2>/dev/null", { stores }));
    };

    it("names a store whose manifests cannot be read, and continues with the next", () => {
        const { stdout, stderr } = list("printf '{\"na'; echo refused >&2; exit 1");
        assert.match(stderr, /^near did not return its manifests: refused$/m);
        assert.match(stdout, /^store far\nfile 5 a.json\n\{\}$/m);
    });

    it("treats a missing directory as empty", () => assert.equal(list("exit 3").stderr, ""));
});
