# Runs the manual's shell examples that begin with `# Needs`, command by command, from the text of their pages. A script that sources
# this file fails if it leaves out a command of an example that it has selected. HOME must be a temporary folder.
set -eu
scripts=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
checkout=$(cd "$scripts/../../../../.." && pwd)
packages=$checkout/dev/distribution/target
history=$HOME/example-commands
declare -A remaining # the commands of each example that have not run yet

# These runs are short: the options of ShortLivedJvm, and the classes that `archive` has left.
export SHORT_RUN='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote'
export MILLRACE_JAVA_OPTIONS="$SHORT_RUN -Djava.io.tmpdir=$HOME -Duser.home=$HOME" XDG_CACHE_HOME=/dev/null
for classes in "$HOME"/.cache/millrace/*-broker.jsa; do
  [ ! -e "$classes" ] || MILLRACE_JAVA_OPTIONS+=" -XX:SharedArchiveFile=$classes -Xlog:cds=off -Xlog:cds+dynamic=off"
done

fail() {
  echo "${selected:-$0}: $*" >&2
  exit 1
}

finish() {
  if [ $? != 0 ]; then
    tail -n 20 ./*.log >&2 2> /dev/null
    exit 1
  fi
  for selected in "${!remaining[@]}"; do
    [ -z "${remaining[$selected]}" ] || fail "nothing runs: ${remaining[$selected]}"
  done
}
trap finish EXIT

# example PAGE HEADING: selects the example below that heading, or returns to it.
example() {
  selected="docs/$1, $2"
  echo "-- $selected"
  [ -z "${remaining[$selected]+known}" ] || return 0
  remaining[$selected]=$(awk -v wanted="$2" '
    /^```/ { fenced = !fenced; first = NR + 1; taken = 0; next }
    !fenced && sub(/^#+ /, "") { heading = $0 }
    fenced && NR == first { taken = heading == wanted && /^# Needs / }
    taken { sub(/(^| +)# .*/, ""); if (sub(/\\$/, "")) printf "%s", $0; else if (NF) print }' "$checkout/docs/$1")
  [ -n "${remaining[$selected]}" ] || fail "there is no such example"
}

# next_command PART [OLD NEW]...: sets `command` to the example's next command, which must contain PART, with OLD replaced by NEW.
next_command() {
  command=$(head -n 1 <<< "${remaining[$selected]}")
  remaining[$selected]=$(tail -n +2 <<< "${remaining[$selected]}")
  [[ $command == *"$1"* ]] || fail "expected a command with '$1', but the next is '$command'"
  written=$command
  shift
  while [ $# != 0 ]; do
    [[ $command == *"$1"* ]] || fail "'$1' is not in '$command'"
    command=${command//"$1"/"$2"}
    shift 2
  done
}

# The next three take the arguments of next_command. `via` may name a wrapper, such as one that enters another machine.

# Runs the next command, which must succeed. Its output is in output.log.
run() {
  next_command "$@"
  eval "${via:-} $command" > output.log 2>&1 || fail "exit code $? from: $command"
  echo "$written" >> "$history"
}

# Starts the next command in the background; $! is its process.
start() {
  next_command "$@"
  eval "exec ${via:-} env $command" <&0 2>&1 &
  echo "$written" >> "$history"
}

# Skips the next command, which another example must have run word for word.
already_ran() {
  next_command "$@"
  grep -qxF -- "$written" "$history" || fail "no other example has run: $written"
}

# printed PATTERN: checks the output of the last `run`.
printed() { grep -qE -- "$1" output.log || fail "expected '$1' from: $command"; }

# await TEXT COMMAND...: repeats the command until it prints the text.
await() {
  local output limit=$((SECONDS + 240))
  until output=$("${@:2}" 2>&1); [[ $output == *"$1"* ]]; do
    [ $SECONDS -lt $limit ] || fail "expected '$1' from '${*:2}', which prints: $output"
    sleep 0.5
  done
}

# crash PROCESS: kills it, and waits until it has ended.
crash() { { kill -9 "$1" && { wait "$1" || true; }; } 2> /dev/null || fail "process $1 has ended by itself"; }

http() { ${via:-} curl --silent --show-error --max-time 60 "$@"; }
await_healthy() { await 'HTTP/1.1 200' http --include http://localhost:8080/health; }

# For the tutorial's project on this machine: a paid order from Norway with this amount, and the revenue there.
paid_order() { printf '{"id": %d, "country": "no", "amount": %d, "status": "paid"}' "$1" "$1"; }
order() {
  await_healthy
  http --fail-with-body http://localhost:8080/api/topics/orders -d "$(paid_order "$1")" > order.log
}
revenue() { http http://localhost:8080/api/tables/revenue/NO; }
