#!/bin/bash
# Builds signed repositories of tiny packages in the current directory. $1 is deb or rpm. Needs the lab's REPOSITORY_FUNCTIONS.
format=$1
top=$PWD

# package NAME VERSION [DEPENDENCY MINIMUM]: its binary prints its version, and its installation runs /etc/hook-NAME if that exists.
package() {
    local tree=$top/build/$1-$2 hook="[ ! -e /etc/hook-$1 ] || . /etc/hook-$1"
    printf '#!/bin/sh\necho v%s\n' "$2" | install -D /dev/stdin "$tree/usr/bin/$1"
    echo "# $2" | install -D -m 0644 /dev/stdin "$tree/usr/lib/systemd/system/kubelet.service.d/10-$1.conf"
    if [ "$format" = deb ]; then
        printf '#!/bin/sh\n%s\n' "$hook" | install -D /dev/stdin "$tree/DEBIAN/postinst"
        build_deb "$tree" "$1" "$2" ${3:+"$3 (>= $4)"}
        return
    fi
    cat >"$tree.spec" <<END
Name: $1
Version: ${2%-*}
Release: ${2#*-}
Summary: test
License: MIT
BuildArch: noarch
AutoReqProv: no
Provides: /bin/sh
${3:+Requires: $3 >= $4}
%description
%post
$hook
%files
/usr/bin/$1
/usr/lib/systemd/system/kubelet.service.d/10-$1.conf
END
    HOME=$top/build rpmbuild --quiet -bb --buildroot "$tree" --define "_rpmdir $PWD" --define "_rpmfilename $1_$2.rpm" "$tree.spec"
}

kubernetes() {
    package kubeadm "$1" cri-tools "${1%.*-*}.0"
    package kubelet "$1"
    package kubectl "$1"
}

enter() { mkdir -p "$top/$1/$format" && cd "$top/$1/$format" || exit; }

publish() {
    [ "$format" = rpm ] || { index_debs; return; }
    HOME=$top/build rpmsign --define '_gpg_name packages@lab.test' --define "__gpg $(command -v gpg)" --addsign ./*.rpm
    createrepo_c --quiet .
}

new_key "$top/key.asc"
enter core:/stable:/v1.35
package cri-tools 1.35.0-1.1
kubernetes 1.35.4-1.1
kubernetes 1.35.5-1.1
publish
enter core:/stable:/v1.36
package cri-tools 1.36.0-1.1
kubernetes 1.36.3-1.1
package kubelet 1.36.3-2.1
package kubelet 1.36.30-1.1
package kubeadm 1.36.4-1.1 absent 1
publish
[ "$format" = rpm ] || exit 0

enter os
for name in glibc utility haproxy keepalived database; do
    package $name 1-1
    package $name 2-1
done
package dependent 1-1
package dependent 2-1 kubelet 1.35.5
publish
cat >updateinfo.xml <<END
<updates><update type="security"><id>TEST-1</id><title>test</title><pkglist><collection>
$(printf '<package name="%s" epoch="0" version="2" release="1" arch="noarch"/>' glibc haproxy database)
</collection></pkglist></update></updates>
END
modifyrepo_c updateinfo.xml repodata
