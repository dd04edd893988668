# Inputs: configuration
# Requires: declaredSettings.sh ../steps.sh

declares manifests "$configuration"
# If a change was interrupted and then reverted, Pulumi does not rerun the member's step, whose recorded script is the reverted one.
if [ -e applying ] && [ "$(cat applied 2>/dev/null)" = "$configuration" ]; then
    changed "interrupted settings reverted"
    install_declared
fi
