package io.millrace.registry.store;

/**
 * What versions of a schema are kept under; as a rule a topic with {@code -key} or {@code -value} behind it.
 *
 * @param context a registry within the registry, with ids of its own; {@code .} for who does not know of any
 * @param name empty for what holds for the whole context
 */
public record Subject(String context, String name) implements Comparable<Subject> {
    public static final String DEFAULT_CONTEXT = ".";

    /** What holds for all contexts. */
    public static final Subject GLOBAL = new Subject(DEFAULT_CONTEXT, "");

    private static final String PREFIX = ":.";

    /** Reads {@code name}, or {@code :.context:name}. */
    public static Subject of(String text) {
        int end = text.startsWith(PREFIX) ? text.indexOf(':', PREFIX.length()) : -1;
        return end < 0
                ? new Subject(DEFAULT_CONTEXT, text)
                : new Subject(text.substring(1, end), text.substring(end + 1));
    }

    /** The subject that another one of this context means by a name. */
    public Subject beside(String text) {
        return text.startsWith(PREFIX) ? of(text) : new Subject(context, text);
    }

    @Override
    public int compareTo(Subject other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
    }
}
