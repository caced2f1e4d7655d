#!/bin/sh
# Runs the Maven that is kept beside this script, so that a fresh machine needs a JDK and nothing else.
set -eu
root=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
version=3.9.11
maven="$root/.mvn/dist/apache-maven-$version"
if [ ! -x "$maven/bin/mvn" ]; then
  unpacking="$root/.mvn/dist.$$"
  mkdir -p "$unpacking"
  tar -xzf "$root/.mvn/apache-maven-$version-bin.tar.gz" -C "$unpacking"
  mkdir -p "$root/.mvn/dist"
  mv "$unpacking/apache-maven-$version" "$maven" 2>/dev/null || true
  rm -rf "$unpacking"
fi
# Short builds use only the quick compiler (.mvn/jvm.config). The static checks of a whole build run long enough for the optimizing one.
case " $* " in
  *" -pl"* | *" --projects"*) ;;
  *" verify "* | *" install "*)
    export MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:MaxInlineLevel=4 -XX:FreqInlineSize=100 -XX:InlineSmallCode=500 \
      -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 ${MAVEN_OPTS:-}" ;;
esac
case " $* " in
  *" -pl"* | *" --projects"* | *" -rf"* | *" --resume-from"*) exec "$maven/bin/mvn" "$@" ;;
  *" test "* | *" package "* | *" verify "* | *" install "*) ;;
  *) exec "$maven/bin/mvn" "$@" ;;
esac

# What a whole build has packed, ./millrace starts as it is. Files that were edited meanwhile are newer than its beginning.
began=$root/.mvn/dist/began.$$
touch "$began"
status=0
"$maven/bin/mvn" "$@" || status=$?
if [ -n "$(find "$root/app/target/lib" -name 'millrace-[0-9]*.jar' -newer "$began" 2>/dev/null)" ]; then
  touch -r "$began" "$root/app/target/built"
fi
[ ! -x "$root/.ci/test-times" ] || "$root/.ci/test-times" "$began" || true
rm -f "$began"
exit "$status"
