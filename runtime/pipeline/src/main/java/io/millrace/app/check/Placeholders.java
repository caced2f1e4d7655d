package io.millrace.app.check;

import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.data.Secrets;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlLexer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.factories.FactoryUtil;
import org.jspecify.annotations.Nullable;

/**
 * Values for what only says how to reach another system: secrets, and unset variables that occur nowhere but in the options of
 * tables and models. They are well-formed enough to plan with, and nothing connects to them.
 */
final class Placeholders {
    static final Pattern STORAGE_SETTING = Pattern.compile("(s3|fs)\\..*");

    private static final Pattern VARIABLE = Pattern.compile("(?<!\\$)\\$\\{([A-Za-z_][A-Za-z0-9_.-]*)}");
    private static final Pattern URL_OPTION = Pattern.compile(".*(url|uri|endpoint|hosts)");
    private static final String URL = "http://placeholder.invalid";

    /** Valid as a name, a port, a count, a size and a duration. */
    private static final String ANY = "1";

    private final ConnectorRegistry connectors;
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, String> secrets = new HashMap<>();
    private final Set<String> usedElsewhere = new HashSet<>();
    private final List<Map.Entry<String, String>> options = new ArrayList<>();

    /** @param given the names of the variables that have a value */
    Placeholders(List<SqlFile> files, Set<String> given, ConnectorRegistry connectors) {
        this.connectors = connectors;
        files.forEach(this::scan);
        variables.keySet().removeAll(given);
        variables.keySet().removeAll(usedElsewhere);
        secrets.keySet().removeAll(usedElsewhere);
    }

    /** By name. */
    Map<String, String> variables() {
        return variables;
    }

    /** By reference, such as {@code ${env:PASSWORD}}. */
    Map<String, String> secrets() {
        return secrets;
    }

    /** The keys and values of all options, with these variables substituted. */
    List<Map.Entry<String, String>> options(Map<String, String> values) {
        return options.stream()
                .map(option -> Map.entry(option.getKey(), substitute(option.getValue(), values)))
                .toList();
    }

    private static String substitute(String text, Map<String, String> values) {
        return VARIABLE.matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(values.getOrDefault(name.group(1), name.group())));
    }

    private void scan(SqlFile file) {
        List<Token> tokens;
        try {
            tokens = SqlLexer.tokens(file.text());
        } catch (Refusal e) {
            return; // The catalog reports it.
        }
        int start = 0;
        for (int i = 0; i <= tokens.size(); i++) {
            if (i == tokens.size() || tokens.get(i).is(";")) {
                scan(tokens.subList(start, i));
                start = i + 1;
            }
        }
    }

    private void scan(List<Token> statement) {
        // A catalog is opened while planning, so it needs its real options.
        boolean isCatalog = statement.size() > 1 && statement.get(1).is("CATALOG");
        boolean isSetting = statement.size() > 1 && statement.get(0).is("SET");
        boolean isInOptions =
                isSetting && STORAGE_SETTING.matcher(statement.get(1).value()).matches();
        StringBuilder rest = new StringBuilder();
        for (int i = 0; i < statement.size(); i++) {
            Token token = statement.get(i);
            if (token.is("(") || token.is(")")) {
                isInOptions = token.is("(")
                        && i > 0
                        && (statement.get(i - 1).is("WITH")
                                || statement.get(i - 1).is("OPTIONS"));
            }
            if (isInOptions && !isCatalog && isOptionValue(statement, i)) {
                addOption(key(statement, i), token.value(), connector(statement));
            } else {
                rest.append(token.text());
            }
        }
        VARIABLE.matcher(rest).results().forEach(variable -> usedElsewhere.add(variable.group(1)));
        Secrets.REFERENCE.matcher(rest).results().forEach(secret -> usedElsewhere.add(secret.group()));
    }

    private static boolean isOptionValue(List<Token> tokens, int index) {
        return index >= 2
                && tokens.get(index).isString()
                && tokens.get(index - 1).is("=")
                && (tokens.get(index - 2).kind() != Token.Kind.SYMBOL
                        || tokens.get(index - 2).is("\""));
    }

    /** The key before a value. In PostgreSQL's dialect it needs no quotes, and is then several tokens. */
    private static String key(List<Token> tokens, int value) {
        int first = value - 2;
        while (first > 0
                && tokens.get(first).kind() != Token.Kind.STRING
                && !tokens.get(first - 1).is("(")
                && !tokens.get(first - 1).is(",")) {
            first--;
        }
        return tokens.subList(first, value - 1).stream()
                .filter(token -> !token.is("\""))
                .map(Token::value)
                .collect(Collectors.joining());
    }

    private @Nullable Connector connector(List<Token> statement) {
        for (int i = 0; i < statement.size(); i++) {
            if (isOptionValue(statement, i) && key(statement, i).equals(FactoryUtil.CONNECTOR.key())) {
                return connectors.find(statement.get(i).value());
            }
        }
        return null;
    }

    private void addOption(String option, String value, @Nullable Connector connector) {
        options.add(Map.entry(option, value));
        for (Matcher variable = VARIABLE.matcher(value); variable.find(); ) {
            put(variables, variable.group(1), variable.start() == 0 ? leading(option, connector) : ANY);
        }
        for (Matcher secret = Secrets.REFERENCE.matcher(value); secret.find(); ) {
            put(secrets, secret.group(), secret.start() == 0 ? leading(option, connector) : ANY);
        }
    }

    /** The placeholder at the beginning of a value, where a URL has its scheme. */
    private static String leading(String option, @Nullable Connector connector) {
        String own = connector == null ? null : connector.placeholder(option);
        if (own != null) {
            return own;
        }
        return URL_OPTION.matcher(option).matches() ? URL : ANY;
    }

    /** Of several uses, the one that needs a particular form decides. */
    private static void put(Map<String, String> placeholders, String name, String value) {
        placeholders.merge(name, value, (first, second) -> first.equals(ANY) ? second : first);
    }
}
