# Inputs: crash_directories

# Functions that read why the previous boot ended. They change nothing.
previous_journal() { timeout 10 journalctl --boot=-1 --no-pager --quiet "$@" 2>/dev/null; }

# A panic never reaches the journal. pstore and kdump save the kernel log after the journal's last entry.
crash_log() {
    local since
    since=$(previous_journal --lines 1 --output short-unix | awk -F . 'NR == 1 { print $1 }')
    [[ $since =~ ^[0-9]+$ ]] || since=$(awk '$1 == "btime" { print $2 - 3600 }' /proc/stat)
    timeout 5 find "${crash_directories[@]}" -maxdepth 4 -type f -newermt "@$since" \
        \( -name dmesg.txt -o -name 'dmesg.[0-9]*' -o -name vmcore-dmesg.txt -o -name 'dmesg-*' \) \
        ! -name '*.enc.z' -printf '%s %p\n' 2>/dev/null | sort -n | tail -n 1 | cut -d ' ' -f 2-
}

# Fails if the journal does not have the previous boot, unless there is a crash log.
ended_abruptly() {
    local last
    [ -z "$(crash_log)" ] || return 0
    last=$(previous_journal --lines 300 --output cat)
    [ -n "$last" ] && ! grep -qE '^(Journal stopped|Shutting down\.|System is (rebooting|powering down|halting))' <<<"$last"
}

# A stack trace is longer than the end that is shown, so the lines that name the fault come first.
previous_kernel_log() {
    local file log
    file=$(crash_log)
    if [ -n "$file" ]; then
        echo "from $file:"
        log=$(tail -n 2000 "$file" | tr -d '\0')
    else
        log=$(previous_journal --dmesg --lines 2000 --output short-iso --no-hostname)
    fi
    [ -n "$log" ] || return 0
    head -n -15 <<<"$log" | grep -aE 'Kernel panic|BUG:|Oops:|hard LOCKUP|Machine check' | tail -n 3
    tail -n 15 <<<"$log"
}
