package io.millrace.connect.kafka;

import io.millrace.data.ColumnBuilder;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Something that is known of an event besides its bytes. */
interface EventMetadata {
    /** Appends the value of an event. */
    void append(ConsumerRecord<?, ?> event, ColumnBuilder into);
}
