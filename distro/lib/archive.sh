# SPDX-License-Identifier: Apache-2.0
# For bin/kvorum and bin/kvorumutl. Finds the archive that makes a start fast, and sets archive_option. Creates a
# missing one, unless read_only_cache is set. Both kinds come from a training run, a process that starts, serves some
# requests and exits:
#   classes   parsed and verified classes (class-data sharing). The first start creates it.
#   trained   the ahead-of-time cache of JDK 25 and later. It also lists the methods of common requests, which are then
#             compiled during the start. Creating it takes too long for a start, so only KVORUM_ARCHIVE=only does that.
#             The container image has one in lib/trained.
# docs/internals/decisions/0010-compile-during-the-start.md has the reasons for the options.

# Runs Java with these options for the directory $scratch. It runs in the background, so that this script can handle
# signals.
training_run() {
    # shellcheck disable=SC2086 # options are words
    "$java_home/bin/java" $options $KVORUM_JAVA_OPTS "$@" "-XX:ErrorFile=$scratch/crash.log" -Dkvorum.isolated=false \
        "-Dkvorum.home=$home" "-Dkvorum.cache=$scratch" "-Dkvorum.training=$scratch" \
        -jar "$home/lib/kvorum.jar" </dev/null >"$cache/$kind.log" 2>&1 &
    training=$!
    wait "$training"
}

create_classes() {
    training_run -XX:TieredStopAtLevel=1 "-XX:ArchiveClassesAtExit=$scratch/archive"
}

# Smaller objects. The cache and the member must agree on this.
headers=-XX:+UseCompactObjectHeaders

# The options of a member with the trained cache. The listed methods are compiled without waiting for their calls, and
# less code of the framework is compiled. Profiling begins after 32,768 calls: not in the first seconds, but before the
# callers are optimized.
trained_options='-XX:+AOTCompileEagerly -XX:Tier3InvocationThreshold=1000
 -XX:Tier2ProfileDelayFactor=1 -XX:Tier2InvokeNotifyFreqLog=15 -XX:Tier2BackedgeNotifyFreqLog=18'

# A training run that sends each common request $1 times. It collects no profiles (tier 2), because its requests are not
# those of real clients. Netty encrypts a test key in memory, which takes many seconds with the usual iterations.
train() {
    times=$1
    shift
    training_run "-Dkvorum.training.times=$times" "$headers" -XX:TieredStopAtLevel=2 -XX:-BackgroundCompilation \
        -XX:CompileCommand=quiet -Dkeystore.pkcs12.keyPbeIterationCount=1 \
        "-Xlog:class+init:file=\"$scratch/initialized\":none:filecount=0" "$@" && rm -rf "${scratch:?}"/*/
}

# Lists the hot methods: those with 256 calls during common requests, or 4,096 during a start. The JVM prints an event
# for each 128th call of a compiled method, so it omits a method that is inlined in all its callers. The cache cannot
# list the classes of lambdas, so these are not compiled here, and the methods that they call are listed. The JVM
# refuses to read the names of methods that are named like its commands.
find_hot_methods() {
    train 300 -XX:Tier3InvocationThreshold=64 -XX:Tier0InvokeNotifyFreqLog=6 -XX:Tier2InvokeNotifyFreqLog=7 \
        -XX:+PrintTieredEvents '-XX:CompileCommand=exclude,*$$Lambda*.*' || return
    awk 'BEGIN { weight = 1 } /common requests begin/ { weight = 16 } /common requests end/ { weight = 0 }
        $2 == "[call" && $3 == "level=2" && $4 ~ /^\[[^ "]*\)[^ "]*\]$/ { events[$4] += weight }
        END { for (method in events) if (events[method] >= 32) print method }' "$cache/$kind.log" |
        grep -Ev '/0x|^\[org\.kvorum\.launcher|\.(bool|exclude|inline|log|option|print)\(' |
        sed -E 's,^\[(.*)\]$,\1,; s,\.,/,g; s,/([^/(]*\(),.\1,' | sort >"$cache/hot-methods"
    [ -s "$cache/hot-methods" ] || { echo 'found no hot methods; this needs awk' >"$cache/$kind.log" && false; }
}

# The cache lists all methods that its training has compiled: the hot ones, and the arithmetic of TLS. It contains no
# machine code, because it may be used on another processor.
create_trained() {
    find_hot_methods || return
    printf '%s\n' 'sun/security/util/math/*.*' 'java/lang/Math.*High' |
        cat - "$cache/hot-methods" | sed 's/^/compileonly /' >"$scratch/commands"
    train 40 -XX:Tier3InvocationThreshold=16 -XX:Tier0InvokeNotifyFreqLog=4 "-XX:CompileCommandFile=$scratch/commands" \
        -XX:AOTMode=record "-XX:AOTConfiguration=$scratch/training" || return
    training_run "$headers" -XX:-AOTAdapterCaching -XX:-AOTStubCaching \
        -XX:AOTMode=create "-XX:AOTConfiguration=$scratch/training" "-XX:AOTCache=$scratch/archive" || return
    mv -f "$scratch/early-classes" "$cache/early-classes"
    # Some options are experimental, so a later JDK must prove with a trial start that they work.
    # shellcheck disable=SC2086 # options are words
    [ "$java_version" -eq 25 ] || training_run "$headers" $trained_options -XX:AOTMode=on "-XX:AOTCache=$scratch/archive"
}

# Returns whether the archive of a kind can be used, and sets state. An archive contains the paths of the jars.
has() {
    state=
    [ ! -r "$cache/$1.state" ] || read -r state <"$cache/$1.state"
    [ "$state" = "$home" ] && [ -r "$cache/$1.archive" ]
}

# Ends this script by the signal $1, as a member would end. Process 1 survives its own signal, and exits with 0.
abort_training() {
    kill -9 "$training" 2>/dev/null
    rm -rf "$scratch" "$cache/training"
    trap - "$1"
    kill -s "$1" $$
    exit 0
}

# Creates the archive of a kind, if it is missing. Other members that start at the same time do not wait for it.
provide() {
    kind=$1
    if has "$kind" || [ "$kind $state" = 'classes failed' ] || [ ! -w "$cache" ] || [ -n "$read_only_cache" ]; then
        return
    fi
    # remove the lock and the files of a process that was killed
    if [ -r "$cache/training" ] && read -r other <"$cache/training" && is_gone "$other"; then
        rm -rf "$cache/training" "$cache/training.$other"
    fi
    (set -C && echo $$ >"$cache/training") 2>/dev/null || return
    # Try at most twice (a killed attempt counts), because the machine may be too busy the first time. After two
    # failures, members start without this archive, which is only slower. No start waits for a training, so that is
    # always tried again.
    [ "$state" = retry ] && echo failed >"$cache/$kind.state" || echo retry >"$cache/$kind.state"
    log info "$2"
    scratch=$cache/training.$$
    mkdir -p "$scratch"
    for signal in HUP INT TERM; do
        # shellcheck disable=SC2064 # the name of the signal is expanded now
        trap "abort_training $signal" "$signal"
    done
    if "create_$kind" && [ -s "$scratch/archive" ]; then
        # the JVM crashes with an archive that a power failure has left incomplete
        sync "$scratch/archive" 2>/dev/null
        cksum <"$scratch/archive" >"$cache/$kind.archive.cksum" 2>/dev/null
        mv -f "$scratch/archive" "$cache/$kind.archive"
        echo "$home" >"$cache/$kind.state"
        rm -f "$cache/$kind.log"
    else
        log warn "the training run for the class-data cache failed, so startup is slower; $kind.log in the cache directory has the reason"
        # perhaps the JVM cannot start at all: bin/kvorum checks that
        echo "$training" >"$beginning"
    fi
    trap - HUP INT TERM
    rm -rf "$scratch" "$cache/training"
}

# The JVM would ignore the trained cache with these options, or refuse to start.
suits_trained() {
    case "$KVORUM_JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
    *-javaagent* | *-agentlib* | *--add-* | *--enable-* | *FlightRecord* | *jmxremote* | *ZGC* | *Compressed* | *CompactObject* | \
        *-Xshare* | *SharedArchive* | *kvorum.isolated*) false ;;
    *) [ "$java_version" -ge 25 ] ;;
    esac
}

# The JVM crashes with a corrupt archive, and verifying it would slow down every start.
if [ -z "$read_only_cache" ] && { [ "$KVORUM_ARCHIVE" = only ] || has_crashed; }; then
    for archive in "$cache"/*.archive; do
        if [ -s "$archive.cksum" ] && [ "$(cksum <"$archive")" != "$(cat "$archive.cksum")" ]; then
            log warn 'deleting the corrupt class-data cache; KVORUM_ARCHIVE=only creates it again'
            rm -f "$archive" "$archive.cksum" 2>/dev/null
        fi
    done
fi

archive_option=
trained=
if suits_trained; then
    if [ -r "$home/lib/trained/${cache##*/}/trained.archive" ]; then
        trained=$home/lib/trained/${cache##*/}
    else
        [ "$KVORUM_ARCHIVE" != only ] || provide trained 'preparing fast starts, which takes about a minute'
        ! has trained || trained=$cache
    fi
fi
if [ -n "$trained" ]; then
    archive_option=-XX:AOTCache=$trained/trained.archive
    options="$options $headers"
else
    provide classes 'preparing the first start, which takes some seconds longer than the next ones'
    ! has classes || archive_option=-XX:SharedArchiveFile=$cache/classes.archive
fi
