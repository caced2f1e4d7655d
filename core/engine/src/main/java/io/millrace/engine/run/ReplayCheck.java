package io.millrace.engine.run;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.InputDigest;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.operators.WatermarkAssignerOperator;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.TemporalJoin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that a replayed epoch gets the events that it had the first time, before it runs. If it does not, the first of these applies:
 *
 * <ol>
 *   <li>The epoch was delivered, and no state depends on the events: the replay continues.
 *   <li>The user has accepted the loss: the replay continues with a warning.
 *   <li>The sources have all current rows and the sinks can be replaced: the pipeline is rebuilt.
 *   <li>The pipeline stops and keeps its state.
 * </ol>
 */
final class ReplayCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ReplayCheck.class);

    /** The nodes whose result depends on earlier versions of rows, which compaction removes. */
    private static final Set<String> NEED_HISTORY =
            Set.of(TemporalJoin.class.getSimpleName(), ProcessTableFunction.class.getSimpleName());

    private final Graph graph;
    private final StateFolder folder;
    private final LongPredicate isDelivered;
    private final Set<SplitName> warned = new HashSet<>();

    /** The file is deleted when the replay ends, which can be before a reader finds the loss. */
    private final boolean wasLossAccepted;

    private final Set<SplitName> acceptedLosses = ConcurrentHashMap.newKeySet();

    /** A range whose events are not the recorded ones. */
    record Difference(SplitName split, String description) {}

    /** @param isDelivered whether all sinks had an epoch before the restart */
    ReplayCheck(Graph graph, StateFolder folder, LongPredicate isDelivered) {
        this.graph = graph;
        this.folder = folder;
        this.isDelivered = isDelivered;
        this.wasLossAccepted = folder.acceptsChangedInput();
    }

    /** @param batches one for each range of the epoch */
    static List<Difference> differences(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        List<Difference> differences = new ArrayList<>();
        for (int i = 0; i < batches.size(); i++) {
            EpochRecord.Range range = epoch.ranges().get(i);
            InputDigest recorded = range.digest();
            InputDigest found =
                    Objects.requireNonNullElse(batches.get(i).batch().digest(), InputDigest.EMPTY);
            if (recorded != null && !recorded.equals(found)) {
                differences.add(new Difference(range.split(), describe(range, recorded, found)));
            }
        }
        return differences;
    }

    private static String describe(EpochRecord.Range range, InputDigest recorded, InputDigest found) {
        String place = "offsets " + range.from() + " to " + (range.to() - 1) + " of "
                + range.split().split();
        return found.events() < recorded.events()
                ? place + " have lost " + (recorded.events() - found.events()) + " of " + recorded.events()
                        + " events to compaction, retention or deletion"
                : place + " hold other events now";
    }

    /** Returns if the epoch may run with these batches. */
    void verify(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        for (Difference difference : differences(epoch, batches)) {
            if (warned.contains(difference.split())
                    || (isDelivered.test(epoch.epoch())
                            && !feedsState(difference.split().source()))) {
                continue;
            }
            String reason =
                    "events that the pipeline had read before the restart no longer exist: " + difference.description();
            if (!folder.acceptsChangedInput()) {
                throw rebuildOrStop(reason);
            }
            warned.add(difference.split());
            LOG.warn("The pipeline continues as requested, although {}.", reason);
        }
    }

    /** Returns if reading may continue past events that were removed unread. The user accepts one loss per split. From any thread. */
    void verifyUnread(SplitName split, String reason) {
        if (!wasLossAccepted || !acceptedLosses.add(split)) {
            throw rebuildOrStop(reason);
        }
    }

    private UnusableStateException rebuildOrStop(String reason) {
        rebuildIfPossible(graph, reason);
        return new UnusableStateException(
                reason,
                "To continue without them, create the empty file " + folder.acceptanceFile()
                        + " and start the pipeline again. Results that depend on them will be wrong.",
                null);
    }

    /** @throws ChangedInputException if a restart from scratch gives the right result, and repeats nothing */
    static void rebuildIfPossible(Graph graph, String reason) {
        if (graph.sinks().stream().allMatch(node -> node.sink().isReplacedOnRebuild())
                && graph.nodes().stream().noneMatch(node -> NEED_HISTORY.contains(node.name()))
                && graph.sources().stream()
                        .allMatch(node -> TableCalls.read(node.table(), node.source()::hasAllCurrentRows))) {
            throw new ChangedInputException(reason);
        }
    }

    private boolean feedsState(int index) {
        if (graph.nodes().get(index) instanceof GraphNode.OperatorNode node) {
            try (Operator operator = node.factory().create()) {
                if (!(operator instanceof StatelessOperator || operator instanceof WatermarkAssignerOperator)) {
                    return true;
                }
            }
        }
        return graph.outputs(index).stream().anyMatch(edge -> feedsState(edge.to()));
    }
}
