/** Longer texts are hardly ever the same as one before. */
const REMEMBERED_LENGTH = 64;
const MEMORY = 4096;
const ASCII = 128;

/** A value, and where it stands. */
interface Latest {
    readonly start: number;
    readonly limit: number;
    readonly value: unknown;
}

/**
 * Reads the wire format of protobuf (https://protobuf.dev/programming-guides/encoding), as far as Kubernetes uses it. Objects of a
 * cluster repeat most of their texts: one that was read a moment ago is not made anew, which saves more than it costs to compare.
 */
export class WireReader {
    private readonly memory = new Array<string | undefined>(MEMORY).fill(undefined);
    /** By how they were read. */
    private readonly latest = new Map<unknown, Latest>();

    /** @param position where the next value begins */
    constructor(
        private readonly bytes: Buffer,
        public position: number,
    ) {}

    get end(): number {
        return this.bytes.length;
    }

    /** A whole number that is not negative, or the head of a field. @throws RangeError past the end */
    integer(): number {
        const first = this.bytes[this.position];
        if (first !== undefined && first < 128) {
            this.position++;
            return first;
        }
        let value = 0;
        for (let scale = 1; ; scale *= 128) {
            const byte = this.bytes[this.position++];
            if (byte === undefined) throw new RangeError(`protobuf of ${this.end} bytes ends within a value`);
            if (byte < 128) return value + byte * scale;
            value += (byte - 128) * scale;
        }
    }

    /** Where a value that says its length itself ends. @throws RangeError when that is past the end */
    limit(): number {
        const length = this.integer();
        const limit = this.position + length;
        if (limit > this.end) throw new RangeError(`protobuf of ${this.end} bytes ends within a value of ${length}`);
        return limit;
    }

    text(): string {
        const limit = this.limit();
        const start = this.position;
        this.position = limit;
        if (start === limit) return "";
        return limit - start > REMEMBERED_LENGTH
            ? this.bytes.toString("utf8", start, limit)
            : this.remembered(start, limit);
    }

    /** Passes a text over, and tells whether it is one of these, which are of ASCII. */
    isOneOf(texts: readonly string[]): boolean {
        const limit = this.limit();
        const start = this.position;
        this.position = limit;
        for (const text of texts) if (this.says(text, start, limit)) return true;
        return false;
    }

    /** Where the next value, which says its length itself, and those of the same field right behind it end. Reads nothing. */
    endOfRun(number: number, end: number): number {
        const start = this.position;
        let limit: number;
        do this.position = limit = this.limit();
        while (limit < end && this.integer() === number * 8 + 2);
        this.position = start;
        return limit;
    }

    /** Reads what stands before `limit`. Where the last that was read so has the same bytes, that one is returned. */
    alike<T>(read: (reader: WireReader, limit: number) => T, limit: number): T {
        const start = this.position;
        const last = this.latest.get(read);
        const isAsLong = last !== undefined && last.limit - last.start === limit - start;
        if (isAsLong && this.bytes.compare(this.bytes, start, limit, last.start, last.limit) === 0) {
            this.position = limit;
            return last.value as T;
        }
        const value = read(this, limit);
        this.latest.set(read, { start, limit, value });
        return value;
    }

    /** Passes a value over. @param type the lowest three bits of its field's head */
    skip(type: number): void {
        if (type === 0) this.integer();
        else if (type === 1) this.position += 8;
        else if (type === 2) this.position = this.limit();
        else if (type === 5) this.position += 4;
        else throw new RangeError(`protobuf has a value of type ${type}; expected 0, 1, 2 or 5`);
    }

    private remembered(start: number, limit: number): string {
        const { bytes, memory } = this;
        const [first = 0, middle = 0, last = 0] = [bytes[start], bytes[(start + limit) >> 1], bytes[limit - 1]];
        const place = ((limit - start) * 7 + first * 31 + middle * 17 + last * 131) % MEMORY;
        const known = memory[place];
        if (known !== undefined && this.says(known, start, limit)) return known;
        return (memory[place] = bytes.toString("utf8", start, limit));
    }

    /** Whether these bytes are this text, and all of them ASCII. */
    private says(text: string, start: number, limit: number): boolean {
        if (text.length !== limit - start) return false;
        for (let index = 0; index < text.length; index++) {
            const byte = this.bytes[start + index];
            if (byte !== text.charCodeAt(index) || byte >= ASCII) return false;
        }
        return true;
    }
}
