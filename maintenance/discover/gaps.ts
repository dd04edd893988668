/** `gapsText(await availabilityGaps(remote, inventory))` lists what stands between a cluster and zero failed requests. */
export { availabilityGaps } from "../adapters/handWritten/availabilityGaps";
export { gapsText } from "../report/gapsText";
