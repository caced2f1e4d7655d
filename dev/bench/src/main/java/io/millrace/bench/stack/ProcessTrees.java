package io.millrace.bench.stack;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** What some processes and their descendants use. A descendant counts with what it had used when it was last seen. */
final class ProcessTrees {
    private static final String PROPORTIONAL_SIZE = "Pss:";

    private final Map<String, ProcessHandle> roots;
    private final Map<String, Map<Long, Long>> cpuMillisByPid = new HashMap<>();

    ProcessTrees(Map<String, ProcessHandle> roots) {
        this.roots = roots;
    }

    void checkAlive() {
        roots.forEach((name, root) -> {
            if (!root.isAlive()) {
                throw new MillraceException(ErrorCode.UNAVAILABLE, name + " has ended during the benchmark");
            }
        });
    }

    /** User and system time since the start, by name. */
    Map<String, Long> cpuMillis() {
        Map<String, Long> sums = new LinkedHashMap<>();
        roots.forEach((name, root) -> {
            Map<Long, Long> seen = cpuMillisByPid.computeIfAbsent(name, key -> new HashMap<>());
            tree(root)
                    .forEach(process -> process.info()
                            .totalCpuDuration()
                            .ifPresent(cpu -> seen.put(process.pid(), cpu.toMillis())));
            sums.put(name, seen.values().stream().mapToLong(Long::longValue).sum());
        });
        return sums;
    }

    /** Resident memory by name, with shared pages counted once; 0 where the system does not say. */
    Map<String, Long> memoryBytes() {
        Map<String, Long> sums = new LinkedHashMap<>();
        roots.forEach((name, root) ->
                sums.put(name, tree(root).mapToLong(ProcessTrees::memoryBytes).sum()));
        return sums;
    }

    /** Of all processes together; 0 where the system does not say. */
    long threads() {
        return entries("task");
    }

    /** Like {@link #threads}; sockets count too. */
    long openFiles() {
        return entries("fd");
    }

    private long entries(String folder) {
        return roots.values().stream()
                .flatMap(ProcessTrees::tree)
                .map(process -> Path.of("/proc", String.valueOf(process.pid()), folder)
                        .toFile()
                        .list())
                .mapToLong(names -> names == null ? 0 : names.length)
                .sum();
    }

    private static Stream<ProcessHandle> tree(ProcessHandle root) {
        return Stream.concat(Stream.of(root), root.descendants());
    }

    private static long memoryBytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "smaps_rollup")).stream()
                    .filter(line -> line.startsWith(PROPORTIONAL_SIZE))
                    .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }
}
