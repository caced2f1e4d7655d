package io.millrace.app.sqltest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.access.Claims;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.sqltest.syntax.Name;
import io.millrace.connect.commits.RowEncoder;
import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.NoTopics;
import io.millrace.serve.table.PolicyReader;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableRecord;
import io.millrace.sql.policy.PolicyBinder;
import io.millrace.sql.policy.SqlPolicies;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Applies a project's privileges and row policies to the rows of a test, with the code that the server uses. */
final class ServedRules {
    private final Map<String, TableDescriptor> tables;
    private final ProjectPolicies declared;
    private final RowPolicies inForce;
    private final PolicyBinder binder;

    ServedRules(Map<String, TableDescriptor> tables, ProjectPolicies declared) {
        this.tables = tables;
        this.declared = declared;
        this.inForce = declared.inForce();
        this.binder = new PolicyBinder(
                declared.definitions(),
                name -> Optional.ofNullable(tables.get(name)),
                table -> List.of(),
                inForce.byTable());
    }

    /** A table, and then those that its policies read. Fails for a mistake in these policies, which would pass as a refusal. */
    List<TableDescriptor> involvedIn(Name name) {
        TableDescriptor table = tables.get(name.text());
        if (table == null) {
            throw name.place()
                    .error(
                            "Users and tokens read only served tables, and there is none named '" + name.text() + "'",
                            NearestName.hint(name.text(), tables.keySet(), "Write RESET ROLE before this step."));
        }
        Set<TableDescriptor> all = new LinkedHashSet<>(List.of(table));
        binder.tablesReadBy(table).forEach(read -> all.add(Objects.requireNonNull(tables.get(read))));
        for (TableDescriptor each : all) {
            Optional<String> problem = inForce.byTable().getOrDefault(each.name(), List.of()).stream()
                    .flatMap(policy -> binder.problem(each, policy).stream())
                    .findFirst();
            if (problem.isPresent()) {
                throw name.place().error(problem.get(), null);
            }
        }
        return List.copyOf(all);
    }

    /** For a table that no pipeline of the test writes. */
    static TableSchema schemaOf(TableDescriptor table) {
        List<TableSchema.Column> columns = table.storedColumns().stream()
                .map(column -> new TableSchema.Column(column.name(), column.logical(), null))
                .toList();
        List<String> names = columns.stream().map(TableSchema.Column::name).toList();
        return new TableSchema(
                table.name(),
                null,
                table.topic(),
                columns,
                table.primaryKey().stream().map(names::indexOf).toList(),
                null,
                ZoneOffset.UTC);
    }

    /**
     * The rows of the first table that a reader gets; null if it is refused.
     *
     * @param schemas those of {@link #involvedIn}
     */
    @Nullable
    List<GenericRowData> visibleRows(
            List<TableSchema> schemas,
            Function<TableSchema, List<GenericRowData>> contents,
            PolicyReader reader,
            Instant now) {
        ServedTables served = new ServedTables(new NoTopics());
        try {
            served.setPolicyEvaluator(new SqlPolicies(served, declared::definitions, () -> now));
            served.setPolicies(inForce);
            for (TableSchema schema : schemas) {
                ServedTable table = served.register(descriptorOf(schema));
                records(schema, contents.apply(schema)).forEach(table::apply);
            }
            JsonNode claims = reader.claims();
            UserRights rights = claims != null
                    ? UserRights.ofToken(new Claims(claims, Instant.MAX), served)
                    : UserRights.ofReader(Objects.requireNonNull(reader.user()), served);
            TableSchema expected = schemas.get(0);
            RowCondition condition = rights.rowsOf(descriptorOf(expected));
            if (condition == null) {
                return null;
            }
            Predicate<byte[]> passes = condition.matcher(served.types());
            List<GenericRowData> rows = contents.apply(expected);
            List<TableRecord> records = records(expected, rows);
            return IntStream.range(0, rows.size())
                    .filter(row ->
                            passes.test(Objects.requireNonNull(records.get(row).value())))
                    .mapToObj(rows::get)
                    .toList();
        } finally {
            schemas.forEach(schema -> served.remove(schema.name()));
        }
    }

    private TableDescriptor descriptorOf(TableSchema schema) {
        return Objects.requireNonNull(tables.get(schema.name()), schema.name());
    }

    /** As the table's topic would have them. */
    private static List<TableRecord> records(TableSchema schema, List<GenericRowData> rows) {
        RowType type = new RowType(schema.columns().stream()
                .filter(column -> column.metadataKey() == null)
                .map(column -> new RowType.RowField(column.name(), column.type().copy(true)))
                .toList());
        TableLayout layout = TableLayout.of(type, schema.names(schema.key()));
        if (layout == null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Table '" + schema.name()
                            + "' has a VARIANT or RAW column, so a test cannot read it as a user or token",
                    "Use jsonb or text.",
                    null);
        }
        BatchBuilder builder = new BatchBuilder(type);
        for (GenericRowData row : rows) {
            IntStream.range(0, type.getFieldCount())
                    .forEach(column -> builder.column(column).appendInternal(row.getField(column)));
            builder.endRow(RowKind.INSERT.toByteValue());
        }
        Batch batch = builder.build();
        RowEncoder encoder = layout.encoder();
        List<TableRecord> records = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            records.add(new TableRecord(encoder.key(batch, row), encoder.value(batch, row), 0, row, 0));
        }
        return records;
    }
}
