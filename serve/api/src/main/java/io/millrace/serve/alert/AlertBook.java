package io.millrace.serve.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.serve.notify.Notification;
import io.millrace.serve.notify.Receiver;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The alerts of one source, and all decisions about them: which begin, which end, who is told what next. It has no clock and does no
 * I/O; each change is handed to {@link Surroundings#store}.
 */
final class AlertBook {
    /** Open alerts of a source; one more then says that there are more. */
    static final int MOST_OPEN = 10_000;

    private static final int MOST_RESOLVED = 1000;
    private static final int MOST_IN_FULL = 100;
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

    /** An update can reach a table as a deletion and an insertion. */
    private static final long GRACE_MILLIS = 1000;

    /** Alertmanager keeps alerts in memory, and expects to hear of them again and again. */
    private static final long RENEW_MILLIS = 60_000;

    /** What people have done, and where changes go. */
    interface Surroundings {
        boolean isSilenced(Alert alert, long nowMillis);

        boolean isAcknowledged(Alert alert);

        /** @param alert null if it is forgotten */
        void store(String id, @Nullable Alert alert);
    }

    private record News(Alert alert, Notification.Status status, long sinceMillis) {}

    private final Alert.Source source;
    private final List<Receiver> receivers;
    private final Surroundings surroundings;

    private final Map<String, Alert> byId = new LinkedHashMap<>();
    private final Map<String, Alert> open = new LinkedHashMap<>();
    private final Map<String, Long> goneSinceMillis = new HashMap<>();
    private Policy policy = Policy.atOnce(List.of(Policy.NOBODY));

    AlertBook(Alert.Source source, Collection<Alert> stored, List<Receiver> receivers, Surroundings surroundings) {
        this.source = source;
        this.receivers = receivers;
        this.surroundings = surroundings;
        stored.forEach(this::index);
    }

    void follow(Policy newPolicy) {
        policy = newPolicy;
    }

    /** Takes the alerts that the same table has raised in another pipeline. */
    void adopt(AlertBook other) {
        other.byId.values().forEach(alert -> put(alert.of(source)));
    }

    /**
     * These are all problems that there are now, by fingerprint.
     *
     * @param isWhole false while some may be missing only because a table is being filled anew
     */
    void present(Map<String, Problem> problems, boolean isWhole, long nowMillis) {
        Set<Map<String, String>> begunKeys = new HashSet<>();
        for (Problem problem : problems.values()) {
            Alert alert = open.get(problem.fingerprint());
            goneSinceMillis.remove(problem.fingerprint());
            if (alert == null) {
                put(Alert.begin(source, problem, nowMillis));
                begunKeys.add(problem.labels());
            } else if (!alert.problem().equals(problem)) {
                put(alert.seen(problem, nowMillis));
            }
        }
        if (!isWhole) {
            goneSinceMillis.clear();
            return;
        }
        open.keySet().stream()
                .filter(fingerprint -> !problems.containsKey(fingerprint))
                .forEach(fingerprint -> goneSinceMillis.putIfAbsent(fingerprint, nowMillis));
        // An alert that another of its key replaces gets no grace period, or its end would be the last word about that
        // key.
        for (Alert alert : begunKeys.isEmpty() ? List.<Alert>of() : List.copyOf(open.values())) {
            Long goneMillis = goneSinceMillis.get(alert.problem().fingerprint());
            if (goneMillis != null && begunKeys.contains(alert.problem().labels())) {
                resolve(alert, goneMillis, nowMillis);
            }
        }
    }

    /** A row was added to a table without a primary key. */
    void happened(Problem problem, long nowMillis) {
        Alert alert = open.get(problem.fingerprint());
        goneSinceMillis.remove(problem.fingerprint());
        put(
                alert == null
                        ? Alert.begin(source, problem, nowMillis)
                        : alert.seen(alert.problem().followedBy(problem), nowMillis));
    }

    boolean isOpen(Problem problem) {
        return open.containsKey(problem.fingerprint());
    }

    /** How many more alerts may begin. */
    int room() {
        return MOST_OPEN - open.size();
    }

    /** Ends the alerts whose time has come, and forgets old ones. */
    void advance(long nowMillis) {
        for (Alert alert : List.copyOf(open.values())) {
            Long goneMillis = goneSinceMillis.get(alert.problem().fingerprint());
            if (goneMillis != null && nowMillis - goneMillis >= GRACE_MILLIS) {
                resolve(alert, goneMillis, nowMillis);
            } else if (policy.isOfEvents() && nowMillis - alert.seenMillis() >= policy.resolveAfterMillis()) {
                resolve(alert, nowMillis, nowMillis);
            }
        }
        List<Alert> resolved = byId.values().stream()
                .filter(alert -> alert.resolvedMillis() != null)
                .sorted(Comparator.comparing(Alert::resolvedMillis).reversed())
                .toList();
        for (int i = 0; i < resolved.size(); i++) {
            Alert alert = resolved.get(i);
            // Many more wait for a receiver that is away, but not without end.
            int kept = alert.owed().isEmpty() ? MOST_RESOLVED : 2 * MOST_OPEN;
            if (i >= kept || nowMillis - alert.resolvedMillis() > KEPT_MILLIS) {
                byId.remove(alert.id());
                surroundings.store(alert.id(), null);
            }
        }
    }

    /** Who has heard of the beginning hears of the end; and so does who should have, had there been a message in time. */
    private void resolve(Alert alert, long endMillis, long nowMillis) {
        boolean hasLasted = policy.isOfEvents() || endMillis - alert.startedMillis() >= policy.waitMillis();
        Set<String> owed = new TreeSet<>();
        for (Receiver receiver : receivers) {
            boolean wasDue = policy.reaches(receiver)
                    && (hasLasted || !receiver.kind().isGrouped())
                    && !surroundings.isSilenced(alert, nowMillis);
            if (alert.told().containsKey(receiver.name()) ? policy.tellsEnd(receiver) : wasDue) {
                owed.add(receiver.name());
            }
        }
        open.remove(alert.problem().fingerprint());
        goneSinceMillis.remove(alert.problem().fingerprint());
        put(alert.resolved(nowMillis, owed));
    }

    /** The message that is due for a receiver, of the group that has waited longest; null if none is. */
    @Nullable
    OutboxEntry due(Receiver receiver, long nowMillis) {
        Map<Map<String, String>, Long> lastToldMillis = new HashMap<>();
        List<News> news = new ArrayList<>();
        for (Alert alert : byId.values()) {
            lastToldMillis.merge(group(alert, receiver), alert.told().getOrDefault(receiver.name(), 0L), Math::max);
            news(alert, receiver, nowMillis).ifPresent(news::add);
        }
        news.sort(Comparator.comparingLong(News::sinceMillis)
                .thenComparing(one -> one.status() != Notification.Status.RESOLVED));
        for (News oldest : news) {
            Map<String, String> group = group(oldest.alert(), receiver);
            long lastMillis = lastToldMillis.get(group);
            boolean isLeftOver = oldest.sinceMillis() <= lastMillis;
            boolean hasWaited = nowMillis - oldest.sinceMillis() >= policy.waitMillis()
                    && nowMillis - lastMillis >= policy.intervalMillis();
            if (!receiver.kind().isGrouped() || isLeftOver || hasWaited) {
                Map<String, Notification.Status> alerts = new LinkedHashMap<>();
                news.stream()
                        .filter(one -> group(one.alert(), receiver).equals(group))
                        .limit(receiver.kind().isForPeople() ? 2 * MOST_OPEN : MOST_IN_FULL)
                        .forEach(one -> alerts.put(one.alert().id(), one.status()));
                return new OutboxEntry(
                        Problem.hash(List.of(receiver.name(), alerts, nowMillis)),
                        receiver.name(),
                        source,
                        group,
                        nowMillis,
                        alerts,
                        false,
                        null);
            }
        }
        return null;
    }

    private static Map<String, String> group(Alert alert, Receiver receiver) {
        return receiver.kind().isGrouped() ? alert.problem().group() : Map.of();
    }

    private Optional<News> news(Alert alert, Receiver receiver, long nowMillis) {
        Long toldMillis = alert.told().get(receiver.name());
        if (alert.owed().contains(receiver.name())) {
            return Optional.of(new News(
                    alert,
                    policy.tellsEnd(receiver) ? Notification.Status.RESOLVED : Notification.Status.FIRING,
                    toldMillis == null ? alert.startedMillis() : alert.resolvedMillis()));
        } else if (alert.resolvedMillis() != null
                || !policy.reaches(receiver)
                || goneSinceMillis.containsKey(alert.problem().fingerprint())) {
            return Optional.empty();
        } else if (toldMillis == null) {
            return surroundings.isSilenced(alert, nowMillis)
                    ? Optional.empty()
                    : Optional.of(new News(alert, Notification.Status.FIRING, alert.startedMillis()));
        }
        boolean isRenewed = receiver.kind() == Receiver.Kind.ALERTMANAGER;
        boolean isReminded = receiver.kind().isGrouped()
                && policy.repeatMillis() > 0
                && !surroundings.isAcknowledged(alert)
                && !surroundings.isSilenced(alert, nowMillis);
        long againMillis = toldMillis + (isRenewed ? RENEW_MILLIS : policy.repeatMillis());
        return (isRenewed || isReminded) && nowMillis >= againMillis
                ? Optional.of(new News(alert, Notification.Status.REMINDER, againMillis))
                : Optional.empty();
    }

    /** The words of a message, with the newest rows. */
    Notification write(OutboxEntry entry, String pageUrl) {
        List<Notification.Item> items = new ArrayList<>();
        entry.alerts().forEach((id, status) -> {
            Alert alert = byId.get(id);
            if (alert != null) {
                Problem problem = alert.problem();
                items.add(new Notification.Item(
                        id,
                        status,
                        problem.severity(),
                        problem.title(),
                        problem.text(),
                        problem.labels(),
                        problem.row(),
                        problem.count(),
                        alert.startedMillis(),
                        status == Notification.Status.RESOLVED ? alert.resolvedMillis() : null));
            }
        });
        return new Notification(
                entry.id(),
                entry.createdMillis(),
                source.pipeline(),
                source.name(),
                entry.group(),
                ordered(items),
                pageUrl + "/#view=alerts&source=" + URLEncoder.encode(source.name(), UTF_8));
    }

    /** What fires comes first; but the alerts of one key are in the order of events, so that the last one is the key's present state. */
    private static List<Notification.Item> ordered(List<Notification.Item> items) {
        Map<Map<String, String>, List<Notification.Item>> byKey = new LinkedHashMap<>();
        items.stream()
                .sorted(Comparator.comparing(Notification.Item::status))
                .forEach(item -> byKey.computeIfAbsent(item.labels(), key -> new ArrayList<>())
                        .add(item));
        Comparator<Notification.Item> byTime = Comparator.comparing(
                        Notification.Item::resolvedMillis, Comparator.nullsLast(Comparator.<Long>naturalOrder()))
                .thenComparingLong(Notification.Item::startedMillis);
        return byKey.values().stream()
                .flatMap(ofKey -> ofKey.stream().sorted(byTime))
                .toList();
    }

    /** A message has been answered. Saying so twice does no harm. */
    void told(OutboxEntry entry, Receiver receiver) {
        entry.alerts().forEach((id, status) -> {
            Alert alert = byId.get(id);
            if (alert != null) {
                boolean isEndOwed = alert.resolvedMillis() != null
                        && status != Notification.Status.RESOLVED
                        && policy.tellsEnd(receiver);
                put(alert.toldTo(receiver.name(), entry.createdMillis(), isEndOwed, entry.refusal()));
            }
        });
    }

    private void put(Alert alert) {
        index(alert);
        surroundings.store(alert.id(), alert);
    }

    private void index(Alert alert) {
        byId.put(alert.id(), alert);
        if (alert.resolvedMillis() == null) {
            open.put(alert.problem().fingerprint(), alert);
        }
    }
}
