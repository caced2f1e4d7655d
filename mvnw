#!/bin/sh
# Runs the Maven that is kept beside this script, so that a fresh machine needs a JDK and nothing else.
set -eu
root=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
version=3.10.3
maven="$root/.mvn/dist/apache-maven-$version"
if [ ! -x "$maven/bin/mvn" ]; then
  unpacking="$root/.mvn/dist.$$"
  mkdir -p "$unpacking"
  tar -xzf "$root/.mvn/apache-maven-$version-bin.tar.gz" -C "$unpacking"
  mkdir -p "$root/.mvn/dist"
  mv "$unpacking/apache-maven-$version" "$maven" 2>/dev/null || true
  rm -rf "$unpacking"
fi
# Short builds use only the quick compiler (.mvn/jvm.config). The static checks of a whole build run long enough for the optimizing one,
# and large downloads need it: only it uses the processor's instructions for encryption and checksums.
case " $* " in
  *" -pl"* | *" --projects"*) ;;
  *" verify "* | *" install "* | *" dependency:"*)
    export MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:MaxInlineLevel=4 -XX:FreqInlineSize=100 -XX:InlineSmallCode=500 \
      -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 ${MAVEN_OPTS:-}" ;;
esac
case " $* " in
  *" test "* | *" package "* | *" verify "* | *" install "* | *" surefire:test "*) ;;
  *) exec "$maven/bin/mvn" "$@" ;;
esac
case " $* " in
  *" -pl"* | *" --projects"* | *" -rf"* | *" --resume-from"*) whole= ;;
  *) [ "$(pwd -P)" = "$(cd "$root" && pwd -P)" ] && whole=true || whole= ;;
esac

began=$root/.mvn/dist/began.$$
trap 'rm -f "$began" "$began.status"' EXIT
touch "$began"
status=0
if [ -z "$whole" ]; then
  "$maven/bin/mvn" "$@" || status=$?
else
  # A whole build shows its progress, warnings and errors. The thousands of other lines are only in its log.
  mkdir -p target
  { "$maven/bin/mvn" -B "$@" 2>&1 || status=$?; echo "$status" > "$began.status"; } | tee target/build.log | while IFS= read -r line; do
    case $line in
      "[INFO] Building "[Mm]illrace*"]" | "[INFO] BUILD "* | "[INFO] Total time"*) printf '%s\n' "$line" ;;
      "[INFO]"*) ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
  status=$(cat "$began.status")
  [ "$status" = 0 ] || echo "All output of the build is in target/build.log."
  # What a whole build has packed, ./millrace starts as it is. Files that were edited meanwhile are newer than its beginning.
  if [ -n "$(find app/target/lib -name 'millrace-[0-9]*.jar' -newer "$began" 2>/dev/null)" ]; then
    touch -r "$began" app/target/built
  fi
fi
if [ -x "$root/.ci/test-summary" ] && "$root/.ci/test-summary" "$began"; then
  case "$whole $* " in
    *" -Dslow"* | *" -Dextended"* | *" -Dtest="* | *" -Dgroups="*) ;;
    true*) echo "That was the first tier. './mvnw verify -Dslow' runs the slow tests too, and '.ci/run' the gate of CI." ;;
  esac
fi
exit "$status"
