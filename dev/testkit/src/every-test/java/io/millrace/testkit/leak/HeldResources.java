package io.millrace.testkit.leak;

import io.millrace.testkit.leak.Resource.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists what this JVM holds. */
final class HeldResources {
    static final String CLOSED_BY_PEER = "closed by the peer";

    private static final Path PROCESS = Path.of("/proc/self");
    private static final String SOCKET = "socket:[";
    private static final Map<String, String> TCP_STATES =
            Map.of("01", "established", "08", CLOSED_BY_PEER, "0A", "listening");

    private HeldResources() {}

    static List<Resource> list() {
        return Stream.of(threads(), processes(), openFiles(), temporaryFiles(), memoryAccounts())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Resource> threads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .map(entry -> new Resource(
                        Kind.THREAD,
                        entry.getKey().getName(),
                        entry.getKey().threadId(),
                        () -> Arrays.stream(entry.getValue())
                                .map(frame -> "\n\tat " + frame)
                                .collect(Collectors.joining())))
                .toList();
    }

    private static List<Resource> processes() {
        return ProcessHandle.current()
                .children()
                .map(child -> new Resource(
                        Kind.PROCESS,
                        String.valueOf(child.pid()),
                        child.pid(),
                        () -> "\n\t" + child.info().commandLine().orElse("").replaceAll("\\S{300,}", "...")))
                .toList();
    }

    /** Empty where there is no {@code /proc}. */
    private static List<Resource> openFiles() {
        List<Resource> open = new ArrayList<>();
        for (Path descriptor : entries(PROCESS.resolve("fd"))) {
            try {
                String target = Files.readSymbolicLink(descriptor).toString();
                open.add(
                        target.startsWith(SOCKET)
                                ? socket(target.substring(SOCKET.length(), target.length() - 1))
                                : new Resource(
                                        Kind.OPEN_FILE,
                                        target,
                                        Long.parseLong(descriptor.getFileName().toString())));
            } catch (IOException e) {
                // It was closed meanwhile.
            }
        }
        return open;
    }

    private static Resource socket(String inode) {
        return new Resource(Kind.OPEN_FILE, "socket", Long.parseLong(inode), () -> tcpEndpoints(inode));
    }

    private static String tcpEndpoints(String inode) {
        return Stream.of("tcp", "tcp6")
                .flatMap(HeldResources::socketTable)
                .filter(row -> row.length > 9 && row[9].equals(inode))
                .map(row -> "\n\tlocal port " + port(row[1]) + ", remote port " + port(row[2]) + ", "
                        + TCP_STATES.getOrDefault(row[3], "state " + row[3]))
                .findFirst()
                .orElse("");
    }

    private static Stream<String[]> socketTable(String protocol) {
        try {
            return Files.readAllLines(PROCESS.resolve("net").resolve(protocol)).stream()
                    .map(line -> line.strip().split(" +"));
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
    }

    /** Empty if other processes write to the same directory, since their files cannot be told from ours. */
    private static List<Resource> temporaryFiles() {
        if (!TemporaryDirectory.isPrivate()) {
            return List.of();
        }
        return entries(TemporaryDirectory.path()).stream()
                .flatMap(entry -> entry.getFileName().toString().startsWith("millrace-work-")
                        ? Stream.concat(Stream.of(entry), entries(entry).stream())
                        : Stream.of(entry))
                .map(entry -> new Resource(Kind.TEMPORARY_FILE, entry.toString(), 0))
                .toList();
    }

    /**
     * The open accounts of the process's {@code MemoryBudget}. It reads fields, because not every module has that class, and because
     * {@code ofProcess()} would fix the limit before a test or a command has set it.
     */
    private static List<Resource> memoryAccounts() {
        try {
            Class<?> type = Class.forName("io.millrace.spill.MemoryBudget");
            Object budget = read(type, null, "process");
            if (budget == null) {
                return List.of();
            }
            List<Resource> open = new ArrayList<>();
            synchronized (budget) {
                for (Object account : (Collection<?>) read(type, budget, "accounts")) {
                    Object usage = read(account.getClass(), account, "usage");
                    open.add(new Resource(
                            Kind.MEMORY_ACCOUNT,
                            read(usage.getClass(), usage, "owner").toString(),
                            System.identityHashCode(account),
                            () -> "\n\t" + usage));
                }
            }
            return open;
        } catch (ClassNotFoundException e) {
            return List.of();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The fields of MemoryBudget have changed.", e);
        }
    }

    private static Object read(Class<?> type, Object instance, String name) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(instance);
    }

    /** Empty if the directory does not exist. */
    static List<Path> entries(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}
