package io.millrace.connect.kafka;

import io.millrace.kafka.EpochHeaders;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes transactions under one transactional id. Methods behave and fail like those of the same name in Kafka's {@code Producer}. */
interface TransactionalProducer {
    void initTransactions();

    void beginTransaction();

    /** The callback is not always told of a failure. The commit then throws it. */
    void send(ProducerRecord<byte[], byte[]> event, Callback callback);

    /** Sends the events of a part from their columns. Returns false, having sent nothing, if they have to be sent one by one. */
    boolean sendColumns(TransactionPart part, EpochHeaders headers);

    void commitTransaction();

    /** Gives what was just committed to the readers in this process, if it can. It may wait briefly, and never fails. */
    void handOver();

    void abortTransaction();

    /** Closes it at once, and leaves an open transaction to the next producer of the id. */
    void disconnect();

    /** Tries briefly to abort an open transaction, and closes it. From any thread. */
    void close();
}
