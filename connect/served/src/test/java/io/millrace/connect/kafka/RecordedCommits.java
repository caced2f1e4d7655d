package io.millrace.connect.kafka;

import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.dataflow.Sink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes every commit, and keeps its rows as text. */
class RecordedCommits implements CommitSubscriber {
    final List<String> applied = Collections.synchronizedList(new ArrayList<>());

    @Override
    public boolean apply(Epoch epoch) {
        for (Rows rows : epoch.rows()) {
            for (int row = 0; row < rows.batch().size(); row++) {
                byte[] value = rows.encoder().value(rows.batch(), row);
                applied.add((rows.partitions() == null ? 0 : rows.partitions()[row]) + " " + rows.offsets()[row] + " "
                        + (value == null ? null : KafkaFixture.text(value)));
            }
        }
        return true;
    }

    @Override
    public CompletableFuture<Void> catchUp(Epoch epoch) {
        return Sink.DELIVERED;
    }

    @Override
    public CompletableFuture<Void> readUpTo(List<Topic> next) {
        return Sink.DELIVERED;
    }

    @Override
    public void released(String topic) {}

    @Override
    public void reload(String topic) {}
}
