package io.millrace.operators.lateral;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.IntColumn;
import io.millrace.python.PythonCaller;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import org.apache.flink.table.types.logical.IntType;
import org.junit.jupiter.api.Test;

class StoredPythonResultsTest {
    @Test
    void theFirstFormatIsRead() throws IOException {
        byte[] stored = HexFormat.of()
                .parseHex("01" + "00000002" + "010001" + "0000000700000000" + "00000001" + "00000001" + "000000026e6f");

        PythonCaller.Results results = new PythonOperator.ResultForm(new IntType())
                .read(new DataInputStream(new ByteArrayInputStream(stored)));

        assertThat(((IntColumn) results.values()).get(0)).isEqualTo(7);
        assertThat(results.values().isNull(1)).isTrue();
        assertThat(results.failures()).isEqualTo(Map.of(1, "no"));
    }
}
