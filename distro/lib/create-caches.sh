# SPDX-License-Identifier: Apache-2.0
# For kvorum create-caches. Creates the AOT caches that are missing or invalid, for all programs, and exits.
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
status=0

run() { # like exec_java, but in the background, so that this script can handle signals
    rm -rf "${scratch:?}"/*/
    exec_java "$@" </dev/null >"$caches/$name.log" 2>&1 &
    wait $!
}
member() {
    run kvorum '' -Dkvorum.isolated=false "-XX:ErrorFile=$scratch/crash.log" "-Dkvorum.cache=$scratch" \
        "-Dkvorum.training=$scratch" "$@"
}
train() { # OPTION...: a training run of $program. For kvorumctl, a member starts it.
    if [ "$program" = kvorum ]; then
        # No profiles (tier 2), because these requests are not those of real clients. Netty encrypts a test key in
        # memory, which takes many seconds with the usual iterations.
        member -XX:TieredStopAtLevel=2 -Dkeystore.pkcs12.keyPbeIterationCount=1 "$@" -jar "$jar"
    else
        member -XX:TieredStopAtLevel=1 -jar "$home/lib/kvorum.jar" env KVORUM_ARCHIVE=no "KVORUM_JAVA_HOME=$java_home" \
            "KVORUM_JAVA_OPTS=-Dkvorumctl.training=$name" "JDK_JAVA_OPTIONS=$(printf '"%s" ' "$@")" "$home/bin/kvorumctl"
    fi
}
create() {
    set -- "-XX:AOTConfiguration=$scratch/recorded"
    train -XX:AOTMode=record "$@" && run "$program" '' -XX:AOTMode=create "$@" "-XX:AOTCache=$new" -jar "$jar"
}

for name in kvorum.aot kvorumctl.aot kvorumctl-tls.aot; do
    program=${name%%[-.]*} new=$scratch/$name
    jar=$home/lib/$program.jar
    [ "$program" = kvorum ] || unset KVORUM_JAVA_OPTS # these are the options of members
    if ! allows_cache; then
        log warn 'a JVM cache is not created, because it cannot be used with these JVM options' "$(field path "$caches/$name")"
    elif [ ! -r "$caches/$name" ] || ! run "$program" "$caches/$name" -XX:AOTMode=on -jar "$jar" --help; then
        log info 'creating a JVM cache, which takes about a minute' "$(field path "$caches/$name")"
        rm -f "$caches/$name"
        if ! { create && chmod 644 "$new" && sync "$new" && mv -f "$new" "$caches"; } 2>/dev/null; then
            log warn 'the training run failed, so startup is slower' "$(field log "$caches/$name.log")"
            status=1 && continue
        fi
    fi
    rm -f "$caches/$name.log"
done
rm -rf "$scratch"
exit "$status"
