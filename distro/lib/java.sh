# SPDX-License-Identifier: Apache-2.0
# For the scripts in bin, which set $home and $self. Finds a JDK and the JVM caches, and starts Java.
# shellcheck shell=sh disable=SC2034,SC2154 # those scripts share its variables
{ export LC_ALL=C.UTF-8; } 2>/dev/null # the JVM decodes its arguments with this encoding, such as the duration 1µs
user=$(id -u) wrapper=

# If a standard stream is closed, Java would take the next file that it opens for it.
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec >/dev/null
true 3>&2 || exec 2>/dev/null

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

# The tests run on JDK 17 and 25. A later JDK gets only stable options, and no AOT cache.
tested_max=25

# Selects the JDK in $1 if it is better: the newest up to $tested_max, or else the oldest after it. With a second
# argument, nobody has asked for it, so its path must be safe.
consider() {
    [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 0
    while IFS='="' read -r key _ release _ && [ "$key" != JAVA_VERSION ]; do :; done <"$1/release"
    major=${release%%[!0-9]*}
    [ "${major:-0}" -ge 17 ] || return 0
    rank=$((major <= tested_max ? 1000 + major : 1000 - major))
    [ "$rank" -gt "$java_rank" ] || return 0
    [ -z "$2" ] || { is_safe "$1/bin/java" && is_safe "$1/lib/modules"; } || return 0
    java_home=$1 java_version=$major java_rank=$rank cache_key=$build-$release
}
read -r build <"$home/lib/build"
java_version=0 java_rank=0
consider "${KVORUM_JAVA_HOME:-${JAVA_HOME:-/nonexistent}}"
if [ -z "$KVORUM_JAVA_HOME" ] && [ "$java_version" = 0 ]; then
    java=$(command -v java) && java=$(readlink -f "$java") && consider "${java%/bin/java}"
    for jdk in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/*jdk* /Library/Java/JavaVirtualMachines/*/Contents/Home \
        "${HOME:-/nonexistent}"/.sdkman/candidates/java/*; do
        [ -L "$jdk" ] || consider "$jdk" found
    done
    # With macOS, jenv and asdf, java is a stub. Querying it starts a JVM, so that comes last.
    if [ "$java_rank" -lt 1000 ] && [ -n "$java" ] && [ ! -r "${java%/bin/java}/release" ]; then
        jdk=$(java -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p')
        consider "${jdk:-/nonexistent}"
    fi
fi
if [ "$java_version" -lt 17 ]; then
    echo "${self##*/}: needs a JDK 17 or newer, on PATH or below /usr/lib/jvm, that other users cannot modify;" \
        "or set JAVA_HOME, or KVORUM_JAVA_HOME, which overrides it" >&2
    exit 1
fi

# The JVM caches are part of the installation, and as trusted as its jars. Only lib/create-caches.sh writes them.
caches=$home/lib/cache/$cache_key
has_aot() { [ "$java_version" -ge 25 ] && [ "$java_version" -le "$tested_max" ]; }
allows_aot() { # with these options, the JVM would ignore an AOT cache, or refuse to start
    case "$KVORUM_JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
    *-javaagent* | *-agentlib* | *--add-* | *--enable-* | *FlightRecord* | *jmxremote* | *ZGC* | *Compressed* | \
        *CompactObject* | *-Xshare* | *SharedArchive* | *kvorum.isolated*) false ;;
    *) has_aot ;;
    esac
}
find_cache() { # sets cache to the best file for the jar $1, or to nothing
    cache=$caches/$1.aot
    { [ -r "$cache" ] && allows_aot; } || cache=$caches/$1.jsa
    { [ -r "$cache" ] && [ "$KVORUM_ARCHIVE" != no ]; } || cache=
    # JDK 17 does not check the length of this kind of cache, and crashes if it is truncated.
    [ "$java_version" -ge 21 ] || { [ "$(wc -c <"$cache")" = "$(cat "$cache.size")" ]; } 2>/dev/null || cache=
}

# Sets kib to the memory of the machine, or the lowest limit of this control group and its parents. At most 46 GiB,
# because a heap of more than 31 GiB needs longer references.
find_memory() {
    read -r _ kib _ 2>/dev/null </proc/meminfo || return
    [ "$kib" -le 48234496 ] || kib=48234496
    while IFS=: read -r _ controller group; do
        case $controller in '') file=memory.max ;; memory) file=memory.limit_in_bytes ;; *) continue ;; esac
        group=/sys/fs/cgroup/$controller${group%/}
        while [ "$group" != /sys/fs ]; do
            read -r bytes <"$group/$file" && [ "$bytes" -lt $((kib * 1024)) ] && kib=$((bytes / 1024))
            group=${group%/*}
        done
    done 2>/dev/null </proc/self/cgroup || true
}

# exec_java PROGRAM CACHE ARGUMENT...: replaces this process with Java. Later options override earlier ones.
exec_java() {
    program=$1 cache=$2 jvm=@$home/lib/jvm
    shift 2
    # shellcheck disable=SC2086 # options are words
    set -- $KVORUM_JAVA_OPTS "-Dkvorum.home=$home" "$@"
    # The JVM verifies the checksums of a cache, and starts without it if it is corrupt.
    case $program:$cache in kvorum:*.aot) set -- "$jvm/kvorum-aot.options" "$@" ;; esac
    case $cache in
    *.aot) set -- "-XX:AOTCache=$cache" -XX:+VerifySharedSpaces "$jvm/aot.options" "$@" ;;
    *.jsa) set -- "-XX:SharedArchiveFile=$cache" -XX:+VerifySharedSpaces "$@" ;;
    esac
    # An eighth of the memory is for connection buffers, and 128 MiB more for the WAL and the engine (decision 3).
    if [ "$program" != kvorumctl ] && find_memory; then
        set -- "-XX:MaxDirectMemorySize=$((kib / 8 + 131072))k" "-Dio.netty.maxDirectMemory=$((kib * 128))" "$@"
        # The heap gets up to two thirds, if 192 MiB remain.
        percent=$((100 - 19660800 / kib))
        [ "$percent" -le 50 ] || set -- "-XX:MaxRAMPercentage=$((percent < 67 ? percent : 67))" "$@"
        [ "$java_version" -gt 25 ] || set -- "-XX:MaxRAM=${kib}k" "$@"
        [ "$kib" -gt 524288 ] || set -- "$jvm/small.options" "$@"
    fi
    [ "$java_version" -gt 25 ] || set -- "$jvm/until-jdk25.options" "$@"
    [ "$java_version" -lt 24 ] || set -- "$jvm/since-jdk24.options" "$@"
    if [ "$program" = kvorum ]; then
        set -- "$jvm/kvorum-posix.options" "$@"
        [ "$java_version" -gt 25 ] || set -- "$jvm/kvorum-until-jdk25.options" "$@"
        case $java_version in 2[2-5]) set -- "$jvm/kvorum-since-jdk22.options" "$@" ;; esac
    fi
    exec $wrapper "$java_home/bin/java" "$jvm/all.options" "$jvm/$program.options" "$@"
}
