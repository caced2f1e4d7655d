package io.millrace.app.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.DeadLetter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.util.Collector;
import org.junit.jupiter.api.Test;

class DeadLetterDeserializerTest {
    private final List<DeadLetter> kept = new ArrayList<>();
    private final List<Integer> quotients = new ArrayList<>();

    @Test
    void anUndecodableEventGivesADeadLetterAndNoneOfItsRows() throws Exception {
        read("5,x");
        read("50");

        assertThat(quotients).containsExactly(2);
        assertThat(kept).hasSize(1);
    }

    @Test
    void theFailureOfAChainedOperatorIsNoDeadLetter() {
        assertThatThrownBy(() -> read("0")).isInstanceOf(ArithmeticException.class);
        assertThat(kept).isEmpty();
    }

    private void read(String event) throws Exception {
        try (FlinkLetters letters = new FlinkLetters(kept::addAll)) {
            new DeadLetterDeserializer(new Numbers(), letters.run())
                    .deserialize(event.getBytes(StandardCharsets.UTF_8), new Collector<>() {
                        @Override
                        public void collect(RowData row) {
                            quotients.add(100 / row.getInt(0));
                        }

                        @Override
                        public void close() {}
                    });
        }
    }

    /** A row for each of the numbers between commas. */
    private static final class Numbers extends AbstractDeserializationSchema<RowData> {
        private static final long serialVersionUID = 1L;

        @Override
        public RowData deserialize(byte[] event) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void deserialize(byte[] event, Collector<RowData> out) {
            for (String number : new String(event, StandardCharsets.UTF_8).split(",")) {
                out.collect(GenericRowData.of(Integer.parseInt(number)));
            }
        }
    }
}
