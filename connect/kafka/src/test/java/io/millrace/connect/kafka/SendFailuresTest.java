package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

class SendFailuresTest {
    private final SendFailures<Integer> failures = new SendFailures<>();

    private void fail(int partition, Exception reason, int... numbers) {
        for (int number : numbers) {
            failures.add(number, number, new TopicPartition("t", partition), reason);
        }
    }

    @Test
    void recordsThatAreAbortedWithTheExceptionOfARefusedOneAreNotRefused() {
        fail(0, new RecordTooLargeException(), 3, 0, 1, 2);

        assertThat(failures.certain(4)).containsExactly(3);
    }

    @Test
    void theInvalidRecordsOfABatchAreRefusedButNotThoseThatAreAbortedSingly() {
        fail(0, new InvalidRecordException("own"), 0);
        fail(0, new InvalidRecordException("own"), 1);
        fail(0, new KafkaException("valid, but in the same batch"), 3);
        fail(1, new InvalidRecordException("of the batch"), 2);
        fail(1, new InvalidRecordException("of the next batch"), 4);

        assertThat(failures.certain(4)).containsExactly(0, 1, 3);
    }
}
