# Inputs: beginning drop_in held unit

# Follows asUnit.sh for another installer's unit, whose own files are never edited. $drop_in makes the unit obey $held and $beginning, and
# exists only while one of them does.
has_member() { [ "$(timeout 30 systemctl show --property=LoadState --value "$unit")" = loaded ]; }
forbid_start() {
    # A later EnvironmentFile overrides the installer's. A new member reports its start only once it has received the whole database.
    mkdir -p "${held%/*}" "${drop_in%/*}" &&
        printf '[Unit]\nConditionPathExists=!%s\n\n[Service]\nEnvironmentFile=-%s\nTimeoutStartSec=infinity\n' "$held" "$beginning" >"$drop_in.new" &&
        sync -d "$drop_in.new" && mv -f "$drop_in.new" "$drop_in" && sync -f "$drop_in" && timeout 60 systemctl daemon-reload &&
        : >>"$held" && sync -d "$held" "${held%/*}"
}
allow_start() { rm -f "$held" && remove_drop_in; }
has_begun() { rm -f "$beginning" && remove_drop_in; }
remove_drop_in() {
    [[ -d ${drop_in%/*} && ! -e $held && ! -e $beginning ]] || return 0
    rm -f "$drop_in" "$drop_in.new" && timeout 60 systemctl daemon-reload && rmdir --ignore-fail-on-non-empty "${drop_in%/*}"
}
# It may contain secrets.
member_config() {
    local file
    timeout 30 systemctl show --property=ExecStart,Environment "$unit"
    timeout 30 systemctl show --property=EnvironmentFiles --value "$unit" | while read -r file _; do cat "$file" 2>/dev/null && echo; done
}
