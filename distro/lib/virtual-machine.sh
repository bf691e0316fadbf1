# SPDX-License-Identifier: Apache-2.0
# For bin/kvorum, if the JVM of the previous start crashed, or failed before the launcher ran. Deletes a corrupt class
# archive. Tries the same Java options again. If that fails too, logs the reason with advice, and exits.

# The JVM does not verify its archive, because that would slow down every start.
archive=${archive_option#*=}
if [ -n "$archive" ] && [ -s "$archive.cksum" ] && [ "$(cksum <"$archive")" != "$(cat "$archive.cksum")" ]; then
    log warn 'deleting the corrupt class-data cache, so startup is slower; KVORUM_ARCHIVE=only creates it again'
    rm -f "$archive" "$archive.cksum" 2>/dev/null
    archive_option=
fi

# shellcheck disable=SC2086 # options are words
if ! reason=$("$java_home/bin/java" $options $KVORUM_JAVA_OPTS -version 2>&1); then
    case $reason in
    *'memory page as executable'* | *'Operation not permitted'*)
        advice='Java needs executable memory, but the service forbids it: set MemoryDenyWriteExecute=no in its systemd unit'
        ;;
    *'native thread'* | *pthread_create*)
        advice='raise the limit of threads (ulimit -u, TasksMax, pids.max)'
        ;;
    *'reserve'* | *'allocate'* | *'memory'*)
        advice='raise the memory limit of the process, or lower -Xmx in KVORUM_JAVA_OPTS'
        ;;
    *) advice="check KVORUM_JAVA_OPTS and the JDK in $java_home" ;;
    esac
    # when the JVM can start again, try to create the archive again
    [ -e "$cache/classes.archive" ] || rm -f "$cache/classes.state"
    reason=$(printf %s "$reason" | tr '\n\t' '  ' | sed 's/[\\"]/\\&/g')
    log fatal "the JVM failed to start: $advice" "\"error\":\"$reason\""
    exit 1
fi
