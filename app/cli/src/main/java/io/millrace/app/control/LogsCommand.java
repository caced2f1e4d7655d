package io.millrace.app.control;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.Journal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace logs}: what {@code millrace up} has said, also after its end. */
@Command(
        name = "logs",
        description = "Show the log of millrace up, also after it has stopped.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class LogsCommand implements Callable<Integer> {
    private static final long LOOK_MILLIS = 200;
    private static final long LOOKS_AT_CLUSTERS = 10;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());
    private static final ObjectMapper JSON = Json.mapper();

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Only these pipelines. Default: the whole log.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new entries, until stopped.")
    private boolean isFollowing;

    @Option(
            names = {"-n", "--tail"},
            paramLabel = "N",
            defaultValue = "100",
            description = "Begin with the last N entries. Default: ${DEFAULT-VALUE}.")
    private int tail = 100;

    @Option(names = "--json", description = "Print each entry as a line of JSON: at, pipeline, text.")
    private boolean isJson;

    @Mixin
    private FolderOption folder = new FolderOption();

    @Override
    public Integer call() throws Exception {
        Path file = file();
        List<String> said = new ArrayList<>();
        long position = 0;
        for (Path each : List.of(Journal.old(file), file)) {
            if (Files.exists(each)) {
                Lines lines = Lines.after(each, 0);
                position = lines.end();
                lines.complete().stream().filter(this::isWanted).forEach(said::add);
            }
        }
        Set<String> ofClusters = new HashSet<>();
        List<String> all = withClusters(said, ofClusters);
        all.subList(Math.max(0, all.size() - tail), all.size()).forEach(this::print);
        long looks = 0;
        while (isFollowing && !System.out.checkError()) {
            Thread.sleep(LOOK_MILLIS);
            long size = Files.exists(file) ? Files.size(file) : 0;
            if (size < position) {
                position = 0; // a new file has begun
            }
            if (size > position) {
                Lines lines = Lines.after(file, position);
                position = lines.end();
                lines.complete().stream().filter(this::isWanted).forEach(this::print);
            }
            if (++looks % LOOKS_AT_CLUSTERS == 0) {
                withClusters(List.of(), ofClusters).forEach(this::print);
            }
        }
        return 0;
    }

    /** Adds in its place what clusters say of pipelines that were deployed to them, and was not known yet. */
    private List<String> withClusters(List<String> said, Set<String> known) throws IOException {
        List<String> all = new ArrayList<>(said);
        for (Journal.Entry entry : DeployedPipelines.exceptions(folder.path())) {
            String line = JSON.writeValueAsString(entry);
            if (isWanted(line) && known.add(line)) {
                all.add(line);
            }
        }
        if (!known.isEmpty()) {
            all.sort(Comparator.comparing(LogsCommand::time));
        }
        return all;
    }

    private static String time(String line) {
        Journal.Entry entry = entry(line);
        return entry == null ? "" : entry.at();
    }

    private Path file() {
        return FolderClaim.findJournal(folder.path())
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "No millrace up has run for "
                                + folder.path().toAbsolutePath().normalize(),
                        "Specify the project with --folder.",
                        null));
    }

    /**
     * Lines of a file that somebody writes.
     *
     * @param complete without a last one that is half written
     * @param end where they end in the file
     */
    private record Lines(List<String> complete, long end) {
        static Lines after(Path file, long position) throws IOException {
            byte[] bytes;
            try (var channel = Files.newByteChannel(file)) {
                channel.position(position);
                bytes = java.nio.channels.Channels.newInputStream(channel).readAllBytes();
            }
            int length = bytes.length;
            while (length > 0 && bytes[length - 1] != '\n') {
                length--;
            }
            String text = new String(bytes, 0, length, StandardCharsets.UTF_8);
            return new Lines(text.lines().toList(), position + length);
        }
    }

    private boolean isWanted(String line) {
        Journal.Entry entry = entry(line);
        return entry != null && (names.isEmpty() || names.contains(String.valueOf(entry.pipeline())));
    }

    private static Journal.@Nullable Entry entry(String line) {
        try {
            return JSON.readValue(line, Journal.Entry.class);
        } catch (IOException e) {
            return null; // a crash may leave half a line
        }
    }

    private void print(String line) {
        Journal.Entry entry = entry(line);
        if (isJson || entry == null) {
            System.out.println(line);
            return;
        }
        String begin = TIME.format(Instant.parse(entry.at())) + "  ";
        System.out.println(begin + entry.text().replace("\n", "\n" + " ".repeat(begin.length())));
    }
}
