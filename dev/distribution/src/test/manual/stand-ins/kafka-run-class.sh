#!/usr/bin/env bash
# Starts a class of Apache Kafka's own jars, as the script of that name in Kafka's distribution does.
set -eu
lib=$(echo "$HOME"/.local/share/millrace-*/app/lib)
version=$(basename "$lib"/kafka-clients-*.jar .jar)
tools=$MAVEN_REPOSITORY/org/apache/kafka/kafka-tools/${version#kafka-clients-}
# shellcheck disable=SC2086 # options are words
exec java $SHORT_RUN -XX:+UseSerialGC -XX:-UsePerfData -Djava.io.tmpdir="$PWD" -cp "$lib/*:$tools/*" "$@"
