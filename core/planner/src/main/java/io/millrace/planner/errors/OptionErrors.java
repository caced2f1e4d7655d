package io.millrace.planner.errors;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Errors in the WITH clause (or the OPTIONS hint) of a table or model, found when the plan makes its connector or provider. */
final class OptionErrors {
    private static final Pattern UNABLE =
            Pattern.compile("(?s)Unable to create a (?:source|sink) for (?:reading|writing) table '(.*?)'\\..*");
    private static final Pattern UNABLE_MODEL =
            Pattern.compile("(?s)Unable to create a model provider for model '(.*?)'\\..*");
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "(?s)Unsupported options found for '(.*?)'\\.\\s*Unsupported options:\\s*(.*?)\\s*Supported options:\\s*(.*)");
    private static final Pattern NO_FACTORY = Pattern.compile(
            "(?s)Could not find any factory for identifier '(.*?)' that implements '(.*?)' in the classpath\\.\\s*"
                    + "Available factory identifiers are:\\s*(.*)");
    private static final Pattern BAD_VALUE = Pattern.compile("(?s)Could not parse value '(.*?)' for key '(.*?)'\\..*");
    private static final Pattern MISSING =
            Pattern.compile("(?s)One or more required options are missing\\.\\s*Missing required options are:\\s*(.*)");
    private static final Pattern NO_FORMAT = Pattern.compile("(?s)Could not find required .*?format '(.*?)'\\..*");
    private static final Pattern NO_CONNECTOR =
            Pattern.compile("(?s)Table options do not contain an option key 'connector'.*");

    /** Connectors for tests, benchmarks and our own use, which nobody looks for. */
    private static final Set<String> UNSHOWN =
            Set.of("checksum", "collect", "keys", "millrace-kafka", "nexmark", "side-input");

    private final Map<String, SqlStatement> declarations;
    private final Map<String, SqlStatement> models;

    OptionErrors(Map<String, SqlStatement> declarations, Map<String, SqlStatement> models) {
        this.declarations = declarations;
        this.models = models;
    }

    Optional<SqlError> translate(List<String> messages, SqlStatement statement, Throwable failure) {
        for (String message : messages) {
            Matcher unable = UNABLE.matcher(message);
            if (unable.matches()) {
                return Optional.of(new OfTable(unable.group(1), false, statement, failure).translate(messages));
            }
            Matcher model = UNABLE_MODEL.matcher(message);
            if (model.matches()) {
                return Optional.of(new OfTable(model.group(1), true, statement, failure).translate(messages));
            }
        }
        return Optional.empty();
    }

    /** One failure with the options of one table or model. */
    private final class OfTable {
        private final String name;
        private final boolean isModel;
        private final String subject;
        private final SqlStatement statement;
        private final SqlStatement declaration;
        private final Throwable failure;

        OfTable(String identifier, boolean isModel, SqlStatement statement, Throwable failure) {
            this.name = ErrorTranslation.lastPart(identifier);
            this.isModel = isModel;
            this.subject = (isModel ? "Model '" : "Table '") + name + "'";
            Map<String, SqlStatement> declared = isModel ? models : declarations;
            this.statement = statement;
            // Messages come without the default catalog and database.
            SqlStatement known = declared.get(Definitions.DEFAULT_PATH + identifier);
            this.declaration = known != null ? known : declared.getOrDefault(identifier, statement);
            this.failure = failure;
        }

        SqlError translate(List<String> messages) {
            for (int i = messages.size() - 1; i >= 0; i--) {
                String message = messages.get(i);
                Matcher unsupported = UNSUPPORTED.matcher(message);
                if (unsupported.matches()) {
                    return unsupported(unsupported);
                }
                Matcher noFactory = NO_FACTORY.matcher(message);
                if (noFactory.matches()) {
                    return noFactory(noFactory);
                }
                Matcher badValue = BAD_VALUE.matcher(message);
                if (badValue.matches()) {
                    return badValue(badValue.group(1), badValue.group(2), messages.get(messages.size() - 1));
                }
                Matcher missing = MISSING.matcher(message);
                if (missing.matches()) {
                    return missing(String.join("', '", missing.group(1).strip().split("\\s+")));
                }
                Matcher noFormat = NO_FORMAT.matcher(message);
                if (noFormat.matches()) {
                    return missing(noFormat.group(1).replace("value.format", "format"));
                }
                if (NO_CONNECTOR.matcher(message).matches()) {
                    return missing("connector");
                }
            }
            return general(messages.get(messages.size() - 1));
        }

        private SqlError unsupported(Matcher message) {
            String option =
                    message.group(2).strip().lines().findFirst().orElse("").strip();
            List<String> supported = message.group(3)
                    .lines()
                    .map(String::strip)
                    .filter(s -> !s.isEmpty())
                    .toList();
            String hint = NearestName.sentence(option, supported);
            return keyError(
                    option,
                    (isModel ? "Provider '" : "Connector '") + message.group(1) + "' has no option '" + option + "'",
                    hint.isEmpty() ? "Its options are " + String.join(", ", supported) + "." : hint);
        }

        private SqlError noFactory(Matcher message) {
            String identifier = message.group(1);
            List<String> available = message.group(3)
                    .lines()
                    .map(String::strip)
                    .filter(s -> !s.isEmpty() && !s.startsWith("legacy-") && !UNSHOWN.contains(s))
                    .toList();
            String hint = NearestName.sentence(identifier, available).strip() + " Available: "
                    + String.join(", ", available) + "; for others, put their Flink jar into lib/.";
            boolean isFormat = message.group(2).contains("Format");
            String reason = "There is no " + (isFormat ? "format" : isModel ? "provider" : "connector") + " '"
                    + identifier + "'";
            for (String key : List.of("connector", "provider", "format", "value.format", "key.format")) {
                boolean fits = isFormat == key.toLowerCase(Locale.ROOT).endsWith("format");
                Optional<Token> value = fits ? declaration.findOption(key).map(Option::value) : Optional.empty();
                if (value.isPresent() && value.get().value().equals(identifier)) {
                    return error(declaration, value.get(), reason, hint);
                }
            }
            return tableError(reason, hint);
        }

        private SqlError badValue(String value, String key, String deepest) {
            String hint = deepest.contains("Expected one of") ? ErrorTranslation.allowedValues(deepest) : null;
            String reason = "'" + value + "' is not a valid value for option '" + key + "'";
            Optional<Token> hinted = statement.findOption(key).map(Option::value);
            if (hinted.isPresent()) {
                return error(statement, hinted.get(), reason, hint);
            }
            return declaration
                    .findOption(key)
                    .map(Option::value)
                    .map(token -> error(declaration, token, reason, hint))
                    .orElseGet(() -> tableError(reason, hint));
        }

        private SqlError missing(String options) {
            return tableError(
                    subject + " lacks the option '" + options + "'",
                    options.equals("properties.bootstrap.servers")
                            ? "Add 'properties.bootstrap.servers' = '${BROKER}' to the table's WITH clause; ${BROKER} is the"
                                    + " broker that Millrace has found or started."
                            : "Add it to the " + (isModel ? "model" : "table") + "'s WITH clause."
                                    + (options.equals("connector") && !isModel
                                            ? " A table that clients edit needs a PRIMARY KEY instead."
                                            : ""));
        }

        /** A message of the connector's own: at the option that it names, where it names one. */
        private SqlError general(String message) {
            String oneLine = ErrorTranslation.withoutStop(message.replaceAll("\\s+", " "));
            int end = oneLine.indexOf(". ");
            String reason = end < 0 ? oneLine : oneLine.substring(0, end);
            String hint = end < 0 ? hintOfConnector() : oneLine.substring(end + 2) + ".";
            Matcher quoted = Pattern.compile("'([^']+)'").matcher(reason);
            while (quoted.find()) {
                Optional<Token> key = declaration.findOption(quoted.group(1)).map(Option::key);
                if (key.isPresent()) {
                    return error(declaration, key.get(), subject + ": " + reason, hint);
                }
            }
            return tableError(subject + ": " + reason, hint);
        }

        private @Nullable String hintOfConnector() {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof MillraceException known && known.hint() != null) {
                    return known.hint();
                }
            }
            return null;
        }

        private SqlError keyError(String key, String reason, String hint) {
            Optional<Token> hinted = statement.findOption(key).map(Option::key);
            if (hinted.isPresent()) {
                return error(statement, hinted.get(), reason, hint);
            }
            return declaration
                    .findOption(key)
                    .map(Option::key)
                    .map(token -> error(declaration, token, reason, hint))
                    .orElseGet(() -> tableError(reason, hint));
        }

        /** At the table's name, in its declaration where the script has it. */
        private SqlError tableError(String reason, @Nullable String hint) {
            Token place =
                    declaration.identifier(name).orElse(declaration.tokens().get(0));
            return error(declaration, place, reason, hint);
        }

        private SqlError error(SqlStatement where, Token place, String reason, @Nullable String hint) {
            return ErrorTranslation.error(ErrorCode.OPTION, where, where.position(place), reason, hint, failure);
        }
    }
}
