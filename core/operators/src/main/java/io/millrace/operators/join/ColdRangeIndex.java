package io.millrace.operators.join;

import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RangeIndex} of one {@linkplain ColdLists long list on disk}: a few immutable R-trees over the positions of its rows. A search first adds a
 * tree for the rows that were spilled since the last one. Trees of similar sizes are merged. The points of deleted and replaced rows stay, until they are
 * half of all and the index is built again.
 *
 * <p>Its entries are of the kind {@link ColdState#RANGE_NODE}. The header has the condition's fingerprint, the position from which on rows are not
 * indexed, the number of outdated points, and the roots. A node's key ends in its id, and its value has its {@linkplain #write children}.
 */
final class ColdRangeIndex {
    private static final int FAN_OUT = 32;
    /** A tree is built in memory. */
    private static final int MAX_TREE_POINTS = 1 << 15;

    private final ColdList list;
    private final RangeCondition condition;
    private final Function<List<Entry>, long[]> pointsOfRows;

    private final List<Child> roots = new ArrayList<>();
    private long end;
    private long outdated;

    /** @param target the position of a row if it has one point, and otherwise the id of a node */
    private record Child(Box box, int points, long target) {}

    ColdRangeIndex(ColdList list, RangeCondition condition, Function<List<Entry>, long[]> pointsOfRows) {
        this.list = list;
        this.condition = condition;
        this.pointsOfRows = pointsOfRows;
        byte[] header = list.get(list.key(ColdState.RANGE_NODE).finish());
        RecordReader in = header == null ? null : new RecordReader(header);
        if (in != null && Arrays.equals(in.readBytes(), condition.fingerprint())) {
            end = in.readCount();
            outdated = in.readCount();
            roots.addAll(read(in));
        } else if (in != null) {
            list.dropIndex(ColdState.RANGE_NODE);
        }
    }

    /** The ascending positions of at least the rows in some boxes; null if reading the whole list is cheaper. */
    long @Nullable [] find(List<Box> boxes) {
        addNewRows();
        List<Child> found = new ArrayList<>();
        long limit = Math.min(MAX_TREE_POINTS, FAN_OUT + points() / 4);
        roots.forEach(root -> collect(root, boxes, limit, found));
        return found.size() > limit
                ? null
                : found.stream().mapToLong(Child::target).sorted().distinct().toArray();
    }

    private void collect(Child child, List<Box> boxes, long limit, List<Child> found) {
        if (found.size() > limit || boxes.stream().noneMatch(child.box::intersects)) {
            return;
        }
        if (child.points == 1) {
            found.add(child);
        } else {
            children(child).forEach(each -> collect(each, boxes, limit, found));
        }
    }

    /** So many rows were deleted, and these have got other values. */
    void changed(int deleted, List<Entry> replaced) {
        if (roots.isEmpty()) {
            return;
        }
        outdated += deleted + (long) replaced.size();
        if (2 * outdated > points()) {
            list.dropIndex(ColdState.RANGE_NODE);
        } else {
            addTree(pointsOf(replaced));
            writeHeader();
        }
    }

    private long points() {
        return roots.stream().mapToLong(Child::points).sum();
    }

    private void addNewRows() {
        List<Child> points = new ArrayList<>();
        long from = end;
        end = list.forEachFrom(from, rows -> {
            points.addAll(pointsOf(rows));
            if (points.size() >= MAX_TREE_POINTS) {
                addTree(points);
                points.clear();
            }
        });
        if (end > from) {
            addTree(points);
            writeHeader();
        }
    }

    private List<Child> pointsOf(List<Entry> rows) {
        long[] all = rows.isEmpty() ? new long[0] : pointsOfRows.apply(rows);
        List<Child> points = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            long[] point = Arrays.copyOfRange(all, i * condition.dimensions(), (i + 1) * condition.dimensions());
            points.add(new Child(new Box(point, point), 1, ColdList.position(rows.get(i))));
        }
        return points;
    }

    private void addTree(List<Child> points) {
        while (!roots.isEmpty()
                && roots.get(roots.size() - 1).points <= Math.min(2 * points.size(), MAX_TREE_POINTS - 1)) {
            dissolve(roots.remove(roots.size() - 1), points);
        }
        if (!points.isEmpty()) {
            roots.add(build(points, 0));
            list.cold().flush();
        }
    }

    private void dissolve(Child child, List<Child> points) {
        if (child.points == 1) {
            points.add(child);
        } else {
            children(child).forEach(each -> dissolve(each, points));
            list.cold().store().take(new byte[][] {nodeKey(child.target)});
        }
    }

    private Child build(List<Child> points, int depth) {
        if (points.size() == 1) {
            return points.get(0);
        }
        int childPoints = 1;
        while (childPoints * FAN_OUT < points.size()) {
            childPoints *= FAN_OUT;
        }
        List<Child> children = new ArrayList<>();
        divide(points, childPoints, depth, children);
        long id = list.cold().newIds(1);
        list.cold().add(new Entry(nodeKey(id), write(children, new RecordWriter())));
        return new Child(children.stream().map(Child::box).reduce(Box::union).orElseThrow(), points.size(), id);
    }

    /** Halves the points along each dimension in turn, as a k-d tree does. */
    private void divide(List<Child> points, int childPoints, int depth, List<Child> children) {
        if (childPoints == 1) {
            children.addAll(points);
        } else if (points.size() <= childPoints) {
            children.add(build(points, depth));
        } else {
            int dimension = depth % condition.dimensions();
            points.sort(Comparator.comparingLong(point -> point.box.minima()[dimension]));
            divide(new ArrayList<>(points.subList(0, points.size() / 2)), childPoints, depth + 1, children);
            divide(new ArrayList<>(points.subList(points.size() / 2, points.size())), childPoints, depth + 1, children);
        }
    }

    private byte[] nodeKey(long id) {
        return list.key(ColdState.RANGE_NODE).writeOrdered(id).finish();
    }

    private List<Child> children(Child node) {
        return read(new RecordReader(Objects.requireNonNull(list.get(nodeKey(node.target)))));
    }

    private void writeHeader() {
        list.replace(
                list.key(ColdState.RANGE_NODE).finish(),
                write(
                        roots,
                        new RecordWriter()
                                .writeBytes(condition.fingerprint())
                                .writeCount(end)
                                .writeCount(outdated)));
    }

    /** Their number, and for each its points, its target, its minima and, if it is a node, its maxima. */
    private static byte[] write(List<Child> children, RecordWriter out) {
        out.writeCount(children.size());
        for (Child child : children) {
            out.writeCount(child.points).writeCount(child.target);
            Arrays.stream(child.box.minima()).forEach(out::writeOrdered);
            if (child.points > 1) {
                Arrays.stream(child.box.maxima()).forEach(out::writeOrdered);
            }
        }
        return out.finish();
    }

    private List<Child> read(RecordReader in) {
        List<Child> children = new ArrayList<>();
        for (int left = in.readSize(); left > 0; left--) {
            int points = in.readSize();
            long target = in.readCount();
            long[] minima = readPoint(in);
            children.add(new Child(new Box(minima, points == 1 ? minima : readPoint(in)), points, target));
        }
        return children;
    }

    private long[] readPoint(RecordReader in) {
        long[] point = new long[condition.dimensions()];
        Arrays.setAll(point, dimension -> in.readOrdered());
        return point;
    }
}
