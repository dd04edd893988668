import type { BashHost } from "../bashHost";

export const COMPONENTS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
export const MANIFESTS = "/etc/kubernetes/manifests";

/**
 * A fake kubelet that restarts a component at the second poll after its manifest has changed, and prefers a `.bak`
 * copy. /running/COMPONENT has the manifest that it runs, and stands in for its directory in /proc. Call it after any
 * other fake of kubectl.
 */
export function fakeKubelet(host: BashHost): void {
    host.fake(
        "pgrep",
        `component=\${!#}; component=\${component#^(}; component=\${component%) }
        manifest="${host.at(MANIFESTS)}/$component.yaml" process="${host.at("/running")}/$component"
        [ ! -e "$manifest.bak" ] || manifest+=.bak
        [ -e "$manifest" ] || exit 1
        if ! cmp -s "$manifest" "$process/manifest"; then
            if [ -e "$process/looked" ] || [ ! -e "$process" ]; then
                mkdir -p "$process" && rm -f "$process/looked"
                cp "$manifest" "$process/manifest"
                sed -n 's/^ *- //p' "$manifest" | tr '\\n' '\\0' >"$process/cmdline"
                echo "$(seq -s ' ' 21) $RANDOM$RANDOM" >"$process/stat"
            else touch "$process/looked"; fi
        fi
        echo "..$process"`,
    );
    host.fake("ps", "echo /kubepods/pod0123456789abcdef0123456789abcdef");
    const others = host.exists("/fakes/kubectl") ? host.read("/fakes/kubectl").split("\n").slice(2).join("\n") : "";
    // Unless a test calls `fakeElection`, another control plane has already been leader with the same manifest.
    host.fake(
        "lease",
        `[[ $* =~ lease\\ ([a-z-]+) ]]; echo "15|||$(sha256sum <${host.at(MANIFESTS)}/\${BASH_REMATCH[1]}.yaml | cut -c-64)|cp2_a"`,
    );
    host.fake(
        "kubectl",
        `[[ $* != *" lease kube-"* ]] || exec lease "$@"
        [ "$1 $2" != "label --local" ] || exec sed -n 's/^ *- //p' "$4"\n${host.moved(others)}`,
    );
    host.run(`for component in ${COMPONENTS.join(" ")}; do pgrep "^($component) "; done`);
}

/** The manifest with which a component runs. */
export const running = (host: BashHost, component: string) => host.read(`/running/${component}/manifest`);
