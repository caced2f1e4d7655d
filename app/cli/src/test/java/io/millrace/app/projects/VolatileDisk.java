package io.millrace.app.projects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/**
 * Lets the files of a killed process lose what it had not synced, each independently of the others. A preloaded library records the syncs,
 * so it works with any build and needs no privileges. Creations, renames, deletions and writes through memory maps are never lost.
 */
final class VolatileDisk {
    private static final String ATTRIBUTE = "user:synced";
    private static final int BLOCK_BYTES = 4096;

    private final Path library;

    /** Compiles the library into a folder. Skips the test where it cannot work. */
    VolatileDisk(Path folder) throws Exception {
        Assumptions.assumeTrue(
                OS.LINUX.isCurrentOs() && Files.getFileStore(folder).supportsFileAttributeView("user"),
                "needs Linux, and extended attributes in " + folder);
        Path compiler = RequiredProgram.find("gcc libc6-dev", "gcc", "cc");
        Path source = folder.resolve("synced-size.c");
        try (InputStream text = getClass().getResourceAsStream("/synced-size.c")) {
            Files.copy(text, source);
        }
        library = folder.resolve("synced-size.so");
        Process compiling = new ProcessBuilder(
                        compiler.toString(), "-shared", "-fPIC", "-o", library.toString(), source.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(compiling.getInputStream().readAllBytes(), UTF_8);
        assertThat(compiling.waitFor()).as(output).isZero();
    }

    /** For the process that writes. */
    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString());
    }

    /** Returns a line for each file of the folder that had something to lose. */
    List<String> losePower(Path folder, long seed) throws IOException {
        List<String> losses = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = folder.relativize(file).toString();
                byte[] noted = (byte[]) Files.readAttributes(file, "user:*").get("synced");
                long synced = noted == null ? 0 : Long.parseLong(new String(noted, UTF_8));
                long size = Files.size(file);
                boolean isMapped = name.endsWith(".index") || name.endsWith(".timeindex");
                if (synced < size && !isMapped) {
                    String loss = lose(file, synced, new SplittableRandom(31 * seed + name.hashCode()));
                    losses.add(name + ": " + synced + " of " + size + " bytes synced, " + loss);
                    Files.setAttribute(
                            file, ATTRIBUTE, Long.toString(Files.size(file)).getBytes(UTF_8));
                }
            }
        }
        return losses;
    }

    private static String lose(Path file, long synced, SplittableRandom random) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long size = open.length();
            long position = random.nextLong(synced, size);
            switch (random.nextInt(6)) {
                case 0, 1 -> {
                    return "all kept";
                }
                case 2, 3 -> open.setLength(synced);
                case 4 -> open.setLength(position);
                default -> {
                    long block = position - position % BLOCK_BYTES;
                    long start = Math.max(synced, block);
                    open.seek(start);
                    open.write(new byte[(int) (Math.min(size, block + BLOCK_BYTES) - start)]);
                    return "a block of zeros at " + start;
                }
            }
            return open.length() + " kept";
        }
    }
}
