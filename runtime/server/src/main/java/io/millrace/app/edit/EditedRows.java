package io.millrace.app.edit;

import io.millrace.plan.postgres.TextType;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.text.SqlFailure;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Brings stored rows into line with a definition that a file has given their table. */
public final class EditedRows {
    private static final Set<TextType.Family> ONCE_UNCHECKED =
            Set.of(TextType.Family.JSON, TextType.Family.JSONB, TextType.Family.XML);

    private EditedRows() {}

    /** For what no client has asked for. */
    private record Server(ZoneId zone, Instant transactionStart, String user, ToLongFunction<String> sequences)
            implements RowExpression.Environment {
        @Override
        public Instant statementStart() {
            return transactionStart;
        }

        @Override
        public long nextValue(String sequence) {
            return sequences.applyAsLong(sequence);
        }
    }

    /**
     * The rows with the defaults of new columns, and with canonical values. Fails if they break a constraint.
     *
     * @param before the definition that they were written with, if it is known
     */
    public static StoredRows of(
            StoredRows stored, @Nullable TableDescriptor before, TableRules rules, ToLongFunction<String> sequences) {
        Server environment =
                new Server(ZoneId.systemDefault(), Instant.now().truncatedTo(ChronoUnit.MICROS), "", sequences);
        List<TableColumn> columns = rules.descriptor().columns();
        int[] added = IntStream.range(0, columns.size())
                .filter(i -> before != null && before.column(columns.get(i).name()) == null)
                .toArray();
        Function<byte[], @Nullable Object[]> values = json -> {
            @Nullable Object[] row = rules.encoding().decode(json);
            IntStream.of(added)
                    .filter(i -> !ExactJson.tree(json).has(columns.get(i).name()))
                    .forEach(i -> row[i] = TableRules.DEFAULT);
            return row;
        };
        // Earlier releases stored these types as they were written. Such rows stay usable, and a uuid is corrected
        // where that is possible.
        Function<TableColumn, Optional<TextType.Family>> kept = column -> Optional.of(column)
                .filter(same -> before == null || before.columns().contains(same))
                .flatMap(same -> TextType.of(same.resolved().scalar().logical()))
                .map(TextType::family);
        TableRules tolerant = rules.withoutCanonical(
                column -> kept.apply(column).filter(ONCE_UNCHECKED::contains).isPresent());
        try {
            return stored.converted(tolerant, values, environment);
        } catch (SqlFailure e) {
            StoredRows unchanged = stored.converted(
                    tolerant.withoutCanonical(column -> kept.apply(column).equals(Optional.of(TextType.Family.UUID))),
                    values,
                    environment);
            LoggerFactory.getLogger(EditedRows.class)
                    .warn(
                            "The uuids of table {} stay as they were written, and those in capitals match no others: {}. Correct that row with WHERE column::text = '…', and restart.",
                            rules.descriptor().name(),
                            e.getMessage());
            return unchanged;
        }
    }
}
