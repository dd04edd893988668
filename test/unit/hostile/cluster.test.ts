import assert from "node:assert/strict";
import { z } from "zod";
import { type ClusterConfig, clusterSchema } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { parseConfig } from "../../../model/parseConfig";
import type { HostScript } from "../../../steps/hostScript";
import { type Accepted, acceptedTexts, validText, withoutStacks } from "./acceptedTexts";
import { assertArrive, wordsOf } from "./askBash";
import { CLUSTER_STEPS, previewCluster } from "./renderCluster";
import { validClusters } from "./rightConfigs";
import { type StringKey, stringKeys, textAt, withText } from "./stringKeys";
import { structureOf } from "./structure";

type Texts = readonly (readonly [key: Accepted, text: string])[];

const keys = stringKeys(clusterSchema);
/**
 * These keys also accept a NUL or a lone surrogate, which bash cannot carry. Such a text passes through bash only as the renderers
 * write it.
 */
const SERIALIZED =
    /\.(ca|expression)$|\.(extraArgs|featureGates|files|oidc|extraConfig|dropIns|runtimes|power\.options)\.|^pools\.\[\]\.kubelet\./;
const fitsBash = (text: string) => !text.includes("\0") && !/\p{Surrogate}/u.test(text);
const withTexts = (valid: unknown, texts: Texts) =>
    texts.reduce<unknown>((input, [{ key }, text]) => withText(input, key.path, text), valid);

/** By top-level key, a schema that ignores all others. */
const SECTIONS = Object.fromEntries(
    Object.entries(clusterSchema.shape).map(([name, schema]) => [name, z.object({ [name]: schema })]),
);

function unlessRefused<T>(parse: () => T): T | undefined {
    try {
        return withoutStacks(parse);
    } catch (error) {
        if (error instanceof ConfigError) return undefined;
        throw error;
    }
}

/** Checks that the hostile texts which a preview accepts stay plain values in every step's settings and files. */
class Previews {
    private readonly right: ReadonlyMap<string, HostScript>;
    private readonly structures: Record<string, readonly string[]> = {};
    private readonly seenFiles = new Set<string>();
    private readonly readers = new Map<Accepted, readonly string[]>();
    /** The steps' settings, and the lines of their files. */
    readonly rendered = new Set<string>();
    /** The lines of step bodies, each with the original line. */
    readonly lines = new Map<string, string>();

    constructor(private readonly input: unknown) {
        const config = previewCluster(input);
        this.right = new Map(Object.entries(CLUSTER_STEPS).map(([name, render]) => [name, render(config)]));
    }

    /** Tests one string for each key in a single configuration, except the strings that cross-field rules refuse. */
    tryTexts(texts: Texts): void {
        let taken = texts;
        let config = this.preview(taken);
        for (const fits of [(text) => this.fitsSection(text), (text) => this.preview([text])]) {
            if (config !== undefined) break;
            taken = taken.filter(fits);
            config = this.preview(taken);
        }
        assert.ok(config, "texts that are taken one by one are refused together; change rightConfigs.ts");
        const steps = new Set(taken.flatMap((text) => this.readersOf(text)));
        for (const name of steps) this.compare(name, CLUSTER_STEPS[name]!(config), taken);
    }

    /** Parses the configuration with these strings; undefined if it is refused. */
    private preview(texts: Texts): ClusterConfig | undefined {
        return unlessRefused(() => previewCluster(withTexts(this.input, texts)));
    }

    /**
     * A cheap pre-filter: a string that its top-level section refuses is also refused by the much slower full preview.
     */
    private fitsSection(text: Texts[number]): boolean {
        const section = SECTIONS[text[0].key.path[0]!]!;
        return unlessRefused(() => parseConfig(section, withTexts(this.input, [text]), "section")) !== undefined;
    }

    /**
     * The steps that contain a key's text, so that the others need not be rendered again. All steps, if the text is
     * valid only together with another key, like a pool's name.
     */
    private readersOf(text: Texts[number]): readonly string[] {
        const known = this.readers.get(text[0]);
        if (known !== undefined) return known;
        const config = this.preview([text]);
        if (config === undefined) return Object.keys(CLUSTER_STEPS);
        const readers = Object.entries(CLUSTER_STEPS)
            .filter(([name, render]) => JSON.stringify(render(config)) !== JSON.stringify(this.right.get(name)))
            .map(([name]) => name);
        this.readers.set(text[0], readers);
        return readers;
    }

    private compare(name: string, script: HostScript, texts: Texts): void {
        const valid = this.right.get(name)!;
        const message = () =>
            `${name} with ${texts.map(([{ path }, text]) => `${path}: ${JSON.stringify(text)}`).join("\n")}`;
        const [found, wanted] = [structureOf(script), (this.structures[name] ??= structureOf(valid))];
        if (found.join("\n") !== wanted.join("\n")) assert.deepEqual(found, wanted, message());
        for (const value of Object.values(script.settings ?? {}).flat()) this.rendered.add(String(value));
        // UTF-8 has no lone surrogate, so a file gets U+FFFD for it.
        for (const { content } of script.files ?? []) {
            if (this.seenFiles.has(content)) continue;
            this.seenFiles.add(content);
            for (const line of Buffer.from(content).toString().split("\n")) this.rendered.add(line);
        }
        if (script.body === valid.body) return;
        const [lines, before] = [script, valid].map(({ body }) => body.split("\n"));
        assert.equal(lines!.length, before!.length, message());
        lines!.forEach((line, index) => {
            if (line !== before![index]) this.lines.set(line, before![index]!);
        });
    }
}

describe("hostile text in a cluster's configuration", function () {
    // Three minutes of synchronous work. A timeout cannot interrupt it, and would only fail it afterwards on a busy machine.
    this.timeout(0);

    before(function () {
        if (process.platform === "win32") this.skip();
    });

    it("has a valid text to compare with at every key", () => {
        const without = keys.filter((key) => validText(validClusters, key) === undefined);
        assert.deepEqual(
            without.map(({ path }) => path.join(".")),
            [],
            "write one into rightConfigs.ts",
        );
    });

    it("is refused, or stays a plain value in every step @simulation", () => {
        const texts = new Set<string>();
        const previews = validClusters.map((valid, index) => {
            const keysOfCluster = keys.filter((key) => homeOf(key) === index);
            const accepted = keysOfCluster.map((key) => acceptedTexts(key, validText(validClusters, key)!));
            for (const { path, all } of accepted)
                for (const text of SERIALIZED.test(path) ? all.filter(fitsBash) : all) texts.add(text);
            const preview = new Previews(valid);
            const rounds = Math.max(...accepted.map(({ texts }) => texts.length));
            for (let round = 0; round < rounds; round++) {
                const still = accepted.filter(({ texts }) => round < texts.length);
                preview.tryTexts(still.map((key) => [key, key.texts[round]!]));
            }
            return preview;
        });
        for (const text of previews.flatMap(({ rendered }) => [...rendered])) texts.add(text);
        assertArrive([...texts]);
        const lines = previews.flatMap((preview) => [...preview.lines]);
        assert.deepEqual(wordsOf(lines.map(([line]) => line)), wordsOf(lines.map(([, before]) => before)));
    });
});

/** The first valid configuration that sets a key. */
function homeOf({ path }: StringKey): number {
    const first = validClusters.findIndex((input) => textAt(input, path) !== undefined);
    return Math.max(first, 0);
}
