import { pooledCases } from "../cluster/pooled";
import { productionKeyCases } from "../cluster/productionKeys";
import { prometheusCases } from "../cluster/scraped";
import { untrustedInputCases } from "../cluster/strangers";
import { suiteCluster } from "../clusterLab";

/** One cluster for all groups. None needs another, so `--grep` can select one by its title. */
describe("a production cluster", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("with Prometheus", () => prometheusCases(lab));
    describe("with site keys", () => productionKeyCases(lab));
    describe("with pool settings", () => pooledCases(lab));
    describe("with forged VRRP packets and malicious Ingresses", () => untrustedInputCases(lab));
});
