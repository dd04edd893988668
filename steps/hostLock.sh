# Steps of `pulumi up` hold the host's lock alone. Changes of maintenance share it: the cluster's lock orders them, and a run that is
# resumed must not take its own change for such a step. Gates have waited for steps; a long wait here would outlast what they have seen.
(umask 077; : >>/run/quorate.lock)
exec 200>>/run/quorate.lock
flock --shared --wait 3 200 || { echo 'a step of `pulumi up` is in progress on this host; resume when it has finished' >&2; exit 1; }
