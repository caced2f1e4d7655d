package io.millrace.connect.plugin;

import io.millrace.base.Futures;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** A table that a sink plugin writes. An epoch has arrived when the plugin says that its records are safe. */
final class PluginSink implements Sink {
    private final String table;
    private final ClassLoader classes;
    private final String connectorClass;
    private final Map<String, String> config;
    private final String topic;
    private final RowRecords form;

    /**
     * Plugins may leave out offsets that they have seen. So these go up, also from one start to the next, as long as there are fewer
     * than a million rows a second.
     */
    private long nextOffset = System.currentTimeMillis() * 1_000;

    private volatile @Nullable PluginDelivery delivery;

    PluginSink(
            String table,
            ClassLoader classes,
            String connectorClass,
            Map<String, String> config,
            String topic,
            RowRecords form) {
        this.table = table;
        this.classes = classes;
        this.connectorClass = connectorClass;
        this.config = config;
        this.topic = topic;
        this.form = form;
    }

    @Override
    public void open() throws Exception {
        PluginDelivery begun = new PluginDelivery(
                connectorClass.substring(connectorClass.lastIndexOf('.') + 1),
                table,
                reporter -> new PluginTarget(classes, connectorClass, config, new TopicPartition(topic, 0), reporter));
        delivery = begun;
        Futures.get(begun.started());
    }

    @Override
    public SinkWriter createWriter() {
        return form.createWriter();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        List<SinkRecord> records = new ArrayList<>();
        long now = System.currentTimeMillis();
        for (StagedOutput output : staged) {
            ((RowRecords.Staged) output).addTo(records, topic, nextOffset, now);
            nextOffset += output.rows();
        }
        return records.isEmpty() ? DELIVERED : opened().offer(records);
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return opened().takeRefused();
    }

    @Override
    public @Nullable String waitingFor() {
        PluginDelivery opened = delivery;
        return opened == null ? null : opened.waitingFor();
    }

    private PluginDelivery opened() {
        PluginDelivery opened = delivery;
        if (opened == null) {
            throw new IllegalStateException("the sink is not open");
        }
        return opened;
    }

    @Override
    public void close() {
        PluginDelivery opened = delivery;
        if (opened != null) {
            opened.close();
            delivery = null;
        }
    }
}
