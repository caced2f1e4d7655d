package io.millrace.serve.log;

import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.Share;
import io.millrace.kafka.ServedFormat.TopicCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transactions in which the workers of a job have written one checkpoint. If the job failed meanwhile, some workers write their
 * rows only with those of a later checkpoint, so the group includes that one too.
 */
final class SharedCheckpoints {
    private SharedCheckpoints() {}

    /** What the tables still wait for. */
    @FunctionalInterface
    interface Missing {
        boolean lacks(String topic, String writer, long epoch);
    }

    static boolean isShared(EpochHeader header) {
        return header.topics().stream().anyMatch(count -> count.share() != null);
    }

    /**
     * The transactions of the oldest checkpoint that can be applied, oldest first; empty if there is none.
     *
     * @param ready those that have been read completely, as have all earlier ones of their processes
     * @param followsAll whether all that precedes a transaction has been read
     */
    static List<EpochHeader> nextGroup(Set<EpochHeader> ready, Predicate<EpochHeader> followsAll, Missing missing) {
        List<EpochHeader> sorted = ready.stream()
                .sorted(Comparator.comparingLong(EpochHeader::epoch))
                .toList();
        Set<String> tried = new HashSet<>();
        for (EpochHeader first : sorted) {
            List<EpochHeader> group = tried.add(first.writer()) ? groupOf(first, sorted, missing) : List.of();
            if (!group.isEmpty() && (followsAll.test(first) || isNext(group, missing))) {
                return group;
            }
        }
        return List.of();
    }

    /** Those that have to be applied together with one; empty if any of them is not ready. */
    private static List<EpochHeader> groupOf(EpochHeader first, List<EpochHeader> ready, Missing missing) {
        List<EpochHeader> group = new ArrayList<>(List.of(first));
        for (int index = 0; index < group.size(); index++) {
            for (TopicCount count : group.get(index).topics()) {
                Map<String, Long> others =
                        Optional.ofNullable(count.share()).map(Share::others).orElse(Map.of());
                for (Map.Entry<String, Long> other : others.entrySet()) {
                    if (!missing.lacks(count.topic(), other.getKey(), other.getValue())) {
                        continue;
                    }
                    EpochHeader found = oldest(ready, count.topic(), other.getKey(), other.getValue());
                    if (found == null) {
                        return List.of();
                    }
                    ready.stream()
                            .filter(each -> each.writer().equals(found.writer()) && each.epoch() <= found.epoch())
                            .filter(each -> !group.contains(each))
                            .forEach(group::add);
                }
            }
        }
        group.sort(Comparator.comparingLong(EpochHeader::epoch));
        return group;
    }

    private static @Nullable EpochHeader oldest(List<EpochHeader> ready, String topic, String writer, long minEpoch) {
        return ready.stream()
                .filter(each -> each.epoch() >= minEpoch)
                .filter(each -> Stream.ofNullable(shareOf(each, topic))
                        .anyMatch(share -> share.writer().equals(writer)))
                .min(Comparator.comparingLong(EpochHeader::epoch))
                .orElse(null);
    }

    /** Whether the checkpoints before those of a group have been applied. A writer may have no rows in them. */
    private static boolean isNext(List<EpochHeader> group, Missing missing) {
        for (EpochHeader header : group) {
            for (TopicCount count : header.topics()) {
                Share share = count.share();
                if (share != null
                        && missing.lacks(count.topic(), share.group(), share.previous())
                        && group.stream()
                                .noneMatch(each -> each.epoch() >= share.previous() && each.epoch() < header.epoch())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Null unless the topic has several writers. */
    static @Nullable Share shareOf(EpochHeader header, String topic) {
        for (TopicCount count : header.topics()) {
            if (count.topic().equals(topic)) {
                return count.share();
            }
        }
        return null;
    }
}
