# Includes: packageState.sh automaticReboots.sh

# Needs packageState.sh and automaticReboots.sh.
automatic_reboots
unconfigured=$(unconfigured_packages)
stale_services | sed 's/^/stale /'
sed -n 's/^./unconfigured &/p' <<<"$unconfigured"
boot_faults <<<"$unconfigured" | sed 's/^/boot /'
