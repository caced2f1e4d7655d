package io.millrace.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Values;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import io.millrace.plan.expression.InputReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Casts of strings that end in a UTC offset, in the session time zone Europe/Berlin. */
class OffsetCastTest {
    private static final RowType INPUT = RowType.of(VarCharType.STRING_TYPE);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2024-05-01T10:00:00Z                | 3 | 2024-05-01T10:00              | 2024-05-01T12:00
            2024-05-01 10:00:00+02:00           | 3 | 2024-05-01T08:00              | 2024-05-01T10:00
            2024-01-01 10:00:00.123456+02       | 3 | 2024-01-01T08:00:00.123       | 2024-01-01T09:00:00.123
            2024-05-01 10:00:00.987 -0530       | 0 | 2024-05-01T15:30              | 2024-05-01T17:30
            2024-05-01t10:00:00.123456789z      | 9 | 2024-05-01T10:00:00.123456789 | 2024-05-01T12:00:00.123456789
            2024-5-1 10:00-07:00                | 6 | 2024-05-01T17:00              | 2024-05-01T19:00
            2024-05-01 10:00:00 UTC             | 3 | 2024-05-01T10:00              | 2024-05-01T12:00
            '2024-05-01T10:00:00Z  '            | 3 | 2024-05-01T10:00              | 2024-05-01T12:00
            2024-10-27T01:30:00Z                | 3 | 2024-10-27T01:30              | 2024-10-27T02:30
            1969-12-31T23:59:59.9999Z           | 3 | 1969-12-31T23:59:59.999       | 1970-01-01T00:59:59.999
            2024-05-01 10:00:00                 | 3 | 2024-05-01T08:00              | 2024-05-01T10:00
            """)
    void theOffsetDeterminesTheInstant(String text, int precision, String utc, String local) {
        assertThat(cast("CAST", text, new LocalZonedTimestampType(precision))).hasToString(utc);
        assertThat(cast("CAST", text, new TimestampType(precision))).hasToString(local);
        assertThat(cast("TRY_CAST", text, new TimestampType(precision))).hasToString(local);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2024-02-30T10:00:00Z", "2024-05-01 10:00:00+25:00", "2024-05-01 10:00:00+", "10:00:00Z", ""})
    void invalidTextStillFails(String text) {
        assertThatThrownBy(() -> cast("CAST", text, new LocalZonedTimestampType(3)))
                .isInstanceOf(RuntimeException.class);
        assertThat(cast("TRY_CAST", text, new LocalZonedTimestampType(3))).isNull();
    }

    private static @Nullable Object cast(String function, String text, LogicalType target) {
        Configuration configuration = Configuration.fromMap(Map.of("table.local-time-zone", "Europe/Berlin"));
        Call call = new Call(BuiltIn.of(function), List.of(new InputReference(0, VarCharType.STRING_TYPE)), target);
        BatchBuilder input = new BatchBuilder(INPUT);
        input.append(GenericRowData.of(StringData.fromString(text)));
        Batch result = new ExpressionCompiler(configuration, OffsetCastTest.class.getClassLoader())
                .compileCalc(INPUT, List.of(call), null)
                .newInstance()
                .apply(input.build(), EvaluationContext.of(0, EvaluationContext.NO_WATERMARK));
        return Values.get(Objects.requireNonNull(result).column(0), target, 0);
    }
}
