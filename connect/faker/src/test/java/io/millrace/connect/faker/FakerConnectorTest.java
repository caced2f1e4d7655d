package io.millrace.connect.faker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.Test;

class FakerConnectorTest {
    private final Map<String, String> options =
            new HashMap<>(Map.of("connector", "faker", "number-of-rows", "300", "rows-per-second", "1000000"));
    private final List<DataTypes.Field> columns = new ArrayList<>();

    /** What was read, and where. */
    private static final class Read implements SplitOutput {
        final List<Row> rows = new ArrayList<>();
        final Map<String, Long> ends = new HashMap<>();
        private final RowType type;
        private final long endOfOldBatch;

        /** @param endOfOldBatch up to where rows were read before a restart; 0 at the first start */
        Read(RowType type, long endOfOldBatch) {
            this.type = type;
            this.endOfOldBatch = endOfOldBatch;
        }

        @Override
        public void open(Collection<String> splits) {}

        @Override
        public long endOfBatch(String split, long from) {
            return from < endOfOldBatch ? endOfOldBatch : Long.MAX_VALUE;
        }

        @Override
        public void emit(SourceBatch batch) {
            for (int i = 0; i < batch.rowCount(); i++) {
                rows.add(ExternalValues.row(batch.rows(), i, type));
            }
            ends.put(batch.split(), batch.to());
        }

        @Override
        public void finish(String split) {}
    }

    private void column(String name, DataType type, String expression) {
        columns.add(DataTypes.FIELD(name, type));
        options.put("fields." + name + ".expression", expression);
    }

    private TableDefinition table() {
        RowType type = (RowType) DataTypes.ROW(columns).getLogicalType();
        return new TableDefinition("`c`.`d`.`t`", "t", type, List.of(), List.of(), options);
    }

    private Read read(Map<String, Long> from, long endOfOldBatch) throws Exception {
        TableDefinition table = table();
        RowType type = table.physicalType();
        Read read = new Read(type, endOfOldBatch);
        List<Boolean> needed = Collections.nCopies(type.getFieldCount(), true);
        try (Source source =
                new FakerConnector().createSource(new SourceRequest(table, type, List.of(), needed, Long.MAX_VALUE))) {
            for (SourceReader reader : source.createReaders(from)) {
                reader.run(read);
            }
        }
        return read;
    }

    private List<Row> rows() throws Exception {
        return read(Map.of(), 0).rows;
    }

    @Test
    void valuesAreOfTheirTypes() throws Exception {
        column("name", DataTypes.STRING(), "#{Name.firstName} #{Name.lastName}");
        column("dash", DataTypes.STRING(), "-");
        column("age", DataTypes.TINYINT(), "#{number.numberBetween '0','100'}");
        column("size", DataTypes.BIGINT(), "#{number.numberBetween '100','10000000'}");
        column("price", DataTypes.DECIMAL(6, 2), "#{Number.randomDouble '2','10','1000'}");
        column("status", DataTypes.STRING(), "#{Options.option 'RECEIVED','SHIPPED'}");
        column("agent", DataTypes.STRING(), "#{Internet.userAgentAny}");
        column("born", DataTypes.DATE(), "#{date.birthday '20','30'}");
        column("late", DataTypes.TIME(3), "#{time.past '10','SECONDS'}");
        List<Row> rows = rows();
        assertThat(rows).hasSize(300).allSatisfy(row -> {
            assertThat((String) row.getField(0)).matches("\\S+ \\S+");
            assertThat(row.getField(1)).isEqualTo("-");
            assertThat((Byte) row.getField(2)).isBetween((byte) 0, (byte) 99);
            assertThat((Long) row.getField(3)).isBetween(100L, 9_999_999L);
            assertThat(row.getField(4).toString()).matches("\\d{2,4}\\.\\d\\d");
            assertThat(row.getField(5)).isIn("RECEIVED", "SHIPPED");
            assertThat((String) row.getField(6)).contains("/");
            assertThat((LocalDate) row.getField(7))
                    .isBetween(
                            LocalDate.now(ZoneId.systemDefault()).minusYears(30).minusDays(1),
                            LocalDate.now(ZoneId.systemDefault()).minusYears(20));
            assertThat(row.getField(8)).isInstanceOf(LocalTime.class);
        });
        assertThat(rows.stream().map(row -> row.getField(0)).distinct().count()).isGreaterThan(250);
    }

    @Test
    void timesAreRelativeToTheRow() throws Exception {
        column("past", DataTypes.TIMESTAMP(3), "#{date.past '15','5','SECONDS'}");
        column("next", DataTypes.TIMESTAMP(3), "#{timeAndDate.future '3','HOURS'}");
        LocalDateTime before = LocalDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS);
        var rows = rows();
        LocalDateTime after = LocalDateTime.now(ZoneOffset.UTC);
        assertThat(rows).allSatisfy(row -> {
            assertThat((LocalDateTime) row.getField(0)).isBetween(before.minusSeconds(15), after.minusSeconds(5));
            assertThat((LocalDateTime) row.getField(1)).isBetween(before, after.plusHours(3));
        });
    }

    @Test
    void rowsAreTheSameAfterARestart() throws Exception {
        column("id", DataTypes.STRING(), "#{Internet.uuid}");
        column("address", DataTypes.STRING(), "#{Address.fullAddress}");
        column("at", DataTypes.TIMESTAMP(3), "#{date.past '15','SECONDS'}");
        column("born", DataTypes.TIMESTAMP(3), "#{date.birthday}");
        column("line", DataTypes.STRING(), "#{regexify '(GET|POST){1}'} #{regexify '/[a-z]{2,9}'}");
        Read first = read(Map.of(), 0);
        String split = first.ends.keySet().iterator().next();
        assertThat(read(Map.of(split, 120L), 300).rows).isEqualTo(first.rows.subList(120, 300));
    }

    @Test
    void collectionsHaveExpressionsForTheirParts() throws Exception {
        columns.add(DataTypes.FIELD("ages", DataTypes.MAP(DataTypes.STRING(), DataTypes.INT())));
        options.put("fields.ages.key.expression", "#{harry_potter.character}");
        options.put("fields.ages.value.expression", "#{number.numberBetween '10','100'}");
        options.put("fields.ages.length", "2");
        column("places", DataTypes.ARRAY(DataTypes.STRING()), "#{harry_potter.location}");
        options.put("fields.places.length", "3");
        column("spells", DataTypes.MULTISET(DataTypes.STRING()), "#{harry_potter.spell}");
        options.put("fields.spells.length", "5");
        columns.add(DataTypes.FIELD(
                "house",
                DataTypes.ROW(
                        DataTypes.FIELD("name", DataTypes.STRING()), DataTypes.FIELD("points", DataTypes.INT()))));
        options.put("fields.house.name.expression", "#{harry_potter.house}");
        options.put("fields.house.points.expression", "7");
        options.put("fields.house.null-rate", "0.5");
        List<Row> rows = rows();
        assertThat(rows).allSatisfy(row -> {
            assertThat((Map<?, ?>) row.getField(0)).hasSizeBetween(1, 2);
            assertThat((Object[]) row.getField(1)).hasSize(3);
            assertThat(((Map<?, ?>) row.getField(2))
                            .values().stream().mapToInt(count -> (int) count).sum())
                    .isEqualTo(5);
        });
        assertThat(rows.stream().filter(row -> row.getField(3) == null).count()).isBetween(100L, 200L);
        assertThat(rows)
                .filteredOn(row -> row.getField(3) != null)
                .allSatisfy(
                        row -> assertThat(((Row) row.getField(3)).getField(1)).isEqualTo(7));
    }

    @Test
    void everyKeyIsFoundAndAlwaysTheSame() throws Exception {
        column("id", DataTypes.INT(), "#{number.numberBetween '0','100'}");
        column("name", DataTypes.STRING(), "#{Name.fullName}");
        TableDefinition table = table();
        LookupRequest request = new LookupRequest(table, table.physicalType(), List.of(1));
        try (LookupTable lookups =
                new FakerConnector().createLookups(request).tables().get()) {
            RowData ann = GenericRowData.of(StringData.fromString("Ann"));
            RowData bob = GenericRowData.of(StringData.fromString("Bob"));
            List<Collection<RowData>> found = lookups.find(List.of(ann, bob));
            assertThat(found).hasSize(2).allSatisfy(rows -> assertThat(rows).hasSize(1));
            assertThat(found.get(0).iterator().next().getString(1)).hasToString("Ann");
            assertThat(lookups.find(List.of(bob, ann))).isEqualTo(List.of(found.get(1), found.get(0)));
        }
    }

    @Test
    void mistakesAreNamed() {
        column("age", DataTypes.INT(), "#{Name.fullName}");
        assertThatThrownBy(this::rows)
                .isInstanceOf(MillraceException.class)
                .hasMessageMatching("'fields.age.expression' gives '.*', which is not a valid INT \\(table=t\\)");
        options.put("fields.age.expression", "#{Name.fulName}");
        assertThatThrownBy(this::rows).hasMessageContaining("'fields.age.expression' cannot be evaluated: ");
        options.remove("fields.age.expression");
        assertThatThrownBy(this::rows).hasMessage("option 'fields.age.expression' is missing (table=t)");
        options.put("fields.age.expression", "3");
        options.put("fields.age.nul-rate", "0.5");
        assertThatThrownBy(this::rows).hasMessage("option 'fields.age.nul-rate' is not known (table=t)");
    }
}
