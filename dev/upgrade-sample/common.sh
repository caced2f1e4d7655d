# What write-sample and write-secured-sample share. It takes their arguments, and enters an empty project folder.
# The program's clock starts on 2025-01-01. So whenever a test runs, the sample is older than every default retention.
release=$(cd "$1" && pwd)
name=$2
here=$(cd "$(dirname "$0")" && pwd)
resources=$here/../../app/cli/src/test/resources
work=$(mktemp -d)
mkdir "$work/shop"
cd "$work/shop"
server=
clean_up() {
  [ -z "$server" ] || kill -9 "$server"
  rm -rf "$work"
}
trap clean_up EXIT

preload=$(faketime now printenv LD_PRELOAD)
offset=$(($(date -d 2025-01-01T00:00Z +%s) - $(date +%s)))
# A budget of one byte spills all state after every epoch.
export TZ=UTC MILLRACE_JAVA_OPTIONS="-Dmillrace.memory-budget=1 -XX:TieredStopAtLevel=1"
in_2025="env LD_PRELOAD=$preload FAKETIME=$offset FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0"
millrace() { exec $in_2025 "$release/millrace" "$@"; } # replaces the shell that calls it
await() {
  for _ in $(seq 300); do
    if "$@" > /dev/null 2>&1; then return; fi
    sleep 1
  done
  echo "$0: timed out: $*" >&2
  exit 1
}
address() { jq -r ".$1" .millrace/up.json; }
holds() { [ -f .millrace/up.json ] && [ "$(curl -sf "$(address url)$1" | jq "$2")" = true ]; }
start() {
  millrace up --port 0 --sql-port 0 --broker-port 0 --registry-port 0 --workers 1 "$@" &
  server=$!
  await holds /ready true
}
topics() { java -cp "$release/app/target/lib/*" "$here/SampleTopics.java" "$(address broker)" "$1"; }
send() { curl -sf -o /dev/null "$(address url)/api/topics/$1" -d "$2"; }
stop() { # SIGNAL
  kill -s "$1" "$server"
  wait "$server" || true
  server=
}
trim_folder() {
  # Kafka preallocates 20 MB of indexes for each partition, and rebuilds them after a kill.
  find .millrace/broker/kafka -name '*index' -size +1M -exec truncate -s 0 {} +
  # Left out: the log and the addresses of this run, and 8 MB of random bytes that only reserve disk space.
  rm .millrace/up.log .millrace/up.json .millrace/broker/ballast
}
pack() { # FOLDER PREFIX
  rm -f "$resources/$2-$name.zip"
  (cd "$1" && zip -qrX9 "$resources/$2-$name.zip" .)
}
