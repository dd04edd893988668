# Inputs: folder harmless

# The files of a node's kubelet settings, and their top-level fields. Needs $folder and $harmless.
current=$folder/settings.conf
# What kubelet runs with, or will at its next start. It reads only *.conf.
working=$folder/settings.working
kubelet_state=/var/lib/quorate/kubelet
# All declared settings, for as long as some of them wait for a drain.
staged_settings=$kubelet_state/staged

# on_fields PROGRAM OLD NEW: runs an awk program, which finds each field's text in old and new, and their order in names.
on_fields() {
    awk -v harmless=" apiVersion kind ${harmless[*]} " '
        function is_harmless(name) { return index(harmless, " " name " ") }
        function trimmed(text) { sub(/\n+$/, "", text); return text }
        function differs(name) { return trimmed(old[name]) != trimmed(new[name]) }
        FNR == 1 { name = "" }
        /^(#|---)/ { next }
        /^[^ \t-]/ { name = $0; sub(/:.*/, "", name); gsub(/[^A-Za-z0-9]/, "", name); if (!seen[name]++) names[++count] = name }
        { if (is_old) old[name] = old[name] $0 "\n"; else new[name] = new[name] $0 "\n" }
        END { for (i = 1; i <= count; i++) { name = names[i]; '"$1"' } }' "$3" is_old=1 "$2"
}

# has_same_fields FILE FILE
has_same_fields() { [ -f "$1" ] && [ -f "$2" ] && [ -z "$(on_fields 'if (differs(name)) print name' "$1" "$2")" ]; }

# drain_fields OLD NEW: prints the fields whose change needs a drain.
drain_fields() { on_fields 'if (differs(name) && !is_harmless(name)) print name' "$1" "$2"; }

# with_harmless_fields OLD NEW: prints the harmless fields of NEW, and all others of OLD.
with_harmless_fields() { on_fields 'printf "%s", is_harmless(name) ? new[name] : old[name]' "$1" "$2"; }

# copy_settings SOURCE DESTINATION: atomically.
copy_settings() {
    (umask 077; cat "$1" >"$2.new")
    sync -d "$2.new"
    mv -f "$2.new" "$2"
}

# kubelet does not start with the state of another policy or reservation. It must be stopped, or it writes the files again.
remove_manager_state() { rm -f /var/lib/kubelet/{cpu,memory}_manager_state; }
