import { RELEASED_COMMITS } from "../releasedCheckout";
import { describeUpdates } from "../updatedCluster";

describeUpdates(RELEASED_COMMITS.slice(0, -1));
