# Brings what the stores and the webhook ask for. Needs steps.sh; reads secrets: a line for curl, or an empty one, then rclone's file.
IFS= read -r webhook
put_file 0600 /var/lib/quorate/snapshots/stores.conf
if [ -n "$webhook" ]; then
    put_file 0600 /var/lib/quorate/snapshots/webhook <<<"$webhook"
elif [ -e /var/lib/quorate/snapshots/webhook ]; then
    changed "webhook removed"
    rm -f /var/lib/quorate/snapshots/webhook
fi
