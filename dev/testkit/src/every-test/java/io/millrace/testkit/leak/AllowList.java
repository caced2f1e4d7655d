package io.millrace.testkit.leak;

import static io.millrace.testkit.leak.Resource.Kind.OPEN_FILE;
import static io.millrace.testkit.leak.Resource.Kind.TEMPORARY_FILE;
import static io.millrace.testkit.leak.Resource.Kind.THREAD;

import java.util.List;
import java.util.regex.Pattern;

/** What the JDK and libraries keep for the life of the process, and offer no way to release. Leaks of our own code do not belong here. */
final class AllowList {
    private static final List<Entry> ENTRIES = List.of(
            // Pools and helpers of the JDK, started on first use.
            allow(THREAD, "ForkJoinPool\\.commonPool-.*|CompletableFutureDelayScheduler|process reaper.*|Cleaner-\\d+"),
            allow(THREAD, "Attach Listener|SIG[A-Z]+ handler|Keep-Alive-.*"),
            // Java 17 cannot close an HttpClient.
            allow(THREAD, "HttpClient-\\d+-.*"),
            // Flink's static scheduler for the timeouts of futures.
            allow(THREAD, "FlinkCompletableFutureDelayScheduler-.*"),
            // The test runner, and this check in a child server.
            allow(THREAD, "junit-jupiter-timeout-watcher|surefire-.*|" + CheckedServer.THREAD),
            // Kafka's static registry of Yammer metrics has a timer.
            allow(THREAD, "metrics-meter-tick-thread-\\d+"),

            // Static helpers of MySQL's driver and of the AWS SDK.
            allow(THREAD, "mysql-cj-abandoned-connection-cleanup|response-input-stream-timeout-scheduler"),
            // Bounded static pools of RxJava, Reactor, Iceberg and Hadoop.
            allow(THREAD, "Rx(CachedWorkerPoolEvictor|ComputationThreadPool|SchedulerPurge)-\\d+|boundedElastic-.*"),
            allow(THREAD, "iceberg-(worker-pool|delete-worker-pool|hadoopfileio-delete|lock-manager)-\\d+"),
            allow(THREAD, ".*\\$StatisticsDataReferenceCleaner"),
            // The event loops that all MQTT clients share. A leaked connection shows by its socket.
            allow(THREAD, "com\\.hivemq\\.client\\.mqtt-.*"),
            // Class loaders keep their jars open, and SecureRandom its devices.
            allow(OPEN_FILE, ".*\\.jar( \\(deleted\\))?|.*/lib/modules|/dev/u?random"),
            // The selectors of an HttpClient cannot be told from others. A leaked selector shows by its sockets.
            allow(OPEN_FILE, "anon_inode:\\[event(poll|fd)]"),
            // WorkFolder holds this lock until the process ends, by design.
            allow(OPEN_FILE, ".*/millrace-work-\\d+/lock( \\(deleted\\))?"),

            // Deleted at exit: the folder of the process with the jars of its class loaders, and libraries that unpack
            // themselves.
            allow(TEMPORARY_FILE, ".*/millrace-work-\\d+(/lock|/unpacked|/functions-\\w+\\.jar)?"),
            allow(
                    TEMPORARY_FILE,
                    ".*/(flink-table-planner_.*\\.jar|(onnxruntime-java|native)\\d+|.*\\.(so|dylib|dll)(\\.lck)?)"),
            // Deleted after the check: @TempDir, and the folders of CheckedServer.
            allow(TEMPORARY_FILE, ".*/(junit-?|" + CheckedServer.FOLDER_PREFIX + ")\\d+"));

    private record Entry(Resource.Kind kind, Pattern name) {}

    private AllowList() {}

    private static Entry allow(Resource.Kind kind, String name) {
        return new Entry(kind, Pattern.compile(name));
    }

    /** @param held all that the JVM holds */
    static boolean contains(Resource resource, List<Resource> held) {
        return isCachedConnection(resource, held)
                || ENTRIES.stream()
                        .anyMatch(entry -> entry.kind() == resource.kind()
                                && entry.name().matcher(resource.name()).matches());
    }

    /** HttpURLConnection keeps a connection for up to ten seconds after its server has stopped. Its timer runs while it has any. */
    private static boolean isCachedConnection(Resource resource, List<Resource> held) {
        return resource.kind() == OPEN_FILE
                && held.stream().anyMatch(other -> other.name().equals("Keep-Alive-Timer"))
                && resource.details().get().endsWith(HeldResources.CLOSED_BY_PEER);
    }
}
