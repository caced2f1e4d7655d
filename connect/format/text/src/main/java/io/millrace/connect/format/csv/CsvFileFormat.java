package io.millrace.connect.format.csv;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.FileFormat;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * CSV files as people have them. Their first lines say which character stands between fields, unless the table does, and
 * whether there is a header. A line is one if it names all columns of the table, in whatever order; the columns are then
 * found by their names. Nothing is guessed from values.
 */
final class CsvFileFormat implements FileFormat {
    private static final byte[] DELIMITERS = {',', ';', '\t', '|'};

    /** The line {@code sep=;}, by which Excel is told what stands between fields. */
    private static final List<String> SEPARATOR = List.of("sep=", "");

    /** A header is looked for in so many records, below the title of a report for instance. */
    private static final int RECORDS_SEEN = 10;

    private final DecoderRequest request;
    private final CsvOptions options;
    private final Charset charset;
    private final @Nullable Boolean ignoreFirstLine;
    private final byte[] delimiters;
    private final List<String> columns;

    /**
     * @param delimiterGiven whether the table says what stands between fields
     * @param ignoreFirstLine whether there is a header; null if the table does not say it
     */
    CsvFileFormat(
            DecoderRequest request,
            CsvOptions options,
            Charset charset,
            boolean delimiterGiven,
            @Nullable Boolean ignoreFirstLine) {
        this.request = request;
        this.options = options;
        this.charset = charset;
        this.ignoreFirstLine = ignoreFirstLine;
        this.delimiters = delimiterGiven ? new byte[] {options.delimiter()} : DELIMITERS;
        this.columns = request.type().getFieldNames();
    }

    @Override
    public Charset charset() {
        return charset;
    }

    /** The first records of a file, if a certain character stands between their fields; null: not to be taken apart. */
    private record Sample(CsvOptions options, List<@Nullable List<String>> records) {
        /** The first record that has text, if there is one. */
        int first() {
            for (int i = 0; i < records.size(); i++) {
                List<String> record = records.get(i);
                if (record == null || record.stream().anyMatch(field -> !field.isBlank())) {
                    return i;
                }
            }
            return -1;
        }

        Sample trimmed() {
            return new Sample(options.trimmed(), records);
        }

        boolean allHave(int width) {
            return !records.isEmpty() && records.stream().allMatch(r -> r == null || isBlank(r) || r.size() == width);
        }

        private static boolean isBlank(List<String> record) {
            return record.stream().allMatch(String::isBlank);
        }
    }

    @Override
    public Reading begin(byte[] bytes, int from, int to, boolean whole) {
        byte lineEnd = CsvFraming.lineEnd(options, bytes, from, to);
        List<Sample> samples = new ArrayList<>();
        for (byte delimiter : delimiters) {
            samples.add(sample(options.withDelimiter(delimiter), lineEnd, bytes, from, to, whole));
        }
        if (!Boolean.FALSE.equals(ignoreFirstLine)) {
            for (Sample sample : samples) {
                int header = headerLine(sample);
                if (header >= 0) {
                    return named(sample, header, lineEnd);
                }
            }
        }
        Sample sample = byWidth(samples);
        int first = sample.first();
        List<String> line = first < 0 ? null : sample.records().get(first);
        if (line == null || Boolean.FALSE.equals(ignoreFirstLine)) {
            return reading(sample, lineEnd, CsvColumns.declared(columns.size()), List.of());
        }
        return ignoreFirstLine == null ? unnamed(sample, first, line, lineEnd) : told(sample, first, line, lineEnd);
    }

    private static Sample sample(CsvOptions options, byte lineEnd, byte[] bytes, int from, int to, boolean whole) {
        CsvFraming framing = new CsvFraming(options, lineEnd);
        CsvRecord fields = new CsvRecord(options);
        List<@Nullable List<String>> records = new ArrayList<>();
        int next = framing.next(bytes, from, to, whole);
        while (next >= 0 && records.size() < RECORDS_SEEN) {
            records.add(
                    options.isComment(bytes, framing.start(), framing.end())
                            ? List.of()
                            : texts(fields, bytes, framing));
            next = framing.next(bytes, next, to, whole);
        }
        return new Sample(options, records);
    }

    private static @Nullable List<String> texts(CsvRecord fields, byte[] bytes, CsvFraming framing) {
        try {
            fields.read(bytes, framing.start(), framing.end());
        } catch (DecodeException e) {
            return null;
        }
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < fields.count(); i++) {
            int length = fields.to(i) - fields.from(i);
            texts.add(new String(fields.text(), fields.from(i), length, StandardCharsets.UTF_8));
        }
        return texts;
    }

    /** The first record that names all columns; a single name could be a value anywhere but at the beginning. */
    private int headerLine(Sample sample) {
        int first = sample.first();
        for (int i = Math.max(0, first); i < sample.records().size(); i++) {
            List<String> record = sample.records().get(i);
            boolean mayBe = record != null && (i == first || columns.size() > 1);
            if (mayBe && Arrays.stream(CsvColumns.find(columns, record)).allMatch(position -> position >= 0)) {
                return i;
            }
        }
        return -1;
    }

    /** The delimiter that gives the first records as many fields as there are columns, if the usual one never does. */
    private Sample byWidth(List<Sample> samples) {
        Sample usual = samples.get(0);
        int width = columns.size();
        boolean fits = width == 1 || usual.records().stream().anyMatch(r -> r != null && r.size() == width);
        return fits
                ? usual
                : samples.stream().filter(s -> s.allHave(width)).findFirst().orElse(usual);
    }

    private Reading named(Sample sample, int header, byte lineEnd) {
        List<String> names = sample.records().get(header);
        CsvColumns found = new CsvColumns(
                CsvColumns.find(columns, names), width(names), !Boolean.TRUE.equals(ignoreFirstLine), null);
        List<String> head = new ArrayList<>();
        for (List<String> record : sample.records().subList(0, header)) {
            head.add(
                    !options.isInferred() && (record == null || !(Sample.isBlank(record) || record.equals(SEPARATOR)))
                            ? "a line above the header"
                            : "");
        }
        head.add("");
        // What stands behind every delimiter of the header belongs to it.
        boolean spaced = names.size() > 1 && names.stream().skip(1).allMatch(name -> name.startsWith(" "));
        return reading(spaced ? sample.trimmed() : sample, lineEnd, found, head);
    }

    /** The table says that the first line is a header, but that does not name all columns. */
    private Reading told(Sample sample, int first, List<String> line, byte lineEnd) {
        int[] positions = CsvColumns.find(columns, line);
        boolean namesNone = Arrays.stream(positions).allMatch(position -> position < 0);
        CsvColumns read = namesNone ? CsvColumns.declared(columns.size()) : standAsDeclared(positions, line);
        return reading(sample, lineEnd, read, Collections.nCopies(first + 1, ""));
    }

    /** No line names all columns. One that names half of them is a header nevertheless, and somebody has to look at it. */
    private Reading unnamed(Sample sample, int first, List<String> line, byte lineEnd) {
        int[] positions = CsvColumns.find(columns, line);
        long found = Arrays.stream(positions).filter(position -> position >= 0).count();
        if (found < 2 || found * 2 < positions.length) {
            return reading(sample, lineEnd, CsvColumns.declared(columns.size()), List.of());
        }
        List<String> head = new ArrayList<>(Collections.nCopies(first, ""));
        CsvColumns read = standAsDeclared(positions, line);
        head.add(read.refusal() == null ? missing(positions, line) : "");
        return reading(sample, lineEnd, read, head);
    }

    /** Columns in the order of the declaration, if what the header does name stands there. */
    private CsvColumns standAsDeclared(int[] positions, List<String> header) {
        for (int i = 0; i < positions.length; i++) {
            if ((positions[i] >= 0 && positions[i] != i) || width(header) != positions.length) {
                return CsvColumns.refused(missing(positions, header));
            }
        }
        return CsvColumns.declared(columns.size());
    }

    private String missing(int[] positions, List<String> header) {
        for (int i = 0; i < positions.length; i++) {
            if (positions[i] < 0) {
                return "the header has no column '" + columns.get(i) + "': "
                        + header.stream().map(String::strip).collect(Collectors.joining(", "));
            }
        }
        throw new IllegalStateException("nothing is missing");
    }

    /** Fields of a record, without the empty ones that spreadsheets leave at the end. */
    private static int width(List<String> header) {
        int width = header.size();
        while (width > 1 && header.get(width - 1).isBlank()) {
            width--;
        }
        return width;
    }

    private Reading reading(Sample sample, byte lineEnd, CsvColumns found, List<String> head) {
        return new Reading(
                new CsvFraming(sample.options(), lineEnd), new CsvDecoder(request, sample.options(), found), head);
    }
}
