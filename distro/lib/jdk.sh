# SPDX-License-Identifier: Apache-2.0
# For the scripts in bin, which set $home. Finds a JDK and sets java_home and java_version; exits if there is none.
# Sets cache to a private directory for the class archive, and opens closed standard streams. If there is no such
# directory because others could change it, distrust has the reason. With read_only_cache, none is created.

# Returns whether only root and this user can change where an absolute path leads, as far as it exists; sets distrust if
# not.
# Every directory and link on the way must belong to one of them. Others may write only to a sticky directory, such as
# /tmp, in which they cannot replace the entries of this user. In a user namespace, root is the owner of /.
is_safe() {
    part=$1
    set -- /
    while [ -n "$part" ]; do
        if [ -e "$part" ] || [ -L "$part" ]; then
            set -- "$@" "$part"
        fi
        part=${part%/*}
    done
    entries=$(LC_ALL=C ls -ldn -- "$@" 2>/dev/null) || return
    root=
    while read -r mode none owner none none none none none part; do
        root=${root:-$owner}
        case $owner in
        0 | "$user" | "$root") ;;
        *) distrust="$part belongs to another user" && return 1 ;;
        esac
        case $mode in
        l* | d????????[tT]*) ;;
        ?????w* | ????????w*) distrust="other users can write to $part" && return 1 ;;
        esac
    done <<END
$entries
END
}

user=
if [ -r /proc/$$/status ]; then
    while read -r key none user rest && [ "$key" != Uid: ]; do :; done </proc/$$/status
fi
[ -n "$user" ] || user=$(id -u)

java_home=
java_version=0
java_release=
# Uses the directory if it contains a newer JDK. The version is in the file "release", so Java need not be started.
# With a second argument, nobody has asked for this JDK, so it must be in a safe place.
consider() {
    [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 0
    while IFS='="' read -r key none value rest; do
        if [ "$key" = JAVA_VERSION ]; then
            major=${value%%[!0-9]*}
            if [ "${major:-0}" -gt "$java_version" ] &&
                { [ -z "$2" ] || { is_safe "$1/bin/java" && is_safe "$1/lib/modules"; }; }; then
                java_home=$1
                java_version=$major
                java_release=$value
            fi
            return 0
        fi
    done <"$1/release"
}
if [ -n "$KVORUM_JAVA_HOME" ]; then
    consider "$KVORUM_JAVA_HOME"
else
    if on_path=$(command -v java); then
        on_path=$(readlink -f "$on_path")
        consider "${on_path%/bin/java}"
    fi
    consider "${JAVA_HOME:-/nonexistent}"
    # links in these directories lead to others in them
    for candidate in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/*jdk* "${HOME:-/nonexistent}"/.sdkman/candidates/java/*; do
        [ -L "$candidate" ] || consider "$candidate" found
    done
fi
if [ "$java_version" -lt 17 ]; then
    echo "${self##*/}: needs a JDK 17 or newer, on PATH or below /usr/lib/jvm, that other users cannot modify; or set KVORUM_JAVA_HOME" >&2
    exit 1
fi

# The cache contains code, and is only valid for this build and this JDK.
read -r build <"$home/lib/build"

# Sets cache to a private directory below the given one, if that is safe. In the directory of somebody else, each user
# has one.
use_cache() {
    case $1 in
    /*) cache=${1%/} ;;
    *) cache=$PWD/${1%/} ;;
    esac
    [ ! -d "$cache" ] || [ -O "$cache" ] || cache=$cache/kvorum-$user
    cache=$cache/$build-$java_release
    if [ ! -d "$cache" ]; then
        [ -z "$read_only_cache" ] || return
        there=$cache
        while [ ! -d "$there/" ]; do there=${there%/*}; done
        there=$(cd -P "$there/" && pwd) && is_safe "${there%/}/" && is_safe "$cache" || return
        (umask 077 && mkdir -p "$cache" 2>/dev/null) || return
    fi
    is_safe "$cache" || return
    # the way behind a link must be safe too
    case $entries in
    *'
l'*)
        cache=$(cd -P "$cache" && pwd) && [ "${cache##*/}" = "$build-$java_release" ] && is_safe "$cache" || return
        ;;
    esac
    # the last entry is the directory itself
    case ${entries##*'
'} in
    drwx--[-S]---*) [ -O "$cache" ] ;;
    *) distrust="$cache is not private (mode 700)" && false ;;
    esac
}
distrust=
if [ -n "$KVORUM_CACHE_DIR" ]; then
    [ "$KVORUM_CACHE_DIR" != /dev/null ] && use_cache "$KVORUM_CACHE_DIR"
else
    { [ -w "$home" ] && use_cache "$home/cache"; } ||
        { [ -w "${HOME:-/nonexistent}" ] && use_cache "${XDG_CACHE_HOME:-$HOME/.cache}/kvorum"; } ||
        use_cache "${TMPDIR:-/tmp}/kvorum-$user"
fi && distrust= || cache=/dev/null/$build-$java_release

# If a standard stream is closed, Java would take the next file that it opens for it: kvorumctl put would write that
# file as the value.
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec >/dev/null
true 3>&2 || exec 2>/dev/null
