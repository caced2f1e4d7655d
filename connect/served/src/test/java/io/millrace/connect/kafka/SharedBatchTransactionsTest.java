package io.millrace.connect.kafka;

import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.commits.CommitSubscribers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** The same in a process that serves the tables, where a {@link BatchProducer} writes them. */
@Tag("extended")
class SharedBatchTransactionsTest extends SharedTransactionsTest {
    private final List<Runnable> subscriptions = new ArrayList<>();

    @Override
    void prepare(EmbeddedBroker on) {
        if (CommitSubscribers.at(on.bootstrapServers()) == null) {
            subscriptions.add(CommitSubscribers.subscribe(on.bootstrapServers(), new RecordedCommits()));
        }
    }

    @Override
    int sharedRecordProducers() {
        return 0;
    }

    @AfterEach
    void unsubscribe() {
        subscriptions.forEach(Runnable::run);
    }
}
