package io.millrace.connect.file;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.CharacterSets;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Formats;
import io.millrace.connect.format.FoundTable;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.TableDefinition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/** Finds out how files have to be declared that a statement names: their format, their columns and how they are written. */
public final class FileInference {
    /** Of many files so many are looked into. */
    private static final int SAMPLES = 5;

    /** The formats that are no text, by their first bytes. Flink gives their files no ending. */
    private static final Map<String, String> BINARY = Map.of("PAR1", "parquet", "Obj\1", "avro");

    private static final int MARK_BYTES = 4;

    private FileInference() {}

    /**
     * Looks into a file, or into some of several.
     *
     * @param path of a file or directory, or a pattern
     * @param given options that somebody has given all the same
     * @throws MillraceException if there is no such file, or it cannot be a table
     */
    public static DeclaredFile find(String path, Map<String, String> given) {
        List<Path> files = files(path);
        try {
            String format = given.containsKey(FactoryUtil.FORMAT.key())
                    ? given.get(FactoryUtil.FORMAT.key())
                    : formatOf(files.get(0));
            Map<String, String> known = new LinkedHashMap<>(given);
            known.put(FactoryUtil.FORMAT.key(), format);
            TableOptions options =
                    new TableOptions(new TableDefinition(path, path, RowType.of(), List.of(), List.of(), known));
            List<FileSample> samples = samples(files, options, format);
            FoundTable found =
                    Formats.find(options, FactoryUtil.FORMAT).orElseThrow().find(samples);
            if (found.columns().isEmpty()) {
                throw new MillraceException(
                                ErrorCode.DATA,
                                "file is empty: it has no columns",
                                "Declare it with CREATE TABLE.",
                                null)
                        .with("path", files.get(0));
            }
            return DeclaredFile.of(path, format, found, given);
        } catch (IOException | UncheckedIOException e) {
            throw new MillraceException(ErrorCode.IO, "file cannot be read: " + e.getMessage(), null, e)
                    .with("path", files.get(0));
        }
    }

    /** The column definitions, one on each line, for events that are JSON objects; empty if there is none. Other events are ignored. */
    public static String columnsOfJson(List<byte[]> events) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (byte[] event : events) {
            try {
                if (Json.mapper().readTree(event).isObject()) {
                    // Outside of strings, where they cannot be, line ends are only spacing.
                    for (byte next : event) {
                        lines.write(next == '\n' || next == '\r' ? ' ' : next);
                    }
                    lines.write('\n');
                }
            } catch (IOException e) {
                // It becomes a dead letter when the table is read.
            }
        }
        Map<String, String> json = Map.of(FactoryUtil.FORMAT.key(), "json");
        TableOptions options = new TableOptions(new TableDefinition("", "", RowType.of(), List.of(), List.of(), json));
        FileSample sample = new FileSample(Path.of(""), lines.toByteArray(), true);
        return DeclaredFile.columns(Formats.find(options, FactoryUtil.FORMAT)
                .orElseThrow()
                .find(List.of(sample))
                .columns());
    }

    /**
     * Column definitions with the numbers and timestamps widened so that these events fit too.
     *
     * @param columns from {@link #columnsOfJson}
     */
    public static String widenedFor(List<byte[]> events, String columns) {
        LogicalType type = typeOf(columns);
        for (byte[] event : events) {
            try {
                JsonNode json = Json.mapper()
                        .reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .readTree(event);
                type = WiderTypes.ofAll(type, json.isArray() ? json : List.of(json));
            } catch (IOException e) {
                // No type makes it JSON.
            }
        }
        return type.equals(typeOf(columns)) ? columns : DeclaredFile.columns((RowType) type);
    }

    private static LogicalType typeOf(String columns) {
        return LogicalTypeParser.parse("ROW<" + columns + ">", FileInference.class.getClassLoader());
    }

    /** Whether a path of {@link #find} covers a file. */
    public static boolean includes(String path, String file) {
        return PathPattern.of(path).includes(FileLocation.of(file));
    }

    private static List<Path> files(String path) {
        try {
            PathPattern pattern = PathPattern.of(path);
            List<Path> files = Files.exists(pattern.root()) ? pattern.files() : List.of();
            if (files.isEmpty()) {
                boolean isFolder = Files.isDirectory(FileLocation.of(path.isEmpty() ? "." : path));
                throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        isFolder ? "There are no files in '" + path + "'" : "There is no file '" + path + "'",
                        suggestion(path),
                        null);
            }
            return files;
        } catch (NotNativeException e) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND, "'" + path + "' cannot be read: there is no " + e.getMessage(), e.hint(), e);
        } catch (IllegalArgumentException | IOException | UncheckedIOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "'" + path + "' cannot be searched for: " + e.getMessage(), null, e);
        }
    }

    private static String suggestion(String path) {
        Path folder = Path.of(path).toAbsolutePath().normalize().getParent();
        String where = "File names and patterns (data/*.csv) are relative to "
                + Path.of("").toAbsolutePath() + ".";
        if (folder == null || !Files.isDirectory(folder)) {
            return where;
        }
        try (Stream<Path> there = Files.list(folder)) {
            List<String> names =
                    there.map(file -> String.valueOf(file.getFileName())).toList();
            return NearestName.of(String.valueOf(Path.of(path).getFileName()), names)
                    .map(name -> "Did you mean '" + name + "'?")
                    .orElse(where);
        } catch (IOException | UncheckedIOException e) {
            return where;
        }
    }

    /** By the name, or where that says nothing by the first character that is no space. */
    private static String formatOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String binary = BINARY.get(new String(in.readNBytes(MARK_BYTES), StandardCharsets.ISO_8859_1));
            if (binary != null) {
                return binary;
            }
        }
        String ending = StoredFile.innerEnding(file);
        return switch (ending) {
            case "parquet", "avro" -> ending;
            case "json", "jsonl", "ndjson", "geojson" -> "json";
            case "csv", "tsv", "tab", "psv" -> "csv";
            default -> {
                try (InputStream in = StoredFile.open(file, Files.newInputStream(file))) {
                    byte[] head = FileText.of(in, StandardCharsets.UTF_8).utf8().readNBytes(1000);
                    yield new String(head, StandardCharsets.UTF_8)
                                    .stripLeading()
                                    .matches("(?s)[{\\[].*")
                            ? "json"
                            : "csv";
                }
            }
        };
    }

    private static List<FileSample> samples(List<Path> files, TableOptions options, String format) throws IOException {
        int count = Math.min(SAMPLES, files.size());
        List<FileSample> samples = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Path file = files.get(count == 1 ? 0 : i * (files.size() - 1) / (count - 1));
            if (BINARY.containsValue(format)) {
                samples.add(new FileSample(file, new byte[0], false));
                continue;
            }
            FileSample sample = FileText.sample(file, CharacterSets.of(options.under(format + ".")), format);
            if (sample.text().length > 0 || samples.isEmpty()) {
                samples.add(sample);
            }
        }
        return samples;
    }
}
