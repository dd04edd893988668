# Prints `file <path>`, then what is public in it: PEM blocks of certificates, or a kubeconfig's client certificate in base64. Private
# keys stay on the host.
for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /var/lib/kubelet/pki/{kubelet-{client,server}-current.pem,kubelet.crt} \
    /etc/haproxy/quorate/certificates/{ca.crt,endpoint.pem,front-proxy-client.pem}; do
    [ -e "$file" ] && echo "file $file" && sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$file"
done
for name in admin super-admin controller-manager scheduler kubelet; do
    file=/etc/kubernetes/$name.conf
    [ -e "$file" ] && echo "file $file" && sed -n 's/^ *client-certificate-data: *//p' "$file"
done
true
