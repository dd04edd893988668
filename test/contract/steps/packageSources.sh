#!/bin/bash
# Publishes the repositories `main`, `security` and `vendor` in /srv/www, and subscribes the host to them. Each has version 2 of packages
# that the host has in version 1. Needs $format and `package` of packageRepositories.sh. Later scripts get /etc/sources.sh.
set -e
: "${format:?}"
cat >/etc/sources.sh <<'END'
export GNUPGHOME=/srv/gnupg
# Everything is signed in 2020, while the key `expired` was valid.
gpg() { command gpg --quiet --batch --passphrase '' --faked-system-time 20200102T000000! "$@" 2>/dev/null; }
# sign REPOSITORY KEY [FIELD]
sign() (
    cd "/srv/www/$1"
    if [ ! -e dists ]; then
        gpg --local-user "$2" --yes --armor --detach-sign repodata/repomd.xml
        return
    fi
    cd dists/*
    index=main/binary-all/Packages
    printf '%s\n' "Suite: ${PWD##*/}" 'Architectures: all' 'Components: main' 'Date: Thu, 02 Jan 2020 00:00:00 UTC' ${3:+"$3"} SHA256: \
        " $(sha256sum <$index | cut -c-64) $(stat -c %s $index) $index" | gpg --local-user "$2" --clearsign >InRelease
)
# sign_packages REPOSITORY KEY
sign_packages() (
    cd "/srv/www/$1"
    rpmsign --define "_gpg_name $2" --define "__gpg /usr/bin/gpg" --define '_gpg_sign_cmd_extra_args --faked-system-time 20200102T000000!' \
        --addsign ./*.rpm >/dev/null 2>&1
    createrepo_c --quiet .
)
END
# shellcheck source=/dev/null
. /etc/sources.sh
mkdir -m 0700 "$GNUPGHOME"
gpg --quick-generate-key current rsa2048 sign never
gpg --quick-generate-key unknown rsa2048 sign never
gpg --quick-generate-key expired rsa2048 sign 1y
gpg --armor --export current expired >/srv/keys.asc

# repository NAME ADDRESS SUITE_OR_ID PACKAGE...
repository() {
    local url=http://user:secret@$2/$1 name file
    mkdir -p "/srv/www/$1" && cd "/srv/www/$1"
    for name in "${@:4}"; do
        package "$name" 1-1
        mv ./*_1-1.* /srv/installed
        # shellcheck disable=SC2046
        package "$name" 2-1 $([ "$name" != plugin ] || echo agent 2)
    done
    if [ "$format" = rpm ]; then
        sign_packages "$1" current
        printf '%s\n' "[$3]" "baseurl=$url" gpgcheck=1 repo_gpgcheck=1 gpgkey=file:///srv/keys.asc >"/etc/yum.repos.d/$1.repo"
    else
        mkdir -p "dists/$3/main/binary-all"
        for file in *.deb; do
            dpkg-deb --field "$file"
            printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c-64)"
        done >"dists/$3/main/binary-all/Packages"
        echo "deb [signed-by=/srv/keys.asc arch=all] $url $3 main" >"/etc/apt/sources.list.d/$1.list"
    fi
    sign "$1" current
}

mkdir /srv/installed
if [ "$format" = rpm ]; then
    rm /etc/yum.repos.d/*
    rpm --erase dependent glibc utility haproxy keepalived database
    printf '%s\n' best=True retries=1 'exclude=haproxy keepalived' >>/etc/dnf/dnf.conf
    repository main 127.0.0.1 os glibc plugin keepalived
    repository security 127.0.0.2 appstream openssl haproxy
    repository vendor 127.0.0.3 vendor agent
    cd /srv/www/security
    cat >updateinfo.xml <<END
<updates><update type="security"><id>TEST-1</id><title>test</title><pkglist><collection>
$(printf '<package name="%s" epoch="0" version="2" release="1" arch="noarch"/>' openssl haproxy)
</collection></pkglist></update></updates>
END
    modifyrepo_c updateinfo.xml repodata
    sign security current
    rpm --upgrade /srv/installed/*
else
    rm /etc/apt/sources.list.d/*
    echo 'Acquire::Retries::Delay "false"; Acquire::Languages "none";' >/etc/apt/apt.conf
    repository main 127.0.0.1 stable base-files plugin keepalived
    repository security 127.0.0.2 stable-security openssl haproxy
    repository vendor 127.0.0.3 stable agent
    dpkg --install /srv/installed/*
    apt-mark hold haproxy keepalived
fi
