package io.millrace.plan.type;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypeTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DECIMAL(10, 2) NOT NULL                | NUMERIC     | false
            TIMESTAMP(3) *ROWTIME*                 | TIMESTAMP   | true
            TIMESTAMP_LTZ(3) NOT NULL *PROCTIME*   | TIMESTAMPTZ | false
            CHAR(0) NOT NULL                       | TEXT        | false
            BINARY(0)                              | BYTEA       | true
            VARCHAR(2147483646)                    | JSONB       | true
            ARRAY<CHAR(0) NOT NULL>                | ARRAY       | true
            ROW<`a b` INT '...'>                   | STRUCT      | true
            RAW('com.example.Point', '...')        | OTHER       | true
            *com.example.Point<`x` INT>* NOT NULL  | OTHER       | false
            """)
    void readsWhatFlinkPrints(String text, Kind kind, boolean isNullable) {
        assertThat(Type.of(TypeText.parse(text)).kind()).isEqualTo(kind);
        assertThat(TypeText.parse(text).isNullable()).isEqualTo(isNullable);
    }
}
