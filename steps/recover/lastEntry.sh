# Prints `last TERM INDEX` of the newest entry in the log of this host's etcd member. Without quorum the member asks for votes again and again,
# and writes each time with which entry. Prints nothing when the member does not run.
# A leader steps down within two election timeouts, and a follower campaigns within two more. The timeout is read from the member's manifest or
# unit, because the configured one may still be staged.
milliseconds=$(member_setting election-timeout | grep -x '[0-9]*')
follow_member $((15 + 5 * ${milliseconds:-1000} / 1000)) |
    sed -n -E '/\[logterm: [0-9]+, index: [0-9]+\] sent /{s/.*\[logterm: ([0-9]+), index: ([0-9]+)\] sent .*/last \1 \2/p;q}'
