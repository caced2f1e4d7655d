package io.millrace.operators.lateral;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class CallAnswersTest {
    private static final RowType NO_COLUMNS = new RowType(List.of());

    /** One batch, in which one row was found for left row 2. */
    private static final String FOUND = "00000001" + "00000001" + "00000001" + "00000002";

    private static final String REFUSAL = "ffffffff" + "00000000" + "00000003" + "00026e6f";

    @Test
    void storedAnswersAreReadAndWrittenWithAndWithoutRefusals() throws IOException {
        assertThat(rewritten(FOUND).refusals()).isEmpty();
        assertThat(rewritten(REFUSAL + FOUND).refusals()).containsExactly(new CallAnswers.Refusal(0, 3, "no"));
    }

    private static CallAnswers rewritten(String stored) throws IOException {
        byte[] bytes = HexFormat.of().parseHex(stored);
        CallAnswers answers = CallAnswers.form(NO_COLUMNS).read(new DataInputStream(new ByteArrayInputStream(bytes)));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        CallAnswers.form(NO_COLUMNS).write(answers, new DataOutputStream(written));

        assertThat(answers.found().get(0).leftRows()).containsExactly(2);
        assertThat(written.toByteArray()).isEqualTo(bytes);
        return answers;
    }
}
