package io.millrace.connect.format.csv;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.FileSample;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The first records of a file, read in one way.
 *
 * @param lines by record, the line on which it begins
 */
record CsvSample(CsvOptions options, List<List<String>> records, List<Long> lines, long broken) {

    /** Reads so many records at most. A record that is cut off, or is none, is left out. */
    static CsvSample read(FileSample file, CsvOptions options, int limit) {
        byte[] text = file.text();
        CsvFraming framing = new CsvFraming(options, CsvFraming.lineEnd(options, text, 0, text.length));
        CsvRecord fields = new CsvRecord(options);
        List<List<String>> records = new ArrayList<>();
        List<Long> lines = new ArrayList<>();
        long broken = 0;
        int next = framing.next(text, 0, text.length, file.isWhole());
        while (next >= 0 && records.size() < limit) {
            if (framing.end() > framing.start() && !options.isComment(text, framing.start(), framing.end())) {
                try {
                    fields.read(text, framing.start(), framing.end());
                    List<String> record = texts(fields);
                    if (record.stream().anyMatch(field -> !field.isBlank())) {
                        records.add(record);
                        lines.add(framing.line());
                    }
                } catch (DecodeException e) {
                    broken++;
                }
            }
            next = framing.next(text, next, text.length, file.isWhole());
        }
        return new CsvSample(options, records, lines, broken);
    }

    private static List<String> texts(CsvRecord fields) {
        List<String> texts = new ArrayList<>(fields.count());
        for (int i = 0; i < fields.count(); i++) {
            int length = fields.to(i) - fields.from(i);
            texts.add(new String(fields.text(), fields.from(i), length, StandardCharsets.UTF_8));
        }
        return texts;
    }

    /** How many fields most records have. */
    int width() {
        Map<Integer, Integer> counts = new HashMap<>();
        records.forEach(record -> counts.merge(record.size(), 1, Integer::sum));
        int width = 1;
        int most = 0;
        for (Map.Entry<Integer, Integer> each : counts.entrySet()) {
            if (each.getValue() > most || (each.getValue() == most && each.getKey() > width)) {
                width = each.getKey();
                most = each.getValue();
            }
        }
        return width;
    }

    /** The share of records that have this many fields. */
    double regularity() {
        int width = width();
        long regular = records.stream().filter(record -> record.size() == width).count();
        return records.isEmpty() ? 0 : (double) regular / (records.size() + broken);
    }
}
