package io.millrace.serve.alert;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.millrace.serve.log.LogAnswers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The alerts as people see them, and what they do about them. The same in every process that serves the log; for any thread. */
public final class AlertBoard {
    private final AlertLog log;
    private final CompletableFuture<Void> loaded;

    /** Where an alert stands; the first needs somebody. */
    public enum State {
        FIRING,
        ACKNOWLEDGED,
        SILENCED,
        RESOLVED;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** An alert as the API has it. */
    public record View(
            String id,
            State state,
            String pipeline,
            String source,
            @JsonUnwrapped Problem problem,
            long startedMillis,
            @Nullable Long resolvedMillis,
            @Nullable Signature acknowledged,
            @Nullable Silence silence,
            Map<String, Long> told,
            Map<String, String> refused) {}

    AlertBoard(AlertLog log) {
        this.log = log;
        this.loaded = log.current();
    }

    /** @throws LogUnavailableException rather than have a part of the alerts pass for all */
    public void awaitLoaded() {
        LogAnswers.await(loaded, "give the alerts");
    }

    /** By state, then the newest first. */
    public List<View> alerts(Predicate<String> readableTopics) {
        return log.alerts.all().values().stream()
                .filter(alert -> alert.source().topic() == null
                        || readableTopics.test(alert.source().topic()))
                .map(this::view)
                .sorted(Comparator.comparing(View::state)
                        .thenComparingLong(
                                view -> -Objects.requireNonNullElse(view.resolvedMillis(), view.startedMillis()))
                        .thenComparing(View::id))
                .toList();
    }

    /** How many alerts need somebody. */
    public long firing() {
        return log.alerts.all().values().stream()
                .filter(alert -> view(alert).state() == State.FIRING)
                .count();
    }

    public Optional<View> find(String id) {
        return Optional.ofNullable(log.alerts.all().get(id)).map(this::view);
    }

    private View view(Alert alert) {
        Signature acknowledged = log.acknowledgements.all().get(alert.id());
        Silence silence = alert.resolvedMillis() == null ? silenceOf(alert, System.currentTimeMillis()) : null;
        State open = silence != null ? State.SILENCED : acknowledged != null ? State.ACKNOWLEDGED : State.FIRING;
        return new View(
                alert.id(),
                alert.resolvedMillis() == null ? open : State.RESOLVED,
                alert.source().pipeline(),
                alert.source().name(),
                alert.problem(),
                alert.startedMillis(),
                alert.resolvedMillis(),
                acknowledged,
                silence,
                alert.told(),
                alert.refused());
    }

    @Nullable
    Silence silenceOf(Alert alert, long nowMillis) {
        for (Silence silence : log.silences.all().values()) {
            if (silence.covers(alert, nowMillis)) {
                return silence;
            }
        }
        return null;
    }

    /** Those that hold now, by their end. */
    public List<Silence> silences() {
        long nowMillis = System.currentTimeMillis();
        return log.silences.all().values().stream()
                .filter(silence -> silence.untilMillis() > nowMillis)
                .sorted(Comparator.comparingLong(Silence::untilMillis))
                .toList();
    }

    /** @param signature null takes the acknowledgement back */
    public void acknowledge(String alert, @Nullable Signature signature) {
        write(List.of(log.acknowledgements.entry(alert, signature)));
    }

    /** The same for many, in one write. */
    public void acknowledgeAll(List<String> alerts, @Nullable Signature signature) {
        write(alerts.stream()
                .map(alert -> log.acknowledgements.entry(alert, signature))
                .toList());
    }

    /** Also clears away the silences that are over. */
    public void silence(Silence silence) {
        List<AlertLog.Entry> entries = new ArrayList<>(List.of(log.silences.entry(silence.id(), silence)));
        log.silences.all().values().stream()
                .filter(old -> old.untilMillis() < silence.made().atMillis())
                .forEach(old -> entries.add(log.silences.entry(old.id(), null)));
        write(entries);
    }

    public void endSilence(String id) {
        write(List.of(log.silences.entry(id, null)));
    }

    private void write(List<AlertLog.Entry> entries) {
        log.write(entries);
        LogAnswers.await(log.current(), "give the alerts");
    }
}
