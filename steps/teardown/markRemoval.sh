# A host with this file is neither rolled back nor set up again before it has been reset.
: >/var/lib/quorate/removing
sync -d /var/lib/quorate/removing /var/lib/quorate
