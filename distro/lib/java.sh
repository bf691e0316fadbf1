# SPDX-License-Identifier: Apache-2.0
# For the scripts in bin, which set $home and $self. Finds the JVM caches, and starts Java.
# shellcheck shell=sh disable=SC2034,SC2154 # those scripts share its variables
{ export LC_ALL=C.UTF-8; } 2>/dev/null # the JVM decodes its arguments with this encoding, such as the duration 1µs
wrapper=

# If a standard stream is closed, Java would take the next file that it opens for it.
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec >/dev/null
true 3>&2 || exec 2>/dev/null

# A script that starts this command with & makes it ignore SIGINT. etcd and etcdctl handle SIGINT anyway.
grep -qs '^SigIgn:.*[2367abef]$' /proc/$$/status && env --default-signal=INT true 2>/dev/null &&
    wrapper='env --default-signal=INT'

. "$home/lib/jdk.sh"

# The manifests in lib list the jars of the build. If one has been replaced under another name, the class path needs
# those that are there now, and the caches are those of another build.
read -r build <"$home/lib/build"
missing_jars='' present_jars='' jars=''
read -r jars 2>/dev/null <"$home/lib/jars"
for jar in $jars; do [ -e "$home/$jar" ] || missing_jars="$missing_jars $jar"; done
if [ -n "$missing_jars" ]; then
    for jar in "$home"/bundle/*.jar "$home"/platform/*.jar; do present_jars=$present_jars:$jar; done
    checksum=$(cd "$home" && echo bundle/*.jar platform/*.jar | cksum)
    build=$build.${checksum%% *}
fi

# The AOT caches are part of the installation, and as trusted as its jars. Only lib/create-caches.sh writes them.
cache_key=$build-$java_release
caches=$home/lib/cache/$cache_key
allows_cache() { # with these options, the JVM would ignore an AOT cache, or refuse to start
    case "$KVORUM_JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
    *-javaagent* | *-agentlib* | *--add-* | *--enable-* | *FlightRecord* | *jmxremote* | *ZGC* | *Compressed* | \
        *CompactObject* | *-Xshare* | *SharedArchive* | *kvorum.isolated*) false ;;
    esac
}
find_cache() { # sets cache to the file with the name $1, or to nothing
    cache=$caches/$1.aot
    { [ -r "$cache" ] && [ "$KVORUM_ARCHIVE" != no ] && allows_cache; } || cache=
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
    [ -z "$present_jars" ] || {
        state=options
        for argument; do
            shift
            case $state,$argument in
            options,-jar) state=jar && continue ;;
            jar,*/kvorumctl.jar)
                set -- "$@" -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider \
                    -cp "$argument$present_jars" org.kvorum.ctl.CtlMain ;;
            jar,*)
                set -- "$@" --add-opens=java.base/java.lang=ALL-UNNAMED -cp "$argument$present_jars" org.kvorum.launcher.Start ;;
            *) set -- "$@" "$argument" && continue ;;
            esac
            state=arguments
        done
    }
    # shellcheck disable=SC2086 # options are words
    set -- $KVORUM_JAVA_OPTS "-Dkvorum.home=$home" "$@"
    [ "$program" != kvorum ] || [ -z "$cache" ] || set -- "$jvm/kvorum-aot.options" "$@"
    # The JVM verifies the checksums of a cache, and runs no code from a corrupt one.
    [ -z "$cache" ] || set -- "-XX:AOTCache=$cache" -XX:+VerifySharedSpaces "$@"
    # An eighth of the memory is for connection buffers, and 128 MiB more for the WAL and the engine (decision 3).
    if [ "$program" != kvorumctl ] && find_memory; then
        set -- "-XX:MaxDirectMemorySize=$((kib / 8 + 131072))k" "-Dio.netty.maxDirectMemory=$((kib * 128))" "$@"
        # The heap gets up to two thirds, if 192 MiB remain.
        percent=$((100 - 19660800 / kib))
        [ "$percent" -le 50 ] || set -- "-XX:MaxRAMPercentage=$((percent < 67 ? percent : 67))" "$@"
        set -- "-XX:MaxRAM=${kib}k" "$@"
        # On a large host, the threads of the collector would use much of a small limit.
        [ "$kib" -gt 524288 ] || set -- -XX:ParallelGCThreads=2 "$@"
    fi
    [ "$program" != kvorum ] || set -- "$jvm/kvorum-posix.options" "$@"
    set -- "$jvm/all.options" "$jvm/$program.options" "$@"
    # A later JDK may have deprecated or removed some of our options.
    [ "$java_version" = 25 ] || set -- -XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings "$@"
    exec $wrapper "$java_home/bin/java" "$@"
}
