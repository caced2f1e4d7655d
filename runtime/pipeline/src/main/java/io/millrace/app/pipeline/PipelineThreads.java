package io.millrace.app.pipeline;

import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.serve.pipeline.CpuMeter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the CPU time of pipelines by their jobs and threads, which the engine names {@code PIPELINE-ROLE}. The names of other threads say to which
 * part of the process they belong.
 */
final class PipelineThreads implements CpuMeter {
    private static final Map<Part, Pattern> THREADS = new EnumMap<>(Map.of(
            Part.PIPELINES, Pattern.compile("millrace-(epochs|snapshots)"),
            Part.FEEDS, Pattern.compile("feed |wal |copy |debezium|blc-|millrace-feed-"),
            Part.SERVED_TABLES, Pattern.compile("millrace-(export|late-commits|serve-checkpoints|serve-follower)"),
            Part.CLIENTS, Pattern.compile("millrace-(sql|serve-http|stream-timer)"),
            Part.BROKER,
                    Pattern.compile(
                            "data-plane-|kafka-(scheduler|log-cleaner|\\d)|ExpirationReaper|executor-|broker-|quorum-controller|(group|share)-coordinator|"
                                    + "transaction-|TxnMarker|AddPartitions|metrics-meter|millrace-log-")));

    /** The job of a shared table, on the threads of pipelines. */
    private static final String SHARED_TABLE = "table ";

    private final Map<Part, Long> totals = new EnumMap<>(Part.class);

    private Set<String> knownPipelines = Set.of();

    /** By the id of a thread, or by job. */
    private Map<Object, Seen> seen = Map.of();

    private record Owner(String pipeline, Stage stage) {}

    /**
     * @param part null for a job whose time only counts with its threads
     * @param nanos how much of its CPU time has been counted
     */
    private record Seen(
            String name, @Nullable Owner owner, @Nullable Part part, long nanos) {}

    @Override
    public Map<String, Map<Stage, Long>> nanosSinceLastCall(Set<String> pipelines) {
        Map<String, Map<Stage, Long>> used = new HashMap<>();

        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        if (!threads.isThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) {
            return used;
        }
        pipelines.forEach(pipeline -> used.put(pipeline, new EnumMap<>(Stage.class)));
        Sample sample = new Sample(pipelines, used);
        for (long id : threads.getAllThreadIds()) {
            sample.add(id, () -> nameOf(threads.getThreadInfo(id)), () -> threads.getThreadCpuTime(id));
        }
        for (Scheduler scheduler : List.of(Scheduler.EPOCHS, Scheduler.SNAPSHOTS)) {
            for (Job job : scheduler.jobs()) {
                sample.add(job, job::name, job::cpuNanos);
            }
        }
        seen = sample.now;
        knownPipelines = pipelines;
        return used;
    }

    @Override
    public Map<Part, Long> processNanos() {
        long total = TimeUnit.MILLISECONDS.toNanos(ProcessCpu.millis());
        Map<Part, Long> parts = new EnumMap<>(Part.class);
        if (total > 0 && !totals.isEmpty()) {
            Stream.of(Part.values()).forEach(part -> parts.put(part, Math.max(0, totals.getOrDefault(part, 0L))));
            parts.put(
                    Part.JVM,
                    Math.max(
                            0,
                            total
                                    - parts.values().stream()
                                            .mapToLong(Long::longValue)
                                            .sum()));
        }
        return parts;
    }

    private static Part partOfThread(String name) {
        return THREADS.entrySet().stream()
                .filter(part -> part.getValue().matcher(name).lookingAt())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Part.CONTROL);
    }

    private final class Sample {
        private final Set<String> pipelines;
        private final Map<String, Map<Stage, Long>> used;
        private final boolean ownersAreKnown;
        private final Map<Object, Seen> now = new HashMap<>();

        Sample(Set<String> pipelines, Map<String, Map<Stage, Long>> used) {
            this.pipelines = pipelines;
            this.used = used;
            this.ownersAreKnown = pipelines.equals(knownPipelines);
        }

        void add(Object key, Supplier<String> name, LongSupplier cpuNanos) {
            Seen before = seen.get(key);
            if (before == null || !ownersAreKnown) {
                before = identify(
                        key instanceof Job,
                        before == null ? name.get() : before.name(),
                        before == null ? 0 : before.nanos());
            }
            Owner owner = before.owner();
            Part part = before.part();
            // A thread that has just ended has the time -1.
            long added = owner == null && part == null ? 0 : Math.max(0, cpuNanos.getAsLong() - before.nanos());
            if (owner != null) {
                used.get(owner.pipeline()).merge(owner.stage(), added, Long::sum);
            }
            if (part != null) {
                totals.merge(part, added, Long::sum);
            }
            if (part == Part.SHARED_TABLES) {
                totals.merge(Part.PIPELINES, -added, Long::sum);
            }
            now.put(key, added == 0 ? before : new Seen(before.name(), owner, part, before.nanos() + added));
        }

        private Seen identify(boolean isJob, String name, long nanos) {
            Owner owner = ownerByName(name, pipelines);
            if (isJob) {
                return new Seen(
                        name, owner, owner == null && name.startsWith(SHARED_TABLE) ? Part.SHARED_TABLES : null, nanos);
            }
            return new Seen(name, owner, owner == null ? partOfThread(name) : Part.PIPELINES, nanos);
        }
    }

    private static String nameOf(@Nullable ThreadInfo thread) {
        return thread == null ? "" : thread.getThreadName();
    }

    /** Names of pipelines can have hyphens too, so the longest that fits wins. */
    private static @Nullable Owner ownerByName(String thread, Set<String> pipelines) {
        for (int end = thread.lastIndexOf('-'); end > 0; end = thread.lastIndexOf('-', end - 1)) {
            String pipeline = thread.substring(0, end);
            Stage stage = pipelines.contains(pipeline) ? stage(thread.substring(end + 1)) : null;
            if (stage != null) {
                return new Owner(pipeline, stage);
            }
        }
        return null;
    }

    private static @Nullable Stage stage(String role) {
        return switch (role.replaceFirst("^(read)-.+|^(worker)-\\d+$", "$1$2")) {
            case "read" -> Stage.READING;
            case "epochs", "worker" -> Stage.COMPUTING;
            case "commit" -> Stage.WRITING;
            case "state", "compact" -> Stage.SNAPSHOTS;
            default -> null;
        };
    }
}
