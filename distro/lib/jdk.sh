# SPDX-License-Identifier: Apache-2.0
# Selects the JDK for a script that has set $home and $self. Sets java_home, java_version and java_release, or exits.
# shellcheck shell=sh disable=SC2034,SC2154 # those scripts share its variables
user=$(id -u)

# Returns whether only root and this user can change an absolute path, as far as it exists; sets unsafe if not. Others
# may write to a sticky directory, such as /tmp. In a user namespace, root is the owner of /.
is_safe() {
    part=$1 root_user=
    set -- /
    while [ -n "$part" ]; do
        if [ -e "$part" ] || [ -L "$part" ]; then set -- "$@" "$part"; fi
        part=${part%/*}
    done
    entries=$(LC_ALL=C ls -ldn -- "$@" 2>/dev/null) || return
    while read -r mode _ owner _ _ _ _ _ part; do
        root_user=${root_user:-$owner} last_mode=$mode
        case $owner in 0 | "$user" | "$root_user") ;; *) unsafe="$part belongs to another user" && return 1 ;; esac
        case $mode in l* | d????????[tT]*) ;; ?????w* | ????????w*) unsafe="other users can write to $part" && return 1 ;; esac
    done <<END
$entries
END
}

# Selects the JDK in $1 if it is Java 25 or later, and older than the selected one, because the tests run on 25. With a
# second argument, nobody has asked for it, so its path must be safe.
consider() {
    [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 0
    while IFS='="' read -r key _ release _ && [ "$key" != JAVA_VERSION ]; do :; done <"$1/release"
    major=${release%%[!0-9]*}
    [ "${major:-0}" -ge 25 ] && { [ -z "$java_home" ] || [ "$major" -lt "$java_version" ]; } || return 0
    [ -z "$2" ] || { is_safe "$1/bin/java" && is_safe "$1/lib/modules"; } || return 0
    java_home=$1 java_version=$major java_release=$release
}
java_home='' java_version=''
consider "${KVORUM_JAVA_HOME:-${JAVA_HOME:-/nonexistent}}"
[ -n "$KVORUM_JAVA_HOME$java_home" ] || consider "$home/runtime" # the Debian package has one
if [ -z "$KVORUM_JAVA_HOME$java_home" ]; then
    java=$(command -v java) && java=$(readlink -f "$java") && consider "${java%/bin/java}"
    for jdk in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/*jdk* /Library/Java/JavaVirtualMachines/*/Contents/Home \
        "${HOME:-/nonexistent}"/.sdkman/candidates/java/*; do
        [ "$java_version" != 25 ] || break
        [ -L "$jdk" ] || consider "$jdk" found
    done
    # With macOS, jenv and asdf, java is a stub. Querying it starts a JVM, so that comes last.
    if [ "$java_version" != 25 ] && [ -n "$java" ] && [ ! -r "${java%/bin/java}/release" ]; then
        jdk=$(java -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p')
        consider "${jdk:-/nonexistent}"
    fi
fi
if [ -z "$java_home" ]; then
    [ -n "$KVORUM_JAVA_HOME" ] && advice="KVORUM_JAVA_HOME=$KVORUM_JAVA_HOME is not one" ||
        advice='found none on the PATH, in JAVA_HOME, or in a secure path below /usr/lib/jvm'
    printf '%s: needs a JDK 25 or newer, but %s\n' "${self##*/}" "$advice" >&2
    exit 1
fi
