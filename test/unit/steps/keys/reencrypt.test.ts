import assert from "node:assert/strict";
import { loadScript } from "../../../../steps/hostScript";
import { REENCRYPT } from "../../../../steps/keys/keyFunctions";
import { bashHost } from "../bashHost";

const RETRY = loadScript(`${__dirname}/../../../../steps`, "retry.sh");

describe("re-encrypting Secrets @slow", () => {
    const host = bashHost();

    /** etcd has one Secret under the old key, until it is patched. */
    function reencrypt(flag, prefix, metadata = {}) {
        const [key, name] = [`${prefix}/secrets/shop/db`, host().at("/key-name")];
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", `    - kube-apiserver\n    - ${flag}\n`);
        host().write("/key-name", "old");
        const page = JSON.stringify({ metadata, items: [{}] });
        host().fake("api", `case "$*" in *" patch "*) printf new >${name} ;; *) echo '${page}' ;; esac`);
        host().fake(
            "store",
            `[[ ${key} == "$2"* ]] || exit 0
            case "$*" in
                *--keys-only*) printf '%s\\n\\n' ${key} ;;
                *) printf '"Key" : "%s"\\n"Value" : "k8s:enc:aescbc:v1:%s:x"\\n' ${key} "$(<${name})" ;;
            esac`,
        );
        return host().run(`seconds=1\n${RETRY}\n${REENCRYPT}\nreencrypt new secrets`);
    }

    for (const [flag, prefix] of [
        ["--v=1", "/registry"],
        ["--etcd-prefix=/clusters/prod", "/clusters/prod"],
        ["--etcd-prefix=prod/", "/prod"],
        ["--etcd-prefix=/", ""],
    ])
        it(`finds them with ${flag}`, () => {
            const { code, stderr } = reencrypt(flag, prefix);
            assert.deepEqual([code, host().read("/key-name")], [0, "new"], stderr);
            assert.ok(host().calls().includes("api -n shop patch secrets --type merge -p {} -- db"));
        });

    it("fails if etcd has fewer than the API lists", () => {
        const { code, stderr } = reencrypt("--etcd-servers-overrides=/secrets#https://10.0.0.9:2379", "/elsewhere");
        assert.equal(code, 1);
        assert.match(stderr, /secrets could not be re-encrypted: the API lists 1, but etcd has 0 below \/registry/);
        assert.match(reencrypt("--v=1", "/registry", { remainingItemCount: 41 }).stderr, /lists 42, but etcd has 1 /);
    });
});
