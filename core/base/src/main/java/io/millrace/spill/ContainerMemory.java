package io.millrace.spill;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The memory limit of the container that this process runs in. The kernel kills a process that exceeds it. */
public record ContainerMemory(long limitBytes, long heapBytes) {
    /** What the JVM and the native libraries take beside the heap: classes, compiled code, stacks and buffers. */
    private static final long RUNTIME_BYTES = 448L << 20;

    /** The collector's tables take this fraction of the heap. */
    private static final int COLLECTOR_DIVISOR = 32;

    private static final long MIN_QUERY_BYTES = 64L << 20;

    /** This fraction of the limit is for the code of programs, and for what is allocated between two checks. */
    private static final int MARGIN_DIVISOR = 8;

    /** Its limit is {@link Long#MAX_VALUE} outside a container. */
    public static ContainerMemory ofProcess() {
        long total =
                ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : Long.MAX_VALUE;
        return new ContainerMemory(
                total < bytesIn("/proc/meminfo", "MemTotal") ? total : Long.MAX_VALUE,
                Runtime.getRuntime().maxMemory());
    }

    /** What SQL queries may use outside the heap. */
    public long queryBytes() {
        long left = limitBytes - heapBytes - heapBytes / COLLECTOR_DIVISOR - RUNTIME_BYTES;
        return Math.min(heapBytes / 4, Math.max(MIN_QUERY_BYTES, left));
    }

    public boolean isLimited() {
        return limitBytes != Long.MAX_VALUE;
    }

    /** What this process leaves to its children right now. */
    public long bytesForChildren() {
        return limitBytes - limitBytes / MARGIN_DIVISOR - privateBytes(ProcessHandle.current());
    }

    /** The resident memory of a process that no file backs; 0 if it has ended, or this is not Linux. */
    public static long privateBytes(ProcessHandle process) {
        return bytesIn("/proc/" + process.pid() + "/status", "RssAnon");
    }

    /** The same with the memory that files back. */
    public static long residentBytes(ProcessHandle process) {
        return bytesIn("/proc/" + process.pid() + "/status", "VmRSS");
    }

    private static long bytesIn(String file, String field) {
        try {
            Matcher kilobytes = Pattern.compile(field + ":\\s*(\\d+)").matcher(Files.readString(Path.of(file)));
            return kilobytes.find() ? Long.parseLong(kilobytes.group(1)) << 10 : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
