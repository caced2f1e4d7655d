package io.millrace.server.editable;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LogEnds;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TransactionalWriter;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.change.TableCopy;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** The topic of one editable table, and a producer that fences its earlier writers. It changes only under the lock of the {@link EditLog}. */
public final class TableWriter implements ProjectEdits.EditableTable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final String topic;
    private final KafkaClients clients;
    private final ServedTables served;
    private final EditLog log;
    private volatile @Nullable PlannedTable table;
    private volatile @Nullable TableRules rules;

    /** Null while closed, as after a failed transaction. */
    private volatile @Nullable TransactionalWriter producer;

    /** The served table, once it was seen to have all that was written; null until then. */
    private volatile @Nullable ServedTable visible;

    private volatile boolean isFrozen;
    private String topicId = "";
    private long end;
    private long lastEpoch;

    public TableWriter(String name, String bootstrapServers, ServedTables served, EditLog log) {
        this.name = name;
        this.topic = ServedFormat.topic(name);
        this.clients = KafkaClients.of(bootstrapServers, "millrace-edits");
        this.served = served;
        this.log = log;
    }

    /** The definition that it was last opened with. */
    public @Nullable PlannedTable table() {
        return table;
    }

    /** That definition as one of a table that is written. */
    PlannedTable written() {
        return written(Objects.requireNonNull(table));
    }

    public static PlannedTable written(PlannedTable read) {
        return new PlannedTable(
                read.identifier(), read.name(), false, read.columns(), read.primaryKey(), read.options(), false, true);
    }

    public boolean isOpen() {
        return producer != null;
    }

    void freeze() {
        isFrozen = true;
    }

    public void thaw() {
        isFrozen = false;
    }

    public boolean isFrozen() {
        return isFrozen;
    }

    String topic() {
        return topic;
    }

    public long end() {
        return end;
    }

    LogEnds ends() {
        return new LogEnds(topicId, Map.of(topic + "-0", end));
    }

    /** The last epoch whose Kafka transaction had rows for it since it was opened; -1 if none had. */
    long lastEpoch() {
        return lastEpoch;
    }

    ProducerRecord<byte[], byte[]> record(ProjectEdits.Change change) {
        String row = change.row();
        return new ProducerRecord<>(topic, 0, change.key().getBytes(UTF_8), row == null ? null : row.getBytes(UTF_8));
    }

    /** The commit log has given its rows the offsets up to this one. */
    void logged(long newEnd) {
        end = newEnd;
    }

    void committed(long epoch, long newEnd) {
        lastEpoch = epoch;
        end = newEnd;
    }

    @Override
    public TableRules rules() {
        return Objects.requireNonNull(rules);
    }

    /**
     * Writes with this definition from now on.
     *
     * @param check fails if the topic's rows do not fit the definition, and the one before stays in effect
     * @param show serves the table
     */
    void open(PlannedTable definition, TableRules newRules, Runnable check, Runnable show) {
        try (Admin admin = clients.admin(TIMEOUT)) {
            if (producer == null) {
                connect();
            }
            check.run();
            createTopic(clients, topic);
            TopicAdmin topics = new TopicAdmin(admin, TIMEOUT);
            topicId = topics.describe(topic).topicId().toString();
            TopicPartition partition = new TopicPartition(topic, 0);
            end = Objects.requireNonNull(
                    topics.offsets(List.of(partition), OffsetSpec.latest()).get(partition));
            lastEpoch = -1;
            visible = null;
            show.run();
            rules = newRules;
            table = definition;
        } catch (KafkaException | BrokerException e) {
            close();
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The editable table " + name + " cannot be opened: " + e.getMessage(),
                    null,
                    e);
        } catch (InterruptedException e) {
            close();
            throw new InterruptException(e);
        }
    }

    /** Creates a topic for the rows of an editable table, unless it exists. */
    public static void createTopic(KafkaClients clients, String topic) {
        NewTopic wanted = ServedFormat.withCompactionLag(
                ServedFormat.newTopic(topic, true, Optional.of(1), Optional.empty()), clients.bootstrapServers());
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            topics.create(new TopicSpec(topic, 1, wanted.configs()));
        }
    }

    /** Writes rows in one transaction that is no client's. For the check of {@link #open}, which then finds the topic's end. */
    public void rewrite(List<ProjectEdits.Change> changes) {
        if (changes.isEmpty()) {
            return;
        }
        var unused = producer().send(() -> changes.stream().map(this::record));
        producer().commit();
        new TableCopy(clients.bootstrapServers()).sync(topic);
    }

    /** Fences any earlier writer of the table, and settles its last transaction. */
    void connect() {
        TransactionalWriter created = new TransactionalWriter(
                clients.transactional("millrace-edits-" + name, TIMEOUT.multipliedBy(2))
                        .with(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis())
                        .with(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, TIMEOUT.toMillis()),
                ProducerProfile.TRANSACTIONAL_SINK);
        producer = created;
        created.connect();
    }

    TransactionalWriter producer() {
        return Objects.requireNonNull(producer, "the table was closed");
    }

    @Override
    public TableMoment present() {
        ServedTable shown = visible;
        return shown != null && isOpen() && !shown.hasEnded() ? shown.moment() : log.present(this);
    }

    /** The table once it has all that was written. */
    TableMoment requireVisible() throws InterruptedException {
        TableMoment present = isOpen() ? awaitVisible() : null;
        if (present == null || !present.isSettled()) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE, "table \"" + name + "\" cannot be written now", "Try again.");
        }
        return present;
    }

    /** The same; null if that takes too long. */
    @Nullable
    TableMoment awaitVisible() throws InterruptedException {
        ServedTable shown = served.find(name).orElse(null);
        if (shown == null || !shown.awaitSettled(TIMEOUT)) {
            visible = null;
            return null;
        }
        CompletableFuture<TableMoment> moment = shown.momentAt(Map.of(0, end));
        try {
            TableMoment present = moment.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            visible = shown;
            return present;
        } catch (ExecutionException | TimeoutException e) {
            close(); // someone else wrote or replaced the topic; opening it again finds its end
            return null;
        } finally {
            moment.cancel(false);
        }
    }

    public void close() {
        TransactionalWriter open = producer;
        producer = null;
        if (open != null) {
            open.close();
        }
    }
}
