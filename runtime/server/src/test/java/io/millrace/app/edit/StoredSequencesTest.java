package io.millrace.app.edit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.postgres.syntax.SequenceOptions;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StoredSequencesTest {
    @Test
    void positionsKeepTheirStoredForm() {
        byte[] stored = "{\"value\":32,\"used\":true}".getBytes(StandardCharsets.UTF_8);

        assertThat(StoredSequences.Position.read(stored)).isEqualTo(new StoredSequences.Position(32, true));
        assertThat(new StoredSequences.Position(32, true).json()).isEqualTo(stored);
    }

    @Test
    void theLargestValueIsTheLast() {
        StoredSequences.Position last = new StoredSequences.Position(Long.MAX_VALUE, true);

        assertThat(new StoredSequences.Position(Long.MAX_VALUE, false).next(SequenceOptions.NONE))
                .contains(last);
        assertThat(last.next(SequenceOptions.NONE)).isEmpty();
    }
}
