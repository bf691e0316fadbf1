# SPDX-License-Identifier: Apache-2.0
# For the commands in this directory, which set $main. Runs that class of the package chaos; relative paths in its
# arguments start from here.
# shellcheck shell=sh disable=SC2154 # those commands set main
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
if [ ! -r "$here/target/test.classpath" ]; then
    echo "${0##*/}: not built yet; run ./mvnw install -DskipTests in $(dirname -- "$(dirname -- "$here")")" >&2
    exit 1
fi
read -r classpath <"$here/target/test.classpath"
cd "$here" || exit 1
exec "${JAVA:-java}" "-Dkvorum.java.opts=$KVORUM_JAVA_OPTS" -Xmx1g -Dslf4j.internal.verbosity=ERROR \
    ${KVORUM_PROGRAM:+"-Dkvorum.program=$KVORUM_PROGRAM"} \
    -cp "$here/target/test-classes:$classpath" "org.kvorum.itests.process.chaos.$main" "$@"
