package io.millrace.planner;

import io.millrace.base.Causes;
import io.millrace.data.ErrorCode;
import io.millrace.data.NearestName;
import io.millrace.plan.EventTimeOptions;
import io.millrace.plan.ObjectiveOption;
import io.millrace.plan.OnChange;
import io.millrace.plan.OnError;
import io.millrace.plan.OnLostRows;
import io.millrace.plan.OnOverflow;
import io.millrace.plan.Recursion;
import io.millrace.plan.RewindOptions;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.python.PythonLimits;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.jspecify.annotations.Nullable;

/** The options of a script: {@code SET 'key' = 'value'} and {@code RESET}, checked as they are set. */
final class Settings {
    /** What a plan needs in order to be a streaming plan with every table in it. */
    private static final Map<String, String> FIXED =
            Map.of("execution.runtime-mode", "streaming", "table.plan.compile.catalog-objects", "ALL");

    private final TableEnvironment environment;
    private final Map<String, String> initial;
    private final Map<String, String> effective;
    private final Map<String, ConfigOption<?>> tableOptions = tableOptions();

    Settings(TableEnvironment environment, Map<String, String> initial) {
        this.environment = environment;
        this.initial = Map.copyOf(initial);
        this.effective = new TreeMap<>(initial);
    }

    static Map<String, String> withFixed(Map<String, String> configuration) {
        Map<String, String> all = new LinkedHashMap<>(configuration);
        all.putAll(FIXED);
        return all;
    }

    /** Every option in force, by key. */
    Map<String, String> effective() {
        return new TreeMap<>(effective);
    }

    void set(SqlStatement statement) {
        Option setting = statement
                .setting()
                .orElseThrow(() -> SqlError.in(
                        statement,
                        statement.afterName().current(),
                        "SET needs a key and a value, both as strings",
                        "Write SET 'key' = 'value';"));
        String key = setting.key().value();
        String value = setting.value().value();
        if (key.equals(SqlDialect.KEY) && !value.equalsIgnoreCase("default") && !value.equalsIgnoreCase("hive")) {
            // The statements were read in their dialect, and Flink gets them in its own.
            if (SqlDialect.named(value).isEmpty()) {
                throw error(
                        statement,
                        3,
                        "There is no dialect '" + value + "'",
                        "The dialects are 'flink' and 'postgres'.");
            }
            return;
        }
        check(statement, key, value);
        environment.getConfig().set(key, value);
        effective.put(key, value);
    }

    void reset(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        if (tokens.size() == 1) {
            for (String key : List.copyOf(effective.keySet())) {
                resetKey(key);
            }
        } else if (tokens.size() == 2 && tokens.get(1).isString()) {
            resetKey(tokens.get(1).value());
        } else {
            throw SqlError.in(statement, tokens.get(1), "RESET takes one string or none", "Write RESET 'key';");
        }
    }

    private void resetKey(String key) {
        String before = initial.get(key);
        if (before != null) {
            environment.getConfig().set(key, before);
            effective.put(key, before);
        } else {
            TableConfig config = environment.getConfig();
            config.getConfiguration().removeKey(key);
            boolean wasSet = effective.remove(key) != null;
            // Plans that were made with it have left it in the configuration below this one.
            if (wasSet && !FIXED.containsKey(key) && config.getRootConfiguration() instanceof Configuration below) {
                below.removeKey(key);
            }
        }
    }

    private void check(SqlStatement statement, String key, String value) {
        String needed = FIXED.get(key);
        if (needed != null && !needed.equalsIgnoreCase(value)) {
            throw error(statement, 3, "'" + key + "' is always '" + needed + "' in Millrace", "Leave this option out.");
        }
        ConfigOption<?> option = tableOptions.get(key);
        if (option != null) {
            checkValue(statement, option, value);
        } else if (key.startsWith("millrace.")
                || (key.startsWith("table.") && !key.startsWith("table.catalog-store."))) {
            throw error(
                    statement,
                    1,
                    "There is no option '" + key + "'",
                    NearestName.sentence(key, tableOptions.keySet())
                            + " Options of table programs are listed in Flink's documentation (Configuration).");
        }
    }

    private static void checkValue(SqlStatement statement, ConfigOption<?> option, String value) {
        try {
            Configuration.fromMap(Map.of(option.key(), value)).get(option);
        } catch (IllegalArgumentException e) {
            Throwable root = Causes.root(e);
            throw error(
                    statement,
                    3,
                    "'" + value + "' is not a valid value for '" + option.key() + "'",
                    ErrorTranslation.allowedValues(String.valueOf(root.getMessage())));
        }
    }

    private static SqlError error(SqlStatement statement, int token, String reason, @Nullable String hint) {
        return new SqlError(
                ErrorCode.OPTION,
                statement.file(),
                statement.position(statement.tokens().get(token)),
                reason,
                hint == null ? null : hint.strip(),
                null);
    }

    /** Every option that Flink declares for table programs, and Millrace's own, by key. */
    private static Map<String, ConfigOption<?>> tableOptions() {
        Map<String, ConfigOption<?>> options = new TreeMap<>();

        options.put(JsonStrings.KEY, JsonStrings.option());
        PythonLimits.OPTIONS.forEach(option -> options.put(option.key(), option));
        options.put(OnError.OPTION.key(), OnError.OPTION);
        options.put(OnOverflow.OPTION.key(), OnOverflow.OPTION);
        options.put(KeyedChangelogs.OPTION.key(), KeyedChangelogs.OPTION);
        options.put(Recursion.MAX_ITERATIONS.key(), Recursion.MAX_ITERATIONS);
        options.put(Recursion.MAX_ROWS.key(), Recursion.MAX_ROWS);
        options.put(OnChange.OPTION.key(), OnChange.OPTION);
        options.put(RewindOptions.RETENTION.key(), RewindOptions.RETENTION);
        options.put(EventTimeOptions.MAX_AHEAD.key(), EventTimeOptions.MAX_AHEAD);
        options.put(EventTimeOptions.LATE_ROWS.key(), EventTimeOptions.LATE_ROWS);
        options.put(OnLostRows.OPTION.key(), OnLostRows.OPTION);
        options.put(ObjectiveOption.OPTION.key(), ObjectiveOption.OPTION);
        for (Class<?> holder :
                List.of(ExecutionConfigOptions.class, OptimizerConfigOptions.class, TableConfigOptions.class)) {
            for (Field field : holder.getFields()) {
                try {
                    if (field.getType() == ConfigOption.class && field.get(null) instanceof ConfigOption<?> option) {
                        options.put(option.key(), option);
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("getFields gives public fields only", e);
                }
            }
        }
        return options;
    }
}
