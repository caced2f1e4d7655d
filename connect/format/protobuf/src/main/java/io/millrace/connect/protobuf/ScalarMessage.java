package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import io.millrace.connect.format.DecodeException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;

/** The messages of {@code google.type} and {@code confluent.type} that represent a single SQL value. */
enum ScalarMessage {
    DATE("google.type.Date", LogicalTypeRoot.DATE),
    TIME_OF_DAY("google.type.TimeOfDay", LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE),
    GOOGLE_DECIMAL("google.type.Decimal", LogicalTypeRoot.DECIMAL),
    CONFLUENT_DECIMAL("confluent.type.Decimal", LogicalTypeRoot.DECIMAL);

    private final String fullName;
    private final LogicalTypeRoot root;

    ScalarMessage(String fullName, LogicalTypeRoot root) {
        this.fullName = fullName;
        this.root = root;
    }

    /** A reference can define another message under one of these names; it only counts if it has the expected fields. */
    static Optional<ScalarMessage> of(Descriptor message) {
        return Arrays.stream(values())
                .filter(known -> known.fullName.equals(message.getFullName())
                        && known.fields().getFieldNames().stream()
                                .allMatch(name -> message.findFieldByName(name) != null))
                .findFirst();
    }

    LogicalTypeRoot root() {
        return root;
    }

    /** @param type a type with this message's {@link #root} */
    ColumnFit fit(LogicalType type) {
        return new ColumnFit(fields(), value -> convert((RowData) value, type));
    }

    /** NOT NULL, so that an absent field has its default. */
    private RowType fields() {
        return switch (this) {
            case DATE -> integers("year", "month", "day");
            case TIME_OF_DAY -> integers("hours", "minutes", "seconds", "nanos");
            case GOOGLE_DECIMAL ->
                new RowType(List.of(new RowType.RowField("value", VarCharType.STRING_TYPE.copy(false))));
            case CONFLUENT_DECIMAL ->
                new RowType(List.of(
                        new RowType.RowField("value", new VarBinaryType(false, VarBinaryType.MAX_LENGTH)),
                        new RowType.RowField("scale", new IntType(false))));
        };
    }

    private static RowType integers(String... names) {
        return new RowType(Arrays.stream(names)
                .map(name -> new RowType.RowField(name, new IntType(false)))
                .toList());
    }

    private Object convert(RowData row, LogicalType type) throws DecodeException {
        try {
            return switch (this) {
                case DATE -> epochDay(row.getInt(0), row.getInt(1), row.getInt(2));
                case TIME_OF_DAY ->
                    LocalTime.of(row.getInt(0), row.getInt(1), row.getInt(2), row.getInt(3))
                            .get(ChronoField.MILLI_OF_DAY);
                case GOOGLE_DECIMAL -> {
                    String text = row.getString(0).toString();
                    yield ColumnFit.fromText(text.isEmpty() ? "0" : text, type);
                }
                case CONFLUENT_DECIMAL -> {
                    byte[] bytes = row.getBinary(0);
                    BigInteger unscaled = bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
                    yield ColumnFit.decimal(new BigDecimal(unscaled, row.getInt(1)), type);
                }
            };
        } catch (DateTimeException e) {
            throw new DecodeException("not a valid " + type.asSummaryString() + ": " + e.getMessage());
        }
    }

    /** In {@code google.type.Date}, year 0 means a date without a year. */
    private static int epochDay(int year, int month, int day) {
        if (year < 1 || year > 9999) {
            throw new DateTimeException("year " + year);
        }
        return (int) LocalDate.of(year, month, day).toEpochDay();
    }
}
