import type { Locate } from "../../../lab/artifacts/artifact";
import { ensureClusterPrograms } from "../../../lab/artifacts/bundle";
import { type Artifact, clusterArtifacts } from "../../../lab/artifacts/catalogue";
import { artifactVersions } from "../../../lab/artifacts/versions";
import type { Progress } from "../../../lab/progress";

const { kubernetes } = artifactVersions;

const artifact = (program: string, version: string, importPath: string): Artifact => ({
    name: program,
    version,
    programs: [program],
    build: { module: "conformance", packages: [importPath], tests: program.endsWith(".test") },
});

/** Built only for the conformance test. */
export const conformanceArtifacts: readonly Artifact[] = [
    artifact("e2e.test", kubernetes, "k8s.io/kubernetes/test/e2e"),
    artifact("ginkgo", "2.28.1", "github.com/onsi/ginkgo/v2/ginkgo"),
    artifact("nonewprivs", kubernetes, "k8s.io/kubernetes/test/images/nonewprivs"),
    artifact("sample-apiserver", kubernetes.replace(/^1/, "0"), "k8s.io/sample-apiserver"),
];

/** Builds the suite and the programs in its images, if the cache lacks them. */
export function ensureSoftware(progress: Progress): Promise<Locate> {
    return ensureClusterPrograms([...clusterArtifacts, ...conformanceArtifacts], progress);
}
