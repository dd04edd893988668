# Inputs: seconds
# Includes: ../retry.sh clients.sh

# Waits for the token controller to fill the Secrets that renewSecrets.sh has emptied, and prints those that are still empty. After a
# restore, that controller starts only when the previous leader's lease has expired. Needs clients.sh and retry.sh.

# shellcheck disable=SC2317 # called by retry
have_tokens() {
    local found
    found=$(api get secrets -A --field-selector type=kubernetes.io/service-account-token -o go-template='{{range .items}}{{if not .data.token}}{{.metadata.namespace}}/{{.metadata.name}} {{end}}{{end}}') || return
    empty=$found
    [ -z "$empty" ]
}

retry "$seconds" 1 have_tokens || :
printf %s "${empty?the Secrets with service account tokens could not be listed}"
