package io.millrace.serve.alert;

import io.millrace.serve.notify.Notification;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One round after the other: take answers, look at tables and objectives, store what has changed, and only then send. Used by one
 * thread. It touches the alerts of declared pipelines only, since other projects may share the log.
 */
final class Dispatch implements AlertBook.Surroundings {
    /** How long the alerts of a table stay open for the pipeline that it has moved to. */
    private static final long MOVE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final AlertLog log;
    private final AlertBoard board;
    private final ServedTables tables;
    private final List<Notifier> notifiers;
    private final String pageUrl;

    private final Map<Alert.Source, AlertBook> books = new LinkedHashMap<>();
    private final Map<Alert.Source, TableWatch> watches = new HashMap<>();
    private final Map<Alert.Source, Long> movingSinceMillis = new HashMap<>();

    /** The sources whose alerts another one has adopted. The log may still show them. */
    private final Map<Alert.Source, Alert.Source> successors = new HashMap<>();

    private final Map<String, ObjectiveWatch> objectives = new TreeMap<>();
    private final Map<String, TableWatch.Position> positions;

    /** Messages that no notifier has: those of the process before, and those that the log may not have taken. */
    private final List<OutboxEntry> leftOver;

    /** In the order in which they have to reach the log. */
    private final Map<String, AlertLog.Entry> unwritten = new LinkedHashMap<>();

    /** @param log read to its end */
    Dispatch(AlertLog log, AlertBoard board, ServedTables tables, List<Notifier> notifiers, String pageUrl) {
        this.log = log;
        this.board = board;
        this.tables = tables;
        this.notifiers = notifiers;
        this.pageUrl = pageUrl;
        this.positions = new HashMap<>(log.positions.all());
        this.leftOver = new ArrayList<>(log.outbox.all().values());
    }

    /** In place of what the pipeline had. Alerts of tables that it has no longer end, unless those have moved to another pipeline. */
    void declare(Declaration declared, long nowMillis) {
        String pipeline = declared.pipeline();
        watches.keySet().removeIf(source -> source.pipeline().equals(pipeline));
        for (AlertRule rule : declared.rules()) {
            Alert.Source source =
                    new Alert.Source(pipeline, rule.table().name(), rule.table().topic());
            adopt(source);
            book(source).follow(rule.policy());
            watches.put(source, new TableWatch(rule, book(source), tables.current(rule.table())));
        }
        objectives
                .computeIfAbsent(
                        pipeline,
                        name -> new ObjectiveWatch(
                                name, book(Alert.Source.ofObjectives(name)), log.budgets, this::note))
                .follow(declared.objectives(), nowMillis);
        for (Alert.Source source : knownSources()) {
            if (source.pipeline().equals(pipeline) && source.topic() != null && !watches.containsKey(source)) {
                if (declared.writtenByOthers().test(source.name())) {
                    movingSinceMillis.putIfAbsent(source, nowMillis);
                } else {
                    book(source).present(Map.of(), true, nowMillis);
                }
            }
        }
    }

    private Set<Alert.Source> knownSources() {
        Set<Alert.Source> known = new HashSet<>(books.keySet());
        log.alerts.all().values().forEach(alert -> known.add(alert.source()));
        known.removeAll(successors.keySet());
        return known;
    }

    /** A topic has one writer, so what was raised for it under another pipeline's name now belongs to this one. */
    private void adopt(Alert.Source source) {
        movingSinceMillis.remove(source);
        successors.remove(source);
        for (Alert.Source former : knownSources()) {
            if (!former.equals(source)
                    && former.name().equals(source.name())
                    && Objects.equals(former.topic(), source.topic())) {
                book(source).adopt(book(former));
                books.remove(former);
                watches.remove(former);
                movingSinceMillis.remove(former);
                successors.replaceAll((earlier, later) -> later.equals(former) ? source : later);
                successors.put(former, source);
            }
        }
    }

    private void endUnadopted(long nowMillis) {
        movingSinceMillis.entrySet().removeIf(moving -> {
            boolean isOver = nowMillis - moving.getValue() >= MOVE_MILLIS;
            if (isOver) {
                book(moving.getKey()).present(Map.of(), true, nowMillis);
            }
            return isOver;
        });
    }

    private AlertBook book(Alert.Source source) {
        return books.computeIfAbsent(
                source,
                unused -> new AlertBook(
                        source,
                        log.alerts.all().values().stream()
                                .filter(alert -> alert.source().equals(source))
                                .toList(),
                        notifiers.stream().map(Notifier::receiver).toList(),
                        this));
    }

    /** @throws LogUnavailableException and the next round goes on where this one was */
    void round(Map<String, PipelineStatus> pipelines, long nowMillis) {
        takeAnswers();
        watches.forEach((source, watch) -> look(watch, pipelines.get(source.pipeline()), nowMillis));
        objectives.forEach((pipeline, watch) -> {
            if (pipelines.containsKey(pipeline)) {
                watch.look(pipelines.get(pipeline), nowMillis);
            }
        });
        endUnadopted(nowMillis);
        books.values().forEach(book -> book.advance(nowMillis));
        flush();
        for (Notifier notifier : notifiers) {
            if (notifier.isFree() && !resume(notifier)) {
                send(notifier, nowMillis);
            }
        }
    }

    private void look(TableWatch watch, @Nullable PipelineStatus pipeline, long nowMillis) {
        TableDescriptor wanted = watch.rule().table();
        boolean isWhole = pipeline == null
                || pipeline.state() == PipelineStatus.State.FINISHED
                || (pipeline.state() == PipelineStatus.State.RUNNING && !pipeline.isCatchingUp());
        tables.find(wanted.name())
                .filter(table -> table.descriptor().equals(wanted))
                .ifPresent(table -> {
                    TableWatch.Position after = watch.look(table, isWhole, positions.get(wanted.topic()), nowMillis);
                    if (after != null && !after.equals(positions.put(wanted.topic(), after))) {
                        AlertLog.Entry entry = log.positions.entry(wanted.topic(), after);
                        unwritten.remove(entry.key()); // it has to stay behind the alerts of its rows
                        note(entry);
                    }
                });
    }

    private void takeAnswers() {
        for (Notifier notifier : notifiers) {
            OutboxEntry answered = notifier.takeAnswered();
            if (answered != null) {
                note(log.outbox.entry(answered.id(), answered));
                leftOver.add(answered);
            }
        }
        flush();
    }

    /** Finishes what was begun for a receiver; whether its notifier is now sending it. */
    private boolean resume(Notifier notifier) {
        for (OutboxEntry entry : List.copyOf(leftOver)) {
            AlertBook book = books.get(successors.getOrDefault(entry.source(), entry.source()));
            if (book != null && entry.receiver().equals(notifier.receiver().name())) {
                leftOver.remove(entry);
                Notification message = book.write(entry, pageUrl);
                if (!entry.answered() && !message.alerts().isEmpty()) {
                    notifier.send(entry, message, true);
                    return true;
                }
                book.told(entry, notifier.receiver());
                note(log.outbox.entry(entry.id(), null));
                flush();
            }
        }
        return false;
    }

    private void send(Notifier notifier, long nowMillis) {
        for (AlertBook book : List.copyOf(books.values())) {
            OutboxEntry entry = book.due(notifier.receiver(), nowMillis);
            if (entry != null) {
                books.put(entry.source(), books.remove(entry.source())); // sources take turns
                leftOver.add(entry);
                note(log.outbox.entry(entry.id(), entry));
                flush();
                leftOver.remove(entry);
                notifier.send(entry, book.write(entry, pageUrl), false);
                return;
            }
        }
    }

    /** Stores what the next process has to know. */
    void finish() {
        objectives.values().forEach(ObjectiveWatch::storeBudgets);
        takeAnswers();
    }

    List<ObjectiveStatus> objectives() {
        return objectives.values().stream()
                .flatMap(watch -> watch.statuses().stream())
                .toList();
    }

    @Override
    public boolean isSilenced(Alert alert, long nowMillis) {
        return board.silenceOf(alert, nowMillis) != null;
    }

    @Override
    public boolean isAcknowledged(Alert alert) {
        return log.acknowledgements.all().containsKey(alert.id());
    }

    @Override
    public void store(String id, @Nullable Alert alert) {
        if (alert == null && log.acknowledgements.all().containsKey(id)) {
            note(log.acknowledgements.entry(id, null));
        }
        note(log.alerts.entry(id, alert));
    }

    private void note(AlertLog.Entry entry) {
        unwritten.put(entry.key(), entry);
    }

    private void flush() {
        if (!unwritten.isEmpty()) {
            log.write(unwritten.values());
            unwritten.clear();
        }
    }
}
