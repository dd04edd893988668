import type { CompletedCommand, Value } from "./commandTree";

/** For bash 3.2 and later, without the package bash-completion. */
export function bashCompletions(commands: readonly CompletedCommand[]): string {
    const names = commands.map(({ name }) => name);
    const values = commands.flatMap(({ name, options }) =>
        options
            .filter(({ value }) => value.kind !== "none")
            .map(
                ({ flags, value }) =>
                    `        ${flags.map((flag) => `"${name} ${flag}"`).join("|")}) ${reply(value)}; return ;;`,
            ),
    );
    const words = commands.map(({ name, options, words, hostsAfter }) => {
        const all = [...words, ...options.flatMap(({ flags }) => flags.slice(-1))];
        const hosts = hostsAfter.length === 0 ? "" : `; _quorate_hosts ${hostsAfter.join(" ")}`;
        return `        ${name}) ${reply({ kind: "choice", choices: all })}${hosts} ;;`;
    });
    return `# Completions of quorate for bash; load them with: source <(quorate completion bash)
# Adds host names, if the command line has one of the arguments.
_quorate_hosts() {
    local each
    [[ $word != -* ]] || return 0
    for each; do
        [[ " \${COMP_WORDS[*]:1:COMP_CWORD-1} " == *" $each "* ]] || continue
        COMPREPLY+=($(compgen -W "$(printf '%s\\n' "\${COMP_WORDS[@]}" | quorate completion bash --hosts 2>/dev/null)" -- "$word"))
        return 0
    done
}
_quorate() {
    local word=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD - 1]} command= given
    COMPREPLY=()
    for given in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        case $given in ${names.join("|")}) command=$given; break ;; esac
    done
    case "$command $before" in
${values.join("\n")}
    esac
    case $command in
        "") ${reply({ kind: "choice", choices: [...names, "--help", "--version"] })} ;;
${words.join("\n")}
    esac
}
complete -F _quorate quorate
`;
}

/** File names are completed one per line, so that they keep their spaces. */
function reply(value: Value): string {
    if (value.kind === "choice") return `COMPREPLY=($(compgen -W "${value.choices.join(" ")}" -- "$word"))`;
    if (value.kind === "host") return '_quorate_hosts "$command"';
    if (value.kind === "none" || value.kind === "word") return ":";
    const files = `local IFS=$'\\n'; COMPREPLY=($(compgen -${value.kind === "file" ? "f" : "d"} -- "$word"))`;
    return `${files}; compopt -o filenames 2>/dev/null`;
}
