package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.TestCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Results in the JUnit XML format that CI servers read: a suite for each file. */
public final class JunitReport {
    private final Map<String, List<Entry>> suites = new LinkedHashMap<>();

    /** @param element {@code failure} or {@code error}; empty for a test that has passed */
    private record Entry(String name, int line, Duration duration, String element, String text) {}

    public void add(TestResult result) {
        TestCase test = result.test();
        String text = result.failures().stream().map(Failure::render).collect(Collectors.joining("\n"));
        add(
                test.file(),
                new Entry(
                        test.name(),
                        test.place().position().line(),
                        result.duration(),
                        text.isEmpty() ? "" : "failure",
                        text));
    }

    /** Adds an error that keeps tests from running. */
    public void addError(String file, int line, String text) {
        add(file, new Entry("error at line " + line, line, Duration.ZERO, "error", text));
    }

    private void add(String file, Entry entry) {
        suites.computeIfAbsent(file, name -> new ArrayList<>()).add(entry);
    }

    public String toXml() {
        StringBuilder xml = new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
        List<Entry> all = suites.values().stream().flatMap(List::stream).toList();
        xml.append("<testsuites").append(totals("millrace test", all)).append(">\n");
        suites.forEach((file, entries) -> {
            xml.append("  <testsuite").append(totals(file, entries)).append(">\n");
            entries.forEach(entry -> append(file, entry, xml));
            xml.append("  </testsuite>\n");
        });
        return xml.append("</testsuites>\n").toString();
    }

    private static void append(String file, Entry entry, StringBuilder xml) {
        xml.append("    <testcase")
                .append(attribute("name", entry.name()))
                .append(attribute("classname", file))
                .append(attribute("file", file))
                .append(attribute("line", entry.line()))
                .append(time(entry.duration()));
        if (entry.element().isEmpty()) {
            xml.append("/>\n");
            return;
        }
        xml.append(">\n      <")
                .append(entry.element())
                .append(attribute("message", entry.text().lines().findFirst().orElse("")))
                .append('>')
                .append(escape(entry.text()))
                .append("</")
                .append(entry.element())
                .append(">\n    </testcase>\n");
    }

    private static String totals(String name, List<Entry> entries) {
        return attribute("name", name)
                + attribute("tests", entries.size())
                + attribute("failures", count(entries, "failure"))
                + attribute("errors", count(entries, "error"))
                + time(entries.stream().map(Entry::duration).reduce(Duration.ZERO, Duration::plus));
    }

    private static long count(List<Entry> entries, String element) {
        return entries.stream().filter(entry -> entry.element().equals(element)).count();
    }

    private static String time(Duration duration) {
        return attribute("time", String.format(Locale.ROOT, "%.3f", duration.toMillis() / 1000.0));
    }

    private static String attribute(String name, Object value) {
        return " " + name + "=\"" + escape(value.toString()) + "\"";
    }

    /** XML 1.0 has no way to write most control characters, which raw events can contain. */
    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replaceAll("[^\\t\\n\\r\\x20-\\uD7FF\\uE000-\\uFFFD\\x{10000}-\\x{10FFFF}]", "\uFFFD");
    }
}
