package io.millrace.engine.graph;

import io.millrace.operators.lateral.Operands;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Calc;
import io.millrace.plan.Correlate;
import io.millrace.plan.Exchange;
import io.millrace.plan.Join;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.Union;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.SortField;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;

/**
 * Which columns of a scan anything reads. The planner prunes columns only for sources that say they can, and leaves those
 * that nobody reads in front of joins; a decoder that skips them gains for all, and no state keeps more of them than that
 * they are null.
 */
final class ColumnUse {
    private final Plan plan;
    private final Map<Integer, Needed> byNode = new HashMap<>();

    ColumnUse(Plan plan) {
        this.plan = plan;
    }

    /** What is read of some columns. */
    static final class Needed {
        /** Columns of which anything is read. */
        private final BitSet columns = new BitSet();

        /** Columns that are read as a whole; of the others only {@link #fields} are. */
        private final BitSet whole = new BitSet();

        private final Map<Integer, BitSet> fields = new HashMap<>();

        boolean get(int column) {
            return columns.get(column);
        }

        /** By column of rows of which only some fields are read, the positions of these. */
        Map<Integer, BitSet> fields() {
            Map<Integer, BitSet> partly = new HashMap<>(fields);
            partly.keySet().removeIf(whole::get);
            return partly;
        }

        void addWhole(int from, int to) {
            columns.set(from, to);
            whole.set(from, to);
        }

        void addWhole(List<Integer> wanted) {
            wanted.forEach(column -> addWhole(column, column + 1));
        }

        void addField(int column, int field) {
            columns.set(column);
            fields.computeIfAbsent(column, key -> new BitSet()).set(field);
        }

        /** Adds a column that is passed on as a column of which {@code behind} is needed. */
        void addAs(int column, Needed behind, int columnBehind) {
            BitSet fieldsBehind = behind.fields.get(columnBehind);
            if (behind.whole.get(columnBehind)) {
                addWhole(column, column + 1);
            } else if (fieldsBehind != null) {
                fieldsBehind.stream().forEach(field -> addField(column, field));
            }
        }

        /** Adds the first {@code width} columns, which are passed on as those from {@code start} on. */
        void addPassedOn(int width, Needed behind, int start) {
            for (int column = 0; column < width; column++) {
                addAs(column, behind, start + column);
            }
        }

        /** The same where the columns from {@code start} on stand {@code shift} further behind. */
        Needed shifted(int start, int shift) {
            Needed shifted = new Needed();
            for (int column = columns.nextSetBit(0); column >= 0; column = columns.nextSetBit(column + 1)) {
                shifted.addAs(column < start ? column : column + shift, this, column);
            }
            return shifted;
        }

        void add(Needed other) {
            columns.or(other.columns);
            whole.or(other.whole);
            other.fields.forEach((column, positions) ->
                    fields.computeIfAbsent(column, key -> new BitSet()).or(positions));
        }
    }

    /** Columns that a source has to fill, those that its own watermark reads among them. */
    Needed neededWithPushedDown(TableSourceScan scan) {
        Needed needed = neededOf(scan);
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.WatermarkPushDown pushed) {
                addReferences(pushed.watermark(), needed);
                if (pushed.rowtime() != null) {
                    addReferences(pushed.rowtime(), needed);
                }
            }
        }
        return needed;
    }

    /** Columns of a node's output that nodes behind it read. */
    private Needed neededOf(PlanNode node) {
        Needed known = byNode.get(node.id());
        if (known == null) {
            known = neededByReaders(node);
            byNode.put(node.id(), known);
        }
        Needed copy = new Needed();
        copy.add(known);
        return copy;
    }

    private Needed neededByReaders(PlanNode node) {
        Needed needed = new Needed();
        boolean isRead = false;
        for (PlanNode consumer : plan.nodes()) {
            for (int input = 0; input < consumer.inputs().size(); input++) {
                if (consumer.inputs().get(input).sourceId() == node.id()) {
                    isRead = true;
                    addNeeds(consumer, input, needed);
                }
            }
        }
        if (!isRead) {
            needed.addWhole(0, node.outputType().getFieldCount());
        }
        return needed;
    }

    private void addNeeds(PlanNode consumer, int input, Needed needed) {
        if (consumer instanceof Calc calc) {
            addNeeds(calc, neededOf(calc), needed);
            if (calc.condition() != null) {
                addReferences(calc.condition(), needed);
            }
        } else if (consumer instanceof Correlate correlate) {
            addNeeds(correlate.functionCall(), neededOf(correlate), correlate.outputType(), needed);
            if (correlate.condition() != null
                    && !Operands.overInput(correlate.condition()).equals(correlate.condition())) {
                needed.addWhole(0, widthOfInput(consumer, input)); // it reads the left row too
            }
        } else if (consumer instanceof AsyncCorrelate correlate) {
            addNeeds(correlate.functionCall(), neededOf(correlate), correlate.outputType(), needed);
        } else if (consumer instanceof WatermarkAssigner assigner) {
            needed.add(neededOf(assigner));
            needed.addWhole(assigner.rowtimeFieldIndex(), assigner.rowtimeFieldIndex() + 1);
            addReferences(assigner.watermark(), needed);
        } else if (consumer instanceof MiniBatchAssigner || consumer instanceof Union) {
            needed.add(neededOf(consumer));
        } else if (consumer instanceof Exchange exchange) {
            needed.add(neededOf(exchange));
            if (exchange.distribution() instanceof Distribution.Hash hash) {
                needed.addWhole(hash.keys());
            }
        } else if (consumer instanceof Join join) {
            addNeeds(join, input, needed);
        } else if (consumer instanceof Rank rank && rank.strategy() instanceof RankStrategy.AppendFast) {
            addNeeds(rank, needed);
        } else {
            needed.addWhole(0, widthOfInput(consumer, input));
        }
    }

    /** Rows that differ in nothing that is read are alike for a join: it may take back any of them. */
    private void addNeeds(Join join, int input, Needed needed) {
        JoinSpec spec = join.join();
        Needed ofBoth = neededOf(join);
        if (spec.nonEquiCondition() != null) {
            addReferences(spec.nonEquiCondition(), ofBoth);
        }
        needed.addPassedOn(widthOfInput(join, input), ofBoth, input == 0 ? 0 : widthOfInput(join, 0));
        needed.addWhole(input == 0 ? spec.leftKeys() : spec.rightKeys());
        (input == 0 ? join.leftUpsertKeys() : join.rightUpsertKeys()).forEach(needed::addWhole);
    }

    private void addNeeds(Rank rank, Needed needed) {
        needed.addPassedOn(widthOfInput(rank, 0), neededOf(rank), 0);
        needed.addWhole(rank.partition());
        needed.addWhole(rank.orderBy().stream().map(SortField::index).toList());
        if (rank.range() instanceof RankRange.Variable variable) {
            needed.addWhole(List.of(variable.endIndex()));
        }
    }

    /** Columns of the left row come first, and are passed on. A condition, if there is one, reads what the function gives. */
    private static void addNeeds(Call function, Needed behind, RowType joined, Needed needed) {
        int leftWidth = joined.getFieldCount() - ((RowType) function.type()).getFieldCount();
        needed.addPassedOn(leftWidth, behind, 0);
        Operands.overInput(function).forEach(operand -> addReferences(operand, needed));
    }

    /** What is only passed on counts as far as it is read behind; what is computed counts whether it is or not. */
    private static void addNeeds(Calc calc, Needed behind, Needed needed) {
        for (int i = 0; i < calc.projection().size(); i++) {
            Expression expression = calc.projection().get(i);
            if (expression instanceof InputReference reference) {
                needed.addAs(reference.index(), behind, i);
            } else if (expression instanceof FieldAccess access && access.input() instanceof InputReference reference) {
                if (behind.get(i)) {
                    needed.addField(reference.index(), access.index());
                }
            } else {
                addReferences(expression, needed);
            }
        }
    }

    private int widthOfInput(PlanNode consumer, int input) {
        return plan.node(consumer.inputs().get(input).sourceId()).outputType().getFieldCount();
    }

    /** Adds what an expression reads: fields of rows by themselves, all else as a whole. */
    static void addReferences(Expression expression, Needed needed) {
        if (expression instanceof FieldAccess access && access.input() instanceof InputReference reference) {
            needed.addField(reference.index(), access.index());
        } else if (expression instanceof Call call) {
            call.operands().forEach(operand -> addReferences(operand, needed));
        } else {
            BitSet columns = new BitSet();
            InputColumns.add(expression, columns);
            columns.stream().forEach(column -> needed.addWhole(column, column + 1));
        }
    }
}
