# Prints what restores have left here: `claim` and whose it is, `restored` with the run whose data waits, `before` with each run that has kept
# data, the newest last.
printf 'claim %s\n' "$(cat "$file" 2>/dev/null)"
[ ! -e "$drained" ] || echo drained
[ ! -e "$rotation" ] || echo rotating
for own in "$own_file"*; do [[ ! -e $own || $own == *.new ]] || echo "adopting ${own#"$own_file"}"; done
cd "$data" 2>/dev/null || exit 0
for kind in restored before; do
    ls -d -tcr "$kind"-* 2>/dev/null | sed "s/^$kind-/$kind /"
done
true
