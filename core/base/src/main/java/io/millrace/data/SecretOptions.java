package io.millrace.data;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passwords that somebody has typed into options, kept out of what is shown of these. */
public final class SecretOptions {
    /** The words by which Flink knows such options, and some that its connectors use besides. */
    private static final Pattern KEY = Pattern.compile(
            "(?i).*(password|passwd|secret|jaas\\.config|api-?key|access-?key"
                    + "|account\\.key|private-?key|token|authorization|auth-params|basic-auth|user-info|service-key).*");

    /** The group is repeated possessively: otherwise each character takes stack frames, and a long text overflows the stack. */
    private static final String VALUE = "'((?:[^']|'')*+)'";

    /** A key ends at any quote. Otherwise each doubled quote of a long literal would start a search to its end. */
    private static final Pattern IN_SQL = Pattern.compile("'([^'\\n]++)'\\s*=\\s*" + VALUE);

    /** PostgreSQL's dialect needs no quotes around a key. */
    private static final Pattern BARE_IN_SQL =
            Pattern.compile("(?m)(?:^|[(,])\\s*\"?([\\w.-]++)\"?\\s*=\\s*[Ee]?" + VALUE);

    private static final Pattern IN_JSON = Pattern.compile("\"([\\w.-]++)\"\\s*:\\s*\"((?:[^\"\\\\]|\\\\.)*+)\"");

    private static final Pattern IN_HINTS = Pattern.compile("(?<=[{ ])([\\w.-]+)=(?!\\[\\[)([^,}]*)");
    private static final Pattern IN_URLS = Pattern.compile(
            "://[^/\\s:@'\"]*:([^/\\s@'\"]+)@|(?i)[?&;](?:password|passwd|secret|token|api_?key)=([^&;\\s'\"]+)");

    private SecretOptions() {}

    /** Whether the value of an option is for nobody's eyes. */
    public static boolean isSecret(String key) {
        return KEY.matcher(key).matches();
    }

    /** The value of an option, as it can be shown. */
    public static String shown(String key, String value) {
        return isSecret(key) && !Secrets.REFERENCE.matcher(value).find() ? Secrets.HIDDEN : Secrets.hide(value);
    }

    /** SQL with stars in place of passwords, one for each letter: what stands behind them stays in its column. */
    public static String hideInSql(String sql) {
        return hideInUrls(
                hide(hide(sql, IN_SQL, SecretOptions::isSecretOption), BARE_IN_SQL, SecretOptions::isSecretOption));
    }

    /** The text of a plan's node, which has the options of hints: {@code {password=…, topic=orders}}. */
    public static String hideInHints(String description) {
        return description.contains("OPTIONS")
                ? hideInUrls(hide(description, IN_HINTS, SecretOptions::isSecretOption))
                : description;
    }

    /** The same for any text of a plan: SQL, JSON, a hint or a URL. */
    public static String hideInPlan(String text) {
        return hideInHints(hide(hideInSql(text), IN_JSON, SecretOptions::isSecretOption));
    }

    /** Whether SQL has a password itself, and not a reference to it. */
    public static boolean occursIn(String sql) {
        return !hideInSql(sql).equals(sql);
    }

    static String hideInUrls(String text) {
        return text.contains("://") ? hide(text, IN_URLS, found -> true) : text;
    }

    private static boolean isSecretOption(MatchResult found) {
        return isSecret(found.group(1))
                && !Secrets.REFERENCE.matcher(found.group(2)).find();
    }

    private interface Condition {
        boolean holds(MatchResult found);
    }

    /** Puts stars in place of the last group that was found. */
    private static String hide(String text, Pattern pattern, Condition condition) {
        StringBuilder hidden = new StringBuilder(text);
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            int group = matcher.groupCount();
            while (matcher.start(group) < 0) {
                group--;
            }
            if (condition.holds(matcher)) {
                for (int i = matcher.start(group); i < matcher.end(group); i++) {
                    hidden.setCharAt(i, '*');
                }
            }
        }
        return hidden.toString();
    }
}
