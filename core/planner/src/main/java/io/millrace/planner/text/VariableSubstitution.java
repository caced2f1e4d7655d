package io.millrace.planner.text;

import io.millrace.data.NearestName;
import io.millrace.data.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@code ${NAME}} and {@code ${NAME:-default}} in SQL text, so that one file runs against several brokers.
 * Inside a string or a quoted identifier the value's quotes are doubled, so a value cannot end the literal it stands
 * in; elsewhere the value is taken as SQL. Comments and Python code in dollar quotes are left alone. A doubled dollar sign before the brace stands for
 * a dollar sign and the brace themselves. References to secrets stay as they are, see {@link Secrets}.
 */
final class VariableSubstitution {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_.-]*?)(:-([^}]*))?}");

    /** The options of PostgreSQL's dialect, up to the equals sign after a key without quotes. */
    private static final Pattern BARE_KEY =
            Pattern.compile("(?i)\\bWITH\\s*\\((?:[^')-]++|'[^']*+'|--.*+|-)*+(?<==)\\z");

    private static final Pattern PYTHON = Pattern.compile("(?i)\\bLANGUAGE\\s+['\"]?python\\b");

    private final SqlFile file;
    private final Map<String, String> variables;
    private final StringBuilder out = new StringBuilder();
    private final List<SourceText.Replacement> replacements = new ArrayList<>();

    private VariableSubstitution(SqlFile file, Map<String, String> variables) {
        this.file = file;
        this.variables = variables;
    }

    static SourceText apply(SqlFile file, Map<String, String> variables) {
        VariableSubstitution substitution = new VariableSubstitution(file, variables);
        substitution.run();
        return new SourceText(file, substitution.out.toString(), List.copyOf(substitution.replacements), null);
    }

    private void run() {
        String text = file.text();
        // The quote that the current literal ends with, or 0 outside of literals. A doubled quote ends and begins one.
        char quote = 0;
        int literalStart = 0;
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            int verbatimEnd = quote == 0 ? Math.max(endOfComment(text, at), endOfPython(text, at)) : at;
            if (verbatimEnd > at) {
                out.append(text, at, verbatimEnd);
                at = verbatimEnd;
            } else if (text.startsWith("$${", at)) {
                replace(at, at + 3, "${");
                at += 3;
            } else if (text.startsWith("${", at)) {
                Matcher secret = Secrets.REFERENCE.matcher(text).region(at, text.length());
                if (secret.lookingAt()) {
                    requireOptionValue(at, secret.end(), quote, literalStart);
                    out.append(secret.group());
                    at = secret.end();
                } else {
                    at = substitute(at, quote);
                }
            } else {
                if (quote == 0 ? c == '\'' || c == '`' || c == '"' : c == quote) {
                    quote = quote == 0 ? c : 0;
                    literalStart = at;
                }
                out.append(c);
                at++;
            }
        }
    }

    /** Elsewhere it would not be put in, and be taken for the value itself. */
    private void requireOptionValue(int start, int end, char quote, int literalStart) {
        String before = file.text().substring(0, literalStart).stripTrailing();
        boolean isValue = quote == '\''
                && before.endsWith("=")
                && (before.substring(0, before.length() - 1).stripTrailing().endsWith("'")
                        || BARE_KEY.matcher(before).find());
        if (!isValue) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, start, end),
                    "A secret is allowed only in the value of an option",
                    "For example: 'password' = '${env:PASSWORD}'. Other values are given as ${NAME}, with --set NAME=VALUE.");
        }
    }

    private static int endOfPython(String text, int at) {
        if (text.charAt(at) != '$') {
            return at;
        }
        Matcher tag = SqlLexer.DOLLAR_QUOTE.matcher(text).region(at, text.length());
        int close = tag.lookingAt() ? text.indexOf(tag.group(), tag.end()) : -1;
        if (close < 0) {
            return at;
        }
        int end = close + tag.group().length();
        int next = text.indexOf(';', end);
        String rest = text.substring(text.lastIndexOf(';', at) + 1, at) + " "
                + text.substring(end, next < 0 ? text.length() : next);
        return PYTHON.matcher(rest).find() ? end : at;
    }

    private static int endOfComment(String text, int at) {
        if (text.startsWith("--", at)) {
            int newline = text.indexOf('\n', at);
            return newline < 0 ? text.length() : newline;
        }
        if (text.startsWith("/*", at) && !text.startsWith("/*+", at)) {
            int close = text.indexOf("*/", at + 2);
            return close < 0 ? text.length() : close + 2;
        }
        return at;
    }

    private int substitute(int at, char quote) {
        Matcher reference =
                REFERENCE.matcher(file.text()).region(at, file.text().length());
        if (!reference.lookingAt()) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, at, at + 2),
                    "This is not a variable",
                    "Write ${NAME} or ${NAME:-default}; for the characters ${ themselves write $${.");
        }
        String value = valueOf(reference);
        if (value == null) {
            String name = reference.group(1);
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, at, reference.end()),
                    "Variable '" + name + "' has no value",
                    "Set it (--set " + name + "=VALUE), or give it a default: ${" + name + ":-default}."
                            + NearestName.sentence(name, variables.keySet()));
        }
        String doubled = quote == 0
                ? value
                : value.replace(String.valueOf(quote), String.valueOf(quote).repeat(2));
        replace(at, reference.end(), doubled);
        return reference.end();
    }

    private @Nullable String valueOf(Matcher reference) {
        String value = variables.get(reference.group(1));
        return value == null ? reference.group(3) : value;
    }

    private void replace(int fileStart, int fileEnd, String value) {
        int start = out.length();
        out.append(value);
        replacements.add(new SourceText.Replacement(fileStart, fileEnd, start, out.length()));
    }
}
