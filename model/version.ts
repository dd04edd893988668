import * as semver from "semver";
import { z } from "zod";
import { parsedWith } from "./refinements";

/** A released version, written with or without a leading `v`; compared by number. */
export class Version {
    private constructor(private readonly parsed: semver.SemVer) {}

    /** @throws RangeError naming the text and the notation */
    static parse(text: string): Version {
        const parsed = semver.parse(text);
        if (parsed === null || text !== text.trim()) {
            throw new RangeError(`"${text}" is not a version; write for example v1.36.3`);
        }
        return new Version(parsed);
    }

    get major(): number {
        return this.parsed.major;
    }

    get minor(): number {
        return this.parsed.minor;
    }

    compare(other: Version): -1 | 0 | 1 {
        return this.parsed.compare(other.parsed);
    }

    equals(other: Version): boolean {
        return this.compare(other) === 0;
    }

    /** `1.36.3` */
    get bare(): string {
        return this.parsed.version;
    }

    /** `v1.36.3` */
    toString(): string {
        return `v${this.bare}`;
    }
}

/** YAML reads `1.36` as a number. */
const textSchema = z.string({
    error: ({ input }) =>
        typeof input === "number"
            ? `${input} is not a full version; write major, minor and patch, for example v1.36.3`
            : undefined,
});

/** A version in a configuration file. */
export const versionSchema = textSchema.transform(parsedWith((text: string) => Version.parse(text)));

/** A version setting that may be left out. */
export const versionWithDefault = (text: string) => textSchema.default(text).pipe(versionSchema);
