# SPDX-License-Identifier: Apache-2.0
# For the scripts in bin. Sets memory_options, the Java options that limit memory by the size of the machine
# or container, and on_full_heap, a command that logs an error when the heap is full. Decision 3 in
# docs/internals/decisions has the reasons.

# The memory of the machine in KiB, or the lowest limit of the process's control group and its parents (cgroup v2 or
# v1).
memory_kib=0
[ ! -r /proc/meminfo ] || read -r _ memory_kib _ </proc/meminfo
limit() {
    [ -r "$1" ] && read -r bytes <"$1" || return 0
    case $bytes in
    '' | *[!0-9]*) ;; # max
    *) [ $((bytes / 1024)) -ge "$memory_kib" ] || memory_kib=$((bytes / 1024)) ;;
    esac
}
if [ -r /proc/self/cgroup ]; then
    while IFS=: read -r _ controllers group; do
        case $controllers in
        '') root=/sys/fs/cgroup file=memory.max ;;
        memory) root=/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
        *) continue ;;
        esac
        group=${group%/}
        while [ -n "$group" ]; do
            limit "$root$group/$file"
            group=${group%/*}
        done
        limit "$root/$file"
    done </proc/self/cgroup
fi

# Half is for the heap, an eighth for connection buffers, and an eighth for a native storage engine (see MemoryBudget);
# the rest is for the JVM itself and the file cache. The log and the engine get another 128 MiB for buffers, so that
# clients cannot use up the memory for disk writes. The heap has at most 31 GiB, because a larger one needs longer
# references. A thread keeps no large buffer of the JDK.
memory_options='-XX:MaxRAMPercentage=50'
if [ "$memory_kib" -gt 0 ]; then
    [ "$memory_kib" -le 65011712 ] || memory_kib=65011712
    memory_options="$memory_options -XX:MaxRAM=${memory_kib}k -XX:MaxDirectMemorySize=$((memory_kib / 8 + 131072))k
 -Dio.netty.maxDirectMemory=$((memory_kib / 8 * 1024)) -Djdk.nio.maxCachedBufferSize=1048576"
    # On a large host, the threads of the collector would use much of a small container.
    [ "$memory_kib" -gt 524288 ] || memory_options="$memory_options -XX:ParallelGCThreads=2"
fi

# The JVM runs this command when the heap is full, and then exits. A semicolon would end the command; %% is a percent
# sign.
on_full_heap='{"level":"fatal","ts":"'\''$(date -u +%%Y-%%m-%%dT%%H:%%M:%%SZ)'\''","caller":"bin/kvorum","msg":"out of memory: the heap is full, the member stops"'
on_full_heap="echo '${journal:+<2>}$on_full_heap"',"hint":"start it with a larger heap, such as KVORUM_JAVA_OPTS=-Xmx4g, or give its machine or container more memory"}'\'' >&2'
