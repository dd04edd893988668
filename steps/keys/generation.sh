# generation_of CERTIFICATE: how often the CA was rotated, which its name says. Of a bundle, the CA that signs.
generation_of() { openssl x509 -in "$1" -noout -subject | sed -n 's/.*-generation-\([0-9][0-9]*\)$/\1/p' | grep . || echo 0; }
