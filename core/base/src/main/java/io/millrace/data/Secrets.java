package io.millrace.data;

import java.io.IOException;
import java.io.Reader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Passwords and the like, which texts name instead of having them, as with Kafka's configuration providers:
 *
 * <pre>
 * ${env:NAME}                 an environment variable
 * ${file:/path}               what a file has
 * ${file:/path:key}           a property of a properties file
 * ${directory:/path:name}     what a file of a folder has
 * ${vault:mount/path:field}   a field of a secret in Vault or OpenBao
 * </pre>
 *
 * <p>They are put in where something is opened with them, and nowhere before: so plans, caches and state have the names only.
 * Whatever was put in once is remembered, to be taken out of all that this process says ({@link #hide}).
 */
public final class Secrets {
    /** What begins with a dash is the default of a variable that is called so. */
    public static final Pattern REFERENCE = Pattern.compile("\\$\\{(env|file|directory|vault):(?!-)([^}]+)}");

    static final String HIDDEN = "****";

    /** Shorter ones would take pieces out of every other word. */
    private static final int SHORTEST = 4;

    /** References by what they stand for; the longest first, since one may be a part of another. */
    private static volatile Map<String, String> known = Map.of();

    /** See {@link #withPlaceholders}. */
    private static final ThreadLocal<Map<String, String>> PLACEHOLDERS = ThreadLocal.withInitial(Map::of);

    /** Set within {@link #withoutSecrets}. */
    private static final ThreadLocal<@Nullable Supplier<RuntimeException>> REFUSAL = new ThreadLocal<>();

    private Secrets() {}

    /**
     * Runs an action on behalf of another process. Meanwhile, this thread neither reads a secret nor knows those that were read.
     *
     * @param refusal is thrown for a reference that has no placeholder
     */
    public static <T> T withoutSecrets(Supplier<RuntimeException> refusal, Supplier<T> action) {
        REFUSAL.set(refusal);
        try {
            return action.get();
        } finally {
            REFUSAL.remove();
        }
    }

    /**
     * Runs an action that connects to nothing. Meanwhile, on this thread, some references resolve to placeholders, and their
     * secrets are not read.
     *
     * @param placeholders values by reference, such as {@code ${env:PASSWORD}}
     */
    public static <T> T withPlaceholders(Map<String, String> placeholders, Supplier<T> action) {
        Map<String, String> before = PLACEHOLDERS.get();
        PLACEHOLDERS.set(placeholders);
        try {
            return action.get();
        } finally {
            PLACEHOLDERS.set(before);
        }
    }

    /**
     * The text with what it names.
     *
     * @throws MillraceException if that is not there
     */
    public static String resolve(String text) {
        return resolve(text, value -> value);
    }

    /** The same within a language of its own, such as SQL, where a value has to be written so that it stays a value. */
    public static String resolve(String text, UnaryOperator<String> written) {
        if (!text.contains("${")) {
            return text;
        }
        Matcher reference = REFERENCE.matcher(text);
        StringBuilder resolved = new StringBuilder();
        while (reference.find()) {
            String value = PLACEHOLDERS.get().get(reference.group());
            if (value == null) {
                value = value(reference.group(), reference.group(1), reference.group(2));
                remember(value, reference.group());
            }
            reference.appendReplacement(resolved, Matcher.quoteReplacement(written.apply(value)));
        }
        return reference.appendTail(resolved).toString();
    }

    /** The same for each value. */
    public static Map<String, String> resolve(Map<String, String> options) {
        Map<String, String> resolved = new LinkedHashMap<>();
        options.forEach((key, value) -> resolved.put(key, resolve(value)));
        return resolved;
    }

    private static String value(String reference, String kind, String name) {
        Supplier<RuntimeException> refusal = REFUSAL.get();
        if (refusal != null) {
            throw refusal.get();
        } else if (kind.equals("vault")) {
            return new VaultSecrets(System.getenv()).read(name);
        } else if (kind.equals("env")) {
            String value = System.getenv(name);
            if (value == null) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "There is no environment variable " + name + ", which " + reference + " names",
                        "Set it where Millrace is started.",
                        null);
            }
            return value;
        }
        int end = name.lastIndexOf(':');
        String first = end < 0 ? name : name.substring(0, end);
        String second = end < 0 ? null : name.substring(end + 1);
        try {
            if (kind.equals("directory")) {
                return content(second == null ? Path.of(first) : Path.of(first, second));
            }
            return second == null || Files.exists(Path.of(name))
                    ? content(Path.of(name))
                    : property(Path.of(first), second, reference);
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException ? "there is no such file" : "it cannot be read: " + e;
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    reference + " has no value: " + why,
                    "Check the path and the file's permissions.",
                    e);
        }
    }

    /** A file's last line break is the editor's. */
    private static String content(Path file) throws IOException {
        return Files.readString(file).replaceFirst("\\R\\z", "");
    }

    private static String property(Path file, String key, String reference) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        String value = properties.getProperty(key);
        if (value == null) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    reference + " has no value: the file has no property '" + key + "'."
                            + NearestName.sentence(key, properties.stringPropertyNames()),
                    null,
                    null);
        }
        return value;
    }

    private static synchronized void remember(String value, String reference) {
        if (value.length() < SHORTEST || known.containsKey(value)) {
            return;
        }
        Map<String, String> more = new TreeMap<>(
                Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));
        more.putAll(known);
        more.put(value, reference);
        more.putIfAbsent(URLEncoder.encode(value, StandardCharsets.UTF_8), reference);
        known = Collections.unmodifiableMap(more);
    }

    /** What was put in so far: references by what they stand for. */
    public static Map<String, String> known() {
        return REFUSAL.get() == null ? known : Map.of();
    }

    /** The text without anything that was put in so far, and without passwords of URLs: for all that people and files get. */
    public static String hide(String text) {
        String hidden = text;
        for (String value : known().keySet()) {
            hidden = hidden.replace(value, HIDDEN);
        }
        return SecretOptions.hideInUrls(hidden);
    }

    /** The same where there may be none. */
    public static @Nullable String hideIn(@Nullable String text) {
        return text == null ? null : hide(text);
    }
}
