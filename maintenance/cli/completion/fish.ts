import type { CompletedCommand, CompletedOption } from "./commandTree";

const HOSTS = quote("(commandline -op | quorate completion fish --hosts 2>/dev/null)");

/** For fish 3 and later. */
export function fishCompletions(commands: readonly CompletedCommand[]): string {
    const lines = commands.flatMap(({ name, meaning, options, words, hostsAfter }) => {
        const after = `complete -c quorate -n ${quote(`__fish_seen_subcommand_from ${name}`)}`;
        return [
            `complete -c quorate -n __fish_use_subcommand -a ${name} -d ${quote(meaning)}`,
            ...(words.length === 0 ? [] : [`${after} -a ${quote(words.join(" "))}`]),
            ...hostsAfter.map(
                (word) =>
                    `complete -c quorate -n ${quote(`__fish_seen_subcommand_from ${name}; and __fish_seen_subcommand_from ${word}`)} -a ${HOSTS}`,
            ),
            ...options.map((option) => `${after} ${optionText(option)}`),
        ];
    });
    return [
        "# Completions of quorate for fish: quorate completion fish >~/.config/fish/completions/quorate.fish",
        "complete -c quorate -f",
        ...lines,
        "",
    ].join("\n");
}

function optionText({ flags, meaning, value }: CompletedOption): string {
    const names = flags.map((flag) => (flag.startsWith("--") ? `-l ${flag.slice(2)}` : `-s ${flag.slice(1)}`));
    const takes = value.kind === "choice" ? ["-x", "-a", quote(value.choices.join(" "))] : VALUES[value.kind];
    return [...names, ...takes, `-d ${quote(meaning)}`].join(" ");
}

const VALUES = {
    none: [],
    word: ["-x"],
    host: ["-x", "-a", HOSTS],
    file: ["-r", "-F"],
    folder: ["-x", "-a", quote("(__fish_complete_directories)")],
};

/** These are fish's only two escapes in single quotes. */
function quote(text: string): string {
    return `'${text.replace(/[\\']/g, "\\$&")}'`;
}
