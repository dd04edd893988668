/** An example stack file with a real public key in place of its placeholder. */
export const withRecipient = (example: string) => example.replace(/age1example\w+/, RECIPIENTS[0]);

/** age public keys whose private keys do not exist. */
export const RECIPIENTS = [
    "age1xve77cg8ean7dyzvzu6smkcja8dpndkngpac2v7l7u9a3d09td5qaze7am",
    "age1fnak5s4y08sq8yzwpnp8ejsr8ffp952up33c852qzemxsentdayqm0qxsh",
] as const;
