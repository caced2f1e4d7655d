# The servers that examples need. Each function starts one in the background, with its files in the current folder.
installation=$(echo "$HOME"/.local/share/millrace-*)

# Apache Kafka, as kafka:9092.
start_kafka() {
  cat > kafka.properties <<PROPERTIES
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://kafka:9092,CONTROLLER://kafka:9094
controller.listener.names=CONTROLLER
controller.quorum.voters=1@kafka:9094
broker.session.timeout.ms=120000
log.dirs=$PWD/kafka
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
PROPERTIES
  kafka-run-class.sh kafka.tools.StorageTool format --config kafka.properties --cluster-id manual-examples > kafka.log 2>&1
  kafka-run-class.sh kafka.Kafka kafka.properties >> kafka.log 2>&1 &
  await 9092 ss --listening --tcp --numeric 'sport = 9092'
}

# MinIO with the bucket $1, and the variables by which clients of S3 find it.
start_s3() {
  export AWS_ENDPOINT_URL=http://127.0.0.1:9000 AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
  export AWS_ACCESS_KEY_ID=minioadmin AWS_SECRET_ACCESS_KEY=minioadmin
  mkdir -p "s3/$1"
  MINIO_UPDATE=off MINIO_BROWSER=off minio server --quiet --address 127.0.0.1:9000 s3 > minio.log 2>&1 &
  await '200 OK' http --head $AWS_ENDPOINT_URL/minio/health/cluster
}

# A Flink cluster with one slot, and its REST API on port 8081.
start_flink() {
  local jars main
  mkdir flink
  cat > flink/config.yaml <<YAML
jobmanager.rpc.address: localhost
execution.checkpointing.savepoint-dir: file://$PWD/flink
pekko.ask.timeout: 2 min
taskmanager: {host: localhost, cpu.cores: 1}
taskmanager.memory: {framework.heap.size: 128m, task.heap.size: 256m, framework.off-heap.size: 64m, task.off-heap.size: 0m,
  managed.size: 32m, network.min: 32m, network.max: 32m, jvm-metaspace.size: 256m, jvm-overhead.min: 64m, jvm-overhead.max: 64m}
YAML
  # What Flink's own distribution has, and nothing of Millrace.
  jars=$(ls "$checkout"/app/target/lib/*.jar "$MAVEN_REPOSITORY"/org/apache/flink/flink-runtime-web/*/*.jar \
    "$MAVEN_REPOSITORY"/org/apache/flink/flink-rpc-akka-loader/*/*.jar "$MAVEN_REPOSITORY"/org/apache/flink/flink-shaded-[nz]*/*/*.jar \
    | grep -E '/(flink|kryo|minlog|objenesis|slf4j-api|commons|snakeyaml-engine|snappy-java|lz4-java|javassist|async-profiler)-[^/]*$' \
    | grep -vE '/flink-(sql-|connector-jdbc|protobuf)' | paste -sd : -)
  for main in entrypoint.StandaloneSessionClusterEntrypoint taskexecutor.TaskManagerRunner; do
    # shellcheck disable=SC2086 # options are words
    ${via:-} java "@$installation/app/program.jvmoptions" $SHORT_RUN -Djava.io.tmpdir="$PWD" -cp "$jars" \
      org.apache.flink.runtime.$main --configDir flink > $main.log 2>&1 &
  done
}

await_flink_slot() { await '"slots-available":1' http http://flink:8081/overview; }
