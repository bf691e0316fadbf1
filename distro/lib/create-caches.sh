# SPDX-License-Identifier: Apache-2.0
# For kvorum create-caches. Creates the JVM caches that are missing or invalid, for all programs, and exits.
# docs/internals/decisions/0010-an-aot-cache.md explains the steps.
# shellcheck shell=sh disable=SC2154 # lib/java.sh sets the variables
umask 022
{ echo 1000 >/proc/$$/oom_score_adj; } 2>/dev/null # if memory runs out, the kernel kills this, and not a member
scratch=$({ mkdir -p "$caches" && mktemp -d "$caches/training.$$.XXXXXX"; } 2>&1) ||
    log fatal 'cannot create the JVM caches: run this command as the owner of the installation' "$(field error "$scratch")"
for old in "$caches"/training.*; do pid=${old%.*}; kill -0 "${pid##*.}" 2>/dev/null || rm -rf "$old"; done
for old in "$home"/lib/cache/*; do # delete the caches of other builds, and of other updates of this JDK
    case ${old##*/} in "$cache_key") ;; "$build-$java_version"*) rm -rf "$old" ;; "$build"-*) ;; *) rm -rf "$old" ;; esac
done
for signal in HUP INT TERM; do
    # shellcheck disable=SC2064 # the name of the signal is expanded now
    trap "kill -9 \$! 2>/dev/null; wait; rm -rf \"\$scratch\"; trap - $signal; kill -s $signal $$; exit 1" "$signal"
done
jvm=@$home/lib/jvm status=0

run() { # like exec_java, but in the background, so that this script can handle signals
    rm -rf "${scratch:?}"/*/
    exec_java "$@" </dev/null >"$caches/$name.log" 2>&1 &
    wait $!
}
member() { # CACHE ARGUMENT...
    with=$1 && shift
    run kvorum "$with" -Dkvorum.isolated=false "-XX:ErrorFile=$scratch/crash.log" "-Dkvorum.cache=$scratch" \
        "-Dkvorum.training=$scratch" "$@"
}
train() { # OPTION...: a training run of $program. For kvorumctl, a member starts it.
    [ "$program" = kvorumctl ] || { member '' "$@" -jar "$jar"; return; }
    member '' -XX:TieredStopAtLevel=1 -jar "$home/lib/kvorum.jar" env KVORUM_ARCHIVE=no "KVORUM_JAVA_HOME=$java_home" \
        "JDK_JAVA_OPTIONS=$(printf '"%s" ' "$jvm/all.options" "$@" -Dkvorumctl.training=true)" "$home/bin/kvorumctl"
}
create() {
    [ "$name" = "$program.aot" ] || { train -XX:TieredStopAtLevel=1 "-XX:ArchiveClassesAtExit=$new"; return; }
    set -- "$jvm/aot.options"
    [ "$program" != kvorum ] || set -- "$@" "$jvm/training.options"
    train "$@" -XX:AOTMode=record "-XX:AOTConfiguration=$scratch/recorded" &&
        run "$program" '' "$jvm/aot.options" -XX:AOTMode=create "-XX:AOTConfiguration=$scratch/recorded" \
            "-XX:AOTCache=$new" -jar "$jar"
}

[ "$2" != --no-aot ] && allows_aot && names='kvorum.jsa kvorum.aot' || names=kvorum.jsa
[ "$2" != --no-aot ] && has_aot && names="$names kvorumctl.aot" || names="$names kvorumctl.jsa"
for name in $names; do
    program=${name%.*} jar=$home/lib/${name%.*}.jar new=$scratch/$name
    [ "$program" = kvorum ] || unset KVORUM_JAVA_OPTS # these are the options of members
    [ "${name#*.}" = aot ] && required=-XX:AOTMode=on || required=-Xshare:on
    if [ ! -r "$caches/$name" ] || [ ! -r "$caches/$name.size" ] ||
        ! run "$program" "$caches/$name" "$required" -jar "$jar" --help; then
        log info 'creating a JVM cache, which takes up to a minute' "$(field path "$caches/$name")"
        rm -f "$caches/$name" "$caches/$name.size"
        if ! { create && chmod 644 "$new" && sync "$new" && wc -c <"$new" >"$new.size" && mv -f "$new" "$new.size" "$caches"; } 2>/dev/null; then
            log warn 'the training run failed, so startup is slower' "$(field log "$caches/$name.log")"
            status=1 && continue
        fi
    fi
    rm -f "$caches/$name.log"
done
rm -rf "$scratch"
exit "$status"
