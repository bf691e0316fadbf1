# SPDX-License-Identifier: Apache-2.0
# For bin/kvorum. Creates the archive that makes a start fast, if it is missing, and adds it to the options. Both kinds
# come from a rehearsal, a process that starts, serves some requests and exits:
#   classes   parsed and verified classes (class-data sharing). The first start creates it.
#   trained   the ahead-of-time cache of JDK 25. It also lists the methods of common requests, which are then compiled
#             during the start. Creating it takes too long for a start, so only KVORUM_ARCHIVE=only does that. The image
#             has one in lib/trained.
# docs/internals/decisions/0010-compile-during-the-start.md has the reasons for the options.

# Runs Java with these options for the folder $scratch. It runs in the background, so that this script can handle
# signals.
rehearse() {
    # shellcheck disable=SC2086 # options are words
    "$java_home/bin/java" $options $KVORUM_JAVA_OPTS "$@" "-XX:ErrorFile=$scratch/crash.log" -Dkvorum.isolated=false \
        "-Dkvorum.home=$home" "-Dkvorum.cache=$scratch" "-Dkvorum.rehearsal=$scratch" \
        -jar "$home/lib/kvorum.jar" </dev/null >"$cache/$kind.log" 2>&1 &
    rehearsal=$!
    wait "$rehearsal"
}

create_classes() {
    rehearse -XX:TieredStopAtLevel=1 "-XX:ArchiveClassesAtExit=$scratch/archive"
}

# The cache contains no machine code, because it may be used on another processor.
trained_options='-XX:+UseCompactObjectHeaders -XX:-AOTAdapterCaching -XX:-AOTStubCaching'

# The cache lists all methods that were compiled in its training. So the training compiles the hot methods after a few
# calls, and the arithmetic of TLS. It collects no profiles (tier 2), because its requests are not those of real
# clients.
# Netty encrypts a test key in memory, which takes the interpreter many seconds with the usual number of iterations.
# shellcheck disable=SC2086 # options are words
create_trained() {
    printf '%s\n' 'sun/security/util/math/*.*' 'java/lang/Math.*High' |
        cat - "$home/lib/hot-methods" | sed '/^#/d; s/^/compileonly /' >"$scratch/commands"
    rehearse -Dkvorum.training=true -XX:TieredStopAtLevel=2 -XX:-BackgroundCompilation -XX:Tier3InvocationThreshold=16 \
        -XX:Tier0InvokeNotifyFreqLog=4 -XX:CompileCommand=quiet "-XX:CompileCommandFile=$scratch/commands" \
        -Dkeystore.pkcs12.keyPbeIterationCount=1 "-Xlog:class+init:file=\"$scratch/initialized\":none:filecount=0" \
        $trained_options -XX:AOTMode=record "-XX:AOTConfiguration=$scratch/training" || return
    rehearse $trained_options -XX:AOTMode=create "-XX:AOTConfiguration=$scratch/training" "-XX:AOTCache=$scratch/archive" &&
        mv -f "$scratch/early-classes" "$cache/early-classes"
}

# Returns whether the archive of a kind can be used, and sets state. An archive contains the paths of the jars.
has() {
    state=
    [ ! -r "$cache/$1.state" ] || read -r state <"$cache/$1.state"
    [ "$state" = "$home" ] && [ -r "$cache/$1.archive" ]
}

# Creates the archive of a kind, if it is missing. Other members that start at the same time do not wait for it.
provide() {
    kind=$1
    if has "$kind" || [ "$kind $state" = 'classes failed' ] || [ ! -w "$cache" ]; then
        return
    fi
    # remove the lock and the files of a process that was killed
    if [ -r "$cache/rehearsing" ] && read -r other <"$cache/rehearsing" && is_gone "$other"; then
        rm -rf "$cache/rehearsing" "$cache/rehearsal.$other"
    fi
    (set -C && echo $$ >"$cache/rehearsing") 2>/dev/null || return
    # Try at most twice (a killed attempt counts), because the machine may be too busy the first time. After two
    # failures, members start without this archive, which is only slower. No start waits for a training, so that is
    # always tried again.
    [ "$state" = retry ] && echo failed >"$cache/$kind.state" || echo retry >"$cache/$kind.state"
    log info "$2"
    scratch=$cache/rehearsal.$$
    mkdir -p "$scratch"
    trap 'kill -9 "$rehearsal"; rm -rf "$scratch" "$cache/rehearsing"; exit 143' HUP INT TERM
    if "create_$kind" && [ -s "$scratch/archive" ]; then
        # the JVM crashes with an archive that a power failure has left incomplete
        sync "$scratch/archive" 2>/dev/null
        mv -f "$scratch/archive" "$cache/$kind.archive"
        echo "$home" >"$cache/$kind.state"
        rm -f "$cache/$kind.log"
    else
        log warn "the preparation has failed, so starts are slower; $kind.log in the cache directory has the reason"
        # perhaps the JVM cannot start at all: bin/kvorum checks that
        echo "$rehearsal" >"$beginning"
    fi
    trap - HUP INT TERM
    rm -rf "$scratch" "$cache/rehearsing"
}

# The JVM would ignore the trained cache with these options, or refuse to start. Later JDKs may not know its
# experimental options.
suits_trained() {
    case "$KVORUM_JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
    *-javaagent* | *-agentlib* | *--add-* | *--enable-* | *FlightRecord* | *jmxremote* | *ZGC* | *Compressed* | *CompactObject* | \
        *-Xshare* | *SharedArchive* | *kvorum.isolated*) false ;;
    *) [ "$java_version" -eq 25 ] ;;
    esac
}

if suits_trained; then
    if [ -r "$home/lib/trained/${cache##*/}/trained.archive" ]; then
        trained=$home/lib/trained/${cache##*/}
    else
        [ "$KVORUM_ARCHIVE" != only ] || provide trained 'preparing fast starts, which takes up to a minute'
        ! has trained || trained=$cache
    fi
fi
if [ -n "$trained" ]; then
    archive_option=-XX:AOTCache=$trained/trained.archive
    options="$options $trained_options -XX:+AOTCompileEagerly -XX:Tier0ProfileDelayFactor=1
 -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500 -XX:Tier3CompileThreshold=8000
 -XX:Tier2ProfileDelayFactor=1 -XX:Tier2InvokeNotifyFreqLog=15 -XX:Tier2BackedgeNotifyFreqLog=18"
else
    provide classes 'preparing the first start, which takes some seconds longer than the next ones'
    ! has classes || archive_option=-XX:SharedArchiveFile=$cache/classes.archive
fi
