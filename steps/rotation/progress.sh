# Inputs: rotation

# Prints how far this host is in a rotation; nothing if it takes part in none.
if [ -e "$rotation" ]; then
    cat "$rotation/about" || exit 1
    for name in applied "done"; do [ ! -e "$rotation/$name" ] || echo "$name $(<"$rotation/$name")"; done
fi
