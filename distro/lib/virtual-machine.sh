# SPDX-License-Identifier: Apache-2.0
# For bin/kvorum, if the JVM of the previous start crashed, or failed before the launcher ran. Tries the same Java
# options again. If that fails too, logs the reason with advice, and exits.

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
