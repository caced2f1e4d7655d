package io.millrace.app.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Markdown file.
 *
 * @param name its path in the repository
 */
record Page(String name, String text) {
    static final Path ROOT =
            Path.of(System.getProperty("manual.root", "../..")).toAbsolutePath().normalize();
    static final boolean UPDATES = Boolean.getBoolean("manual.update");

    /** Pages that do not follow the conventions for examples. Their links and names are still checked. */
    private static final Set<String> WITHOUT_CONVENTIONS = Set.of("docs/benchmarks.md", "docs/scale.md");

    static final String FLINK_DIALECT = "docs/reference/flink-dialect.md";
    static final String SET_FLINK = "SET 'table.sql-dialect' = 'flink';\n";

    private static final Pattern FENCED = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern SPAN = Pattern.compile("``(.+?)``|`([^`]+)`");

    /** A fenced code block. */
    record Block(String place, String language, String text) {
        String firstLine() {
            return text.lines().findFirst().orElse("");
        }

        /** Whether it needs more than the tutorial's project. */
        boolean needsMore() {
            return firstLine().matches("(--|#) Needs .+");
        }
    }

    static Page read(String name) {
        try {
            return new Page(name, Files.readString(ROOT.resolve(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The pages in a folder and below it. */
    static List<Page> below(String folder, int depth) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder), depth)) {
            return files.map(file -> ROOT.relativize(file).toString())
                    .filter(file -> file.endsWith(".md"))
                    .sorted()
                    .map(Page::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** README and the manual, without the design notes. */
    static List<Page> forUsers() {
        return Stream.concat(Stream.of(read("README.md")), below("docs", 9).stream())
                .filter(page -> !page.name.startsWith("docs/design/"))
                .toList();
    }

    static List<Page> withExamples() {
        return forUsers().stream()
                .filter(page -> !WITHOUT_CONVENTIONS.contains(page.name))
                .toList();
    }

    /** Whether its examples are in Flink's dialect. */
    boolean isInFlink() {
        return name.equals(FLINK_DIALECT);
    }

    Path file() {
        return ROOT.resolve(name);
    }

    List<Block> blocks() {
        return FENCED.matcher(text)
                .results()
                .map(found -> new Block(
                        name + ":" + (text.substring(0, found.start()).lines().count() + 1),
                        found.group(1),
                        found.group(2)))
                .toList();
    }

    List<Block> blocksWithNeeds() {
        return blocks().stream().filter(Block::needsMore).toList();
    }

    /** The text outside code blocks. */
    String prose() {
        return FENCED.matcher(text).replaceAll("");
    }

    /** The inline code. */
    List<String> spans() {
        return SPAN.matcher(prose())
                .results()
                .map(found -> found.group(found.group(1) != null ? 1 : 2).replace('\n', ' '))
                .toList();
    }

    /** The targets of links and images, except those on the web. */
    List<String> links() {
        return Pattern.compile("]\\(([^)\\s]+)\\)")
                .matcher(SPAN.matcher(prose()).replaceAll("code"))
                .results()
                .map(found -> found.group(1))
                .filter(target -> !target.contains("://"))
                .toList();
    }

    /** The anchors that GitHub gives the headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        HEADING.matcher(prose()).results().forEach(heading -> {
            String anchor = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String unique = anchor;
            for (int n = 1; !anchors.add(unique); n++) {
                unique = anchor + "-" + n;
            }
        });
        return anchors;
    }
}
