# Inputs: restart_seconds seconds has_begun() start_member()
# Requires: layoutClients.sh ../retry.sh

# Waits until a new member has caught up, and then leaves it to its installer's own configuration. It is still a learner, so a restart
# affects neither quorum nor clients. Idempotent. Needs the functions of its process, and `store`.
# shellcheck disable=SC2317 # called by retry
is_serving() { said=$(store endpoint status 2>&1); }
start_member || exit 1
retry "$seconds" 1 is_serving && has_begun && retry "$restart_seconds" 0.5 is_serving && exit
echo "its new etcd member does not serve: $(tail -n 1 <<<"$said")" >&2
exit 1
