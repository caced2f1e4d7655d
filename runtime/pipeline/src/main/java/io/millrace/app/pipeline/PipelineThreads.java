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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the CPU time of pipelines by their jobs and threads, which the engine names {@code PIPELINE-ROLE}. Other work, such as that of
 * the broker, counts for none of them.
 */
final class PipelineThreads implements CpuMeter {
    private Set<String> knownPipelines = Set.of();

    /** By the id of a thread, or by job. */
    private Map<Object, Seen> seen = Map.of();

    private record Owner(String pipeline, Stage stage) {}

    /** @param nanos how much of the thread's CPU time has been reported */
    private record Seen(@Nullable Owner owner, long nanos) {}

    @Override
    public Map<String, Map<Stage, Long>> nanosSinceLastCall(Set<String> pipelines) {
        Map<String, Map<Stage, Long>> used = new HashMap<>();
        if (pipelines.isEmpty()) {
            return used;
        }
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
            Owner owner = before != null && ownersAreKnown ? before.owner() : ownerByName(name.get(), pipelines);
            long reported = before == null ? 0 : before.nanos();
            // A thread that has just ended has the time -1.
            long nanos = owner == null ? reported : Math.max(reported, cpuNanos.getAsLong());
            if (owner != null) {
                used.get(owner.pipeline()).merge(owner.stage(), nanos - reported, Long::sum);
            }
            now.put(key, new Seen(owner, nanos));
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
