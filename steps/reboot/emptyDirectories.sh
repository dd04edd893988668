# Inputs: directories

# Prints the index of each of `directories` that has nothing but directories, sockets and pipes in it. A directory that
# is missing, or cannot be read to its end, is not printed.
for index in "${!directories[@]}"; do
    directory=${directories[index]}
    [[ $directory == /* && -d $directory ]] || continue
    found=$(find "$directory/" ! -type d ! -type s ! -type p -print -quit 2>/dev/null) || continue
    [ -n "$found" ] || echo "$index"
done
