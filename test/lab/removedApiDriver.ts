import { readFileSync } from "node:fs";
import { openApiCaller } from "../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../maintenance/adapters/kubernetes/client/kubeconfig";
import { removedApisInUse } from "../../maintenance/adapters/kubernetes/upgradeObstacles";
import { Duration } from "../../model/duration";
import { Version } from "../../model/version";

// A test driver for the check for removed APIs. No API that a quorate cluster serves is removed in these versions, so
// it uses a custom resource. Arguments: each API server's metrics.
const access = readKubeconfig({ subject: "KUBECONFIG", text: readFileSync(process.env["KUBECONFIG"]!, "utf8") });
const api = openApiCaller(access, [access.server], Duration.seconds(30));
const table = [{ apiVersion: "example.org/v1beta1", resource: "widgets", removedIn: "1.36" }];
void removedApisInUse(api, process.argv.slice(2), Version.parse("1.36.3"), table).then((found) => {
    console.log(found.join("\n"));
    process.exit(0);
});
