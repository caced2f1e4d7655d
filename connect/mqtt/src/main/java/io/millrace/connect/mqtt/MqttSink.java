package io.millrace.connect.mqtt;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.format.Encoder;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends rows as messages. An epoch is delivered when the broker has taken each of them; what it has not answered when the connection
 * ends is sent once more.
 */
final class MqttSink implements Sink {
    /** A broker may answer a message that is too large for it by closing the connection: after so often, the message is to blame. */
    private static final int ATTEMPTS_ALONE = 3;

    private static final int MAX_REMEMBERED_TOPICS = 10_000;

    private final BrokerOptions options;
    private final MessageWriter.Form form;
    private final Supplier<Encoder> encoders;
    private volatile Patience patience;
    private final RefusedRows refused = new RefusedRows();
    private @Nullable BrokerConnection connection;

    // What the broker has taken so far.
    private final Set<String> takenTopics = new HashSet<>();
    private int largestTakenBytes = -1;

    MqttSink(BrokerOptions options, MessageWriter.Form form, Supplier<Encoder> encoders) {
        this.options = options;
        this.form = form;
        this.encoders = encoders;
        this.patience = patience(options.patience() == null ? Patience.atStart(false) : options.patience());
    }

    private Patience patience(@Nullable Duration limit) {
        return new Patience(options.server(), options.table(), limit, BrokerOptions.PATIENCE.key());
    }

    @Override
    public void open() throws Exception {
        connection();
        patience = patience(options.patience());
    }

    @Override
    public SinkWriter createWriter() {
        return new MessageWriter(form, encoders.get());
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Exception {
        List<Publication> left = new ArrayList<>();
        for (StagedOutput output : staged) {
            MessageWriter.Staged written = (MessageWriter.Staged) output;
            left.addAll(written.messages());
            written.refused().forEach(refused::add);
        }
        int failures = 0;
        while (!left.isEmpty()) {
            // After a failure the first one goes alone, so that it is known who is to blame.
            List<Publication> together = failures == 0 ? left : left.subList(0, 1);
            BrokerConnection opened = connection();
            List<Publication> unanswered = new ArrayList<>();
            Throwable problem = send(opened, together, unanswered);
            boolean isToBlame =
                    problem != null && together.size() == 1 && isToBlame(together.get(0), problem, failures);
            if (isToBlame) {
                refuse(together.get(0), problem);
                unanswered.clear();
            }
            List<Publication> next = new ArrayList<>(unanswered);
            next.addAll(left.subList(together.size(), left.size()));
            left = next;
            if (problem == null || isToBlame) {
                failures = 0;
                patience.answered();
            } else {
                failures++;
                disconnect();
                patience.noAnswer(problem);
            }
        }
        return DELIVERED;
    }

    /** Returns why some are left, if any are. */
    private @Nullable Throwable send(BrokerConnection opened, List<Publication> messages, List<Publication> unanswered)
            throws Exception {
        List<CompletableFuture<?>> answers = new ArrayList<>(messages.size());
        for (Publication message : messages) {
            answers.add(opened.publish(message));
        }
        Throwable problem = null;
        for (int i = 0; i < answers.size(); i++) {
            try {
                BrokerConnection.await(answers.get(i));
                taken(messages.get(i));
                if (problem != null) {
                    unanswered.add(messages.get(i)); // sent again, or an older message would be the last of its topic
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                ErrorTable.Entry error = classify(e);
                if (error.fault() == Fault.USER && (Refusal.isOfOneMessage(e) || messages.size() == 1)) {
                    throw error.failure(options.server() + " does not accept messages: " + Refusal.publishReason(e), e)
                            .with("table", options.table());
                } else if (error.fault() == Fault.ROW && Refusal.isOfOneMessage(e)) {
                    refuse(messages.get(i), e);
                } else {
                    unanswered.add(messages.get(i));
                    problem = e;
                }
            }
        }
        return problem;
    }

    private ErrorTable.Entry classify(Throwable failure) {
        return Refusal.ofPublish(failure, form.topic().hasColumns());
    }

    private void taken(Publication message) {
        if (takenTopics.size() == MAX_REMEMBERED_TOPICS) {
            takenTopics.clear();
        }
        takenTopics.add(message.topic());
        largestTakenBytes = Math.max(largestTakenBytes, message.payload().length);
    }

    /** For a message that was sent alone. Without a reason, it is not to blame if the broker has taken one like it before. */
    private boolean isToBlame(Publication message, Throwable failure, int failures) {
        boolean isNewKind = message.payload().length > largestTakenBytes || !takenTopics.contains(message.topic());
        return classify(failure).fault() == Fault.ROW
                || (Refusal.isUnexplained(failure) && failures >= ATTEMPTS_ALONE && isNewKind);
    }

    private void refuse(Publication message, Throwable reason) {
        refused.add(DeadLetter.refused(
                null,
                message.payload(),
                "MQTT topic " + message.topic(),
                "the broker does not accept it: "
                        + (Refusal.isUnexplained(reason) ? reason : Refusal.publishReason(reason))));
    }

    /** Waits for the broker as long as it takes. */
    private BrokerConnection connection() throws Exception {
        while (connection == null) {
            BrokerConnection created = BrokerConnection.create(options, null);
            try {
                BrokerConnection.await(created.connect());
                connection = created;
            } catch (InterruptedException e) {
                created.close();
                throw e;
            } catch (Exception e) {
                created.close();
                if (Refusal.of(e, options) instanceof MillraceException refusal) {
                    throw refusal;
                }
                patience.noAnswer(e);
            }
        }
        return connection;
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    @Override
    public void close() {
        disconnect();
    }
}
