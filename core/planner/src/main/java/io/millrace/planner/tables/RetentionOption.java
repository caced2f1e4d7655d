package io.millrace.planner.tables;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.util.TimeUtils;

/** How long the topic of a table keeps its events. The server sets it on the topic from the table's statement. */
public final class RetentionOption {
    private static final String KEY = "retention";
    private static final String KEY_OF_FEEDS = "log.retention";

    /** Flink's connectors, which refuse the option. */
    private static final Set<String> OF_FLINK = Set.of("kafka", "upsert-kafka");

    private RetentionOption() {}

    /** Whether a statement declares a table with a retention. */
    public static boolean isIn(SqlStatement statement) {
        return value(statement).isPresent();
    }

    private static Optional<Token> value(SqlStatement statement) {
        return statement.kind() == StatementKind.CREATE_TABLE || statement.kind() == StatementKind.CREATE_TABLE_AS
                ? statement
                        .findOption(KEY)
                        .map(Option::value)
                        .or(() -> statement.findOption(KEY_OF_FEEDS).map(Option::value))
                : Optional.empty();
    }

    /** @throws SqlError unless it is a positive duration */
    public static Optional<Duration> of(SqlStatement statement) {
        return value(statement).map(value -> {
            Duration retention;
            try {
                retention = TimeUtils.parseDuration(value.value());
            } catch (IllegalArgumentException e) {
                throw invalid(statement, value);
            }
            if (retention.compareTo(Duration.ofMillis(1)) < 0) {
                throw invalid(statement, value);
            }
            return retention;
        });
    }

    private static SqlError invalid(SqlStatement statement, Token value) {
        return SqlError.in(
                statement,
                value,
                "'" + value.value() + "' is not a valid retention",
                "Give a time such as '12 h' or '30 d'. Without the option, events are kept forever.");
    }

    /** Keeps the option of a Kafka table out of its plans, so that changing it is no edit of a pipeline. */
    public static CreateTableOperation removeFrom(CreateTableOperation create, SqlStatement statement) {
        ResolvedCatalogTable table = create.getCatalogTable();
        Map<String, String> options = new HashMap<>(table.getOptions());
        if (!OF_FLINK.contains(options.getOrDefault("connector", "")) || options.remove(KEY) == null) {
            return create;
        }
        var unused = of(statement);
        return new CreateTableOperation(
                create.getTableIdentifier(), table.copy(options), create.isIgnoreIfExists(), create.isTemporary());
    }
}
