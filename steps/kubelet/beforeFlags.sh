# Inputs: flags
# Requires: ../steps.sh

# Runs before kubelet's files are replaced. Needs steps.sh.
# kubelet parses its flags before it prints its version. A node that has not joined has no running kubelet that could be rolled back.
if [ ${#flags[@]} != 0 ]; then
    said=$(timeout 60 kubelet "${flags[@]}" --version 2>&1) ||
        refuse "kubelet rejects its flags; correct kubeletExtraArgs and run pulumi up again. It printed: $(tail -n 1 <<<"$said" | cut -c1-600)"
fi
