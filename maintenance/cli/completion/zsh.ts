import { shellQuote } from "../../../steps/shellQuote";
import type { CompletedCommand, CompletedOption } from "./commandTree";

/** The completion script for zsh's completion system (compinit). */
export function zshCompletions(commands: readonly CompletedCommand[]): string {
    const described = commands.map(({ name, meaning }) => `        ${shellQuote(`${name}:${meaning}`)}`);
    const cases = commands.map(({ name, options, words, hostsAfter }) => {
        const specs = [
            ...options.flatMap(specsOf),
            ...(words.length === 0 ? [] : [shellQuote(`1:word:(${words.join(" ")})`)]),
            ...(hostsAfter.length === 0 ? [] : [shellQuote(`*${ACTIONS.host}`)]),
        ];
        return `        ${name}) _arguments -S \\\n            ${specs.join(" \\\n            ")} ;;`;
    });
    return `#compdef quorate
# Completions of quorate for zsh; load them after compinit with: source <(quorate completion zsh)
_quorate_hosts() {
    compadd -- $(print -rl -- "\${(@Q)given}" | quorate completion zsh --hosts 2>/dev/null)
}
_quorate() {
    local -a commands given
    given=("\${words[@]}")
    commands=(
${described.join("\n")}
    )
    if (( CURRENT == 2 )); then
        _describe command commands
        return
    fi
    shift words
    (( CURRENT-- ))
    case $words[1] in
${cases.join("\n")}
    esac
}
compdef _quorate quorate
`;
}

function specsOf({ flags, meaning, value }: CompletedOption): string[] {
    const text = meaning.replace(/[\\[\]:]/g, "\\$&");
    const action = value.kind === "choice" ? `:value:(${value.choices.join(" ")})` : ACTIONS[value.kind];
    return flags.map((flag) => shellQuote(`*${flag}[${text}]${action}`));
}

const ACTIONS = {
    none: "",
    word: ":value: ",
    host: ":host:_quorate_hosts",
    file: ":file:_files",
    folder: ":folder:_files -/",
};
