/** The version in package.json. Keep it out of steps: each update would rerun them. */
export const QUORATE_VERSION = "0.5.1-dev";
