package io.millrace.sql.exec;

import static java.util.Objects.requireNonNull;

import io.millrace.plan.expression.InputReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the rows of each partition, and keeps those whose numbers are in a range. It stops reading when its input is sorted enough to tell that no better row follows.
 *
 * @param columns the registers of the input
 * @param partition none if there is only one
 * @param number the register for a row's number
 */
record SortStep(Step input, int[] columns, int[] partition, Demand.Top top, long first, int number)
        implements Step.Producer {
    @Override
    public boolean run(Frame frame, BooleanSupplier consumer) {
        int[] keys = new int[top.order().size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = ((InputReference) top.order().get(i).value()).index();
        }
        for (List<Entry> rows : partition.length == 0 ? List.of(readFirst(frame, keys)) : readPartitions(frame, keys)) {
            rows.sort((left, right) -> compare(left, right, keys.length));
            for (long at = Math.max(1, first); at <= Math.min(rows.size(), top.limit()); at++) {
                frame.load(columns, rows.get((int) at - 1).row);
                frame.registers[number] = at;
                if (!consumer.getAsBoolean()) {
                    return false;
                }
            }
        }
        return true;
    }

    private record Entry(@Nullable Object[] keys, @Nullable Object[] row) {}

    private List<Entry> readFirst(Frame frame, int[] keys) {
        List<Entry> rows = new ArrayList<>();
        int[] inOrder = {0};
        frame.registers[top.sortedRegister()] = 0;
        input.run(frame, () -> {
            Entry next = new Entry(frame.save(keys), frame.save(columns));
            int sorted = (Integer) requireNonNull(frame.registers[top.sortedRegister()]);
            if (inOrder[0] > 0 && inOrder[0] >= top.limit() && compare(rows.get(rows.size() - 1), next, sorted) != 0) {
                return false;
            }
            rows.add(next);
            inOrder[0] += sorted > 0 || keys.length == 0 ? 1 : 0;
            return sorted < keys.length || inOrder[0] < top.limit();
        });
        return rows;
    }

    private Collection<List<Entry>> readPartitions(Frame frame, int[] keys) {
        Map<@Nullable Object[], List<Entry>> partitions = new TreeMap<>(Values::compareRows);
        input.run(
                frame,
                () -> partitions
                        .computeIfAbsent(frame.save(partition), key -> new ArrayList<>())
                        .add(new Entry(frame.save(keys), frame.save(columns))));
        return partitions.values();
    }

    private int compare(Entry left, Entry right, int terms) {
        int order = 0;
        for (int i = 0; order == 0 && i < terms; i++) {
            OrderTerm term = top.order().get(i);
            order = Values.compareInOrder(left.keys[i], right.keys[i], term.isAscending(), term.nullIsLast());
        }
        return order;
    }
}
