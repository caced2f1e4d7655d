package io.millrace.connect.format.csv;

import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.FoundTable;
import io.millrace.connect.format.TextColumn;
import io.millrace.connect.format.TextKinds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how a CSV file is written that nobody has described: what stands between fields, whether there is a header, and the
 * types of its columns. What options say is not looked for.
 */
final class CsvInference {
    private static final byte[] DELIMITERS = {',', ';', '\t', '|'};

    /** To find the delimiter. */
    private static final int FIRST_RECORDS = 1_000;

    /** To find the types; from several files together. */
    private static final int RECORDS = 20_000;

    /** A header stands among so many records, below a title. */
    private static final int HEADER_RECORDS = 10;

    private final List<FileSample> files;
    private final @Nullable Boolean ignoreFirstLine;
    private final CsvSample sample;
    private final boolean delimiterGiven;
    private final CsvOptions given;

    /** @param ignoreFirstLine whether there is a header; null if nobody says it */
    CsvInference(List<FileSample> files, CsvOptions given, boolean delimiterGiven, @Nullable Boolean ignoreFirstLine) {
        this.files = files;
        this.given = given;
        this.delimiterGiven = delimiterGiven;
        this.ignoreFirstLine = ignoreFirstLine;
        this.sample = layout(files.get(0), given, delimiterGiven);
    }

    /** The way of reading that gives the most regular records, and of two such the one with more fields. */
    private static CsvSample layout(FileSample file, CsvOptions given, boolean delimiterGiven) {
        byte[] delimiters = delimiterGiven ? new byte[] {given.delimiter()} : DELIMITERS;
        CsvSample best = null;
        for (byte delimiter : delimiters) {
            CsvOptions options = given.withDelimiter(delimiter);
            best = better(best, CsvSample.read(file, options, FIRST_RECORDS));
            if (given.quote() != CsvOptions.NONE && contains(file.text(), given.quote())) {
                best = better(best, CsvSample.read(file, options.withoutQuote(), FIRST_RECORDS));
            }
        }
        return CsvSample.read(file, best.options(), RECORDS);
    }

    private static CsvSample better(@Nullable CsvSample best, CsvSample other) {
        if (best == null) {
            return other;
        } else if (other.width() == 1 || best.width() == 1) {
            return other.width() > 1 && other.regularity() > 0.5 ? other : best;
        }
        double more = other.regularity() - best.regularity();
        boolean sameQuote = other.options().quote() == best.options().quote();
        return more > 0 || (more == 0 && sameQuote && other.width() > best.width()) ? other : best;
    }

    private static boolean contains(byte[] text, int value) {
        for (byte each : text) {
            if (each == value) {
                return true;
            }
        }
        return false;
    }

    FoundTable find() {
        if (sample.records().isEmpty()) {
            return new FoundTable(List.of(), Map.of(), List.of(), List.of());
        }
        int header = headerRecord();
        int width = sample.width();
        List<String> first = sample.records().get(header);
        int named = filled(first);
        List<TextColumn> columns = columns(header + 1, first, width);
        boolean hasHeader = ignoreFirstLine != null ? ignoreFirstLine : isHeader(first, columns);
        if (!hasHeader) {
            columns = columns(0, List.of(), width);
        }
        CsvValues values = CsvValues.of(columns, sample.options(), given);
        Map<String, String> options = new LinkedHashMap<>();
        List<String> findings = new ArrayList<>();
        describeLayout(options, findings);
        int count = hasHeader ? columnCount(columns, named) : columnCount(columns, 0);
        List<String> names = hasHeader ? names(first, count) : unnamed(count);
        if (!hasHeader) {
            options.put("csv.ignore-first-line", "false");
        } else if (!stripped(first).subList(0, Math.min(count, first.size())).equals(names)) {
            options.put("csv.ignore-first-line", "true"); // names that are missing or there twice cannot be looked for
        }
        findings.add(hasHeader ? "with a header" : "without a header");
        options.putAll(values.options());
        findings.addAll(values.findings());
        List<FoundTable.Column> found = new ArrayList<>();
        List<String> doubts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            LogicalType type = i < columns.size() ? values.type(columns.get(i)) : VarCharType.STRING_TYPE;
            found.add(new FoundTable.Column(names.get(i), type));
            if (i < columns.size()) {
                values.doubt(names.get(i), columns.get(i)).ifPresent(doubts::add);
                values.misfit(names.get(i), columns.get(i)).ifPresent(findings::add);
            }
        }
        if (hasHeader && columns.stream().skip(count).anyMatch(column -> column.first() != null)) {
            options.put("csv.ignore-trailing-unmappable", "true");
            doubts.add("rows have more fields than the header has names; the extra fields are ignored");
        }
        // As databases read files: without it, a missing text would be another thing than a missing number.
        options.put("csv.empty-string-as-null", "true");
        return new FoundTable(found, options, doubts, findings);
    }

    private void describeLayout(Map<String, String> options, List<String> findings) {
        byte delimiter = sample.options().delimiter();
        String name = delimiter == '\t' ? "\\t" : String.valueOf((char) delimiter);
        if (delimiter != ',' || delimiterGiven) {
            options.put("csv.field-delimiter", name);
        }
        if (sample.width() > 1) {
            findings.add("fields separated by " + (delimiter == '\t' ? "tabs" : "'" + name + "'"));
        }
        if (sample.options().quote() != given.quote()) {
            options.put("csv.disable-quote-character", "true");
            findings.add("quotes are part of the text");
        }
    }

    /** The first record that is as wide as the table: what stands above it is a title, or says how the file was made. */
    private int headerRecord() {
        List<List<String>> records = sample.records();
        int width = sample.width();
        for (int i = 0; i < Math.min(records.size(), HEADER_RECORDS); i++) {
            int filled = filled(records.get(i));
            boolean isWide = records.get(i).size() == width || filled * 2 > width;
            if (isWide && filled * 2 >= width && !isSeparatorLine(records.get(i))) {
                return isAboveHeader(i) ? i + 1 : i;
            }
        }
        return 0;
    }

    /** Whether that record names groups of columns, as spreadsheets do in merged cells, and the next one the columns. */
    private boolean isAboveHeader(int record) {
        List<List<String>> records = sample.records();
        if (records.size() < record + 3 || records.get(record).stream().noneMatch(String::isBlank)) {
            return false;
        }
        List<String> next = stripped(records.get(record + 1));
        boolean isFull =
                next.size() == sample.width() && !next.contains("") && new HashSet<>(next).size() == next.size();
        TextKinds reader = new TextKinds();
        return isFull
                && next.stream().allMatch(name -> reader.of(name) == 0)
                && columns(record + 2, next, next.size()).stream().anyMatch(column -> column.kinds() != 0);
    }

    private static boolean isSeparatorLine(List<String> record) {
        return record.get(0).equals("sep=");
    }

    /** Fields up to the last that is not blank. */
    private static int filled(List<String> record) {
        int filled = 0;
        int last = 0;
        for (int i = 0; i < record.size(); i++) {
            if (!record.get(i).isBlank()) {
                filled++;
                last = i + 1;
            }
        }
        return filled * 2 >= last ? last : filled;
    }

    /** The values of all files from that record on, without those that repeat the header. */
    private List<TextColumn> columns(int from, List<String> header, int width) {
        TextKinds reader = new TextKinds();
        List<TextColumn> columns = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            columns.add(new TextColumn(reader));
        }
        add(sample, from, columns);
        for (FileSample file : files.subList(1, files.size())) {
            CsvSample more = CsvSample.read(file, sample.options(), RECORDS / files.size());
            add(
                    more,
                    !header.isEmpty() && more.records().contains(header)
                            ? more.records().indexOf(header) + 1
                            : 0,
                    columns);
        }
        return columns;
    }

    private static void add(CsvSample sample, int from, List<TextColumn> columns) {
        for (int i = from; i < sample.records().size(); i++) {
            List<String> record = sample.records().get(i);
            if (record.size() < columns.size() && columns.size() > 1 && record.size() == 1) {
                continue; // a line that is no row
            }
            for (int field = 0; field < Math.min(record.size(), columns.size()); field++) {
                columns.get(field).add(record.get(field), sample.lines().get(i));
            }
        }
    }

    /**
     * Whether a record says the names of the columns. One that does is of another kind than the values below it; where all are
     * texts, that cannot be told, and nearly all files have a header.
     */
    private static boolean isHeader(List<String> first, List<TextColumn> columns) {
        boolean allTexts = true;
        boolean fits = true;
        TextKinds reader = new TextKinds();
        List<Long> years = new ArrayList<>();
        for (int i = 0; i < Math.min(first.size(), columns.size()); i++) {
            String name = first.get(i).strip();
            int kinds = name.isEmpty() ? 0 : reader.of(name);
            int below = columns.get(i).kinds();
            if ((kinds & TextKinds.WHOLE) != 0) {
                years.add(Long.parseLong(name));
            }
            allTexts &= below == 0 && kinds == 0;
            fits &= name.isEmpty() || below == 0 || (kinds & below) != 0;
        }
        return allTexts || !fits || isRun(years);
    }

    /** Numbers that count on, such as the years of a report, are names of columns. */
    private static boolean isRun(List<Long> numbers) {
        for (int i = 1; i < numbers.size(); i++) {
            if (numbers.get(i) != numbers.get(i - 1) + 1) {
                return false;
            }
        }
        return numbers.size() > 2;
    }

    /** Columns behind the last name that have no values are none. */
    private static int columnCount(List<TextColumn> columns, int named) {
        int count = columns.size();
        while (count > Math.max(1, named) && columns.get(count - 1).first() == null) {
            count--;
        }
        return named > 0 ? Math.max(1, named) : count;
    }

    private static List<String> stripped(List<String> header) {
        return header.stream().map(CsvInference::oneLine).toList();
    }

    private static String oneLine(String name) {
        return name.strip().replaceAll("\\s+", " ");
    }

    private static List<String> names(List<String> header, int count) {
        List<String> names = new ArrayList<>();
        Set<String> taken = new HashSet<>();
        for (int i = 0; i < count; i++) {
            String name = i < header.size() ? oneLine(header.get(i)) : "";
            String plain = name.isEmpty() ? "column" + i : name;
            String unique = plain;
            for (int n = 1; !taken.add(unique.toLowerCase(Locale.ROOT)); n++) {
                unique = plain + "_" + n;
            }
            names.add(unique);
        }
        return names;
    }

    private static List<String> unnamed(int count) {
        return names(Collections.nCopies(count, ""), count);
    }
}
