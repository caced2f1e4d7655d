package io.millrace.distribution;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names that one section of the changelog has in backticks, without their packages and parameters. */
record ChangelogEntries(Set<String> names) {
    static ChangelogEntries ofNewestRelease(String changelog) {
        return new ChangelogEntries(Pattern.compile("`([^`\\n]+)`")
                .matcher(changelog.split("(?m)^## ")[1])
                .results()
                .map(code ->
                        withoutPackage(code.group(1).replaceFirst("\\(.*", "").replace('#', '.')))
                .collect(Collectors.toSet()));
    }

    boolean names(String name) {
        return names.contains(name);
    }

    /**
     * Whether it names the member, its type, or a type around that.
     *
     * @param text the name of a type, a colon, and what has changed, which begins with the member if there is one
     */
    boolean namesBreak(String text) {
        String[] parts = text.split(": ", 2);
        String name = withoutPackage(parts[0]).replace('$', '.') + "." + parts[1].replaceFirst("[(: ].*", "");
        return names.stream().anyMatch(named -> (name + ".").startsWith(named + "."));
    }

    private static String withoutPackage(String name) {
        return name.replaceFirst("^io\\.millrace\\.([a-z]\\w*\\.)*", "");
    }
}
