package io.millrace.planner.postgres.value;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Expr;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects what is wrong with a query, where the binder would stop at the first. A part that fails becomes NULL, or a table without columns. Errors that
 * may only follow from that are left out.
 */
public final class Obstacles {
    private final Map<String, Refusal> byMessage = new LinkedHashMap<>();

    /** The names of selected columns whose types are not known. */
    private final Set<String> unknownColumns = new HashSet<>();

    private boolean hasUnknownTable;

    /** How many values have been replaced by NULL. */
    private int replaced;

    /** In the order of the text. */
    public List<Refusal> found() {
        return byMessage.values().stream()
                .sorted(Comparator.comparingInt(each -> each.at().start()))
                .toList();
    }

    /** @param operand binds an operand by itself, which a failure may have skipped */
    public Value ofExpression(Expr expr, Supplier<Value> bind, Consumer<Expr> operand) {
        int before = replaced;
        boolean isName = expr instanceof Expr.Name || expr instanceof Expr.Star;
        if (!(expr instanceof Expr.Name name
                && unknownColumns.contains(name.parts().get(name.parts().size() - 1)))) {
            try {
                Value value = bind.get();
                if (replaced == before) {
                    return value;
                }
            } catch (Refusal e) {
                note(e, replaced == before && !(hasUnknownTable && (isName || e.missing() == Refusal.Missing.COLUMN)));
                if (replaced == before && e.missing() == Refusal.Missing.FUNCTION) {
                    expr.children().forEach(operand);
                }
            }
        }
        replaced++;
        return Literals.of(new Expr.Literal(expr.at(), "null", false));
    }

    public Value ofColumn(String name, Supplier<Value> bind) {
        int before = replaced;
        Value value = bind.get();
        if (replaced != before) {
            unknownColumns.add(name);
        }
        return value;
    }

    /** For a query, or an item of a FROM clause. */
    public <T> T ofTable(Supplier<T> bind, Supplier<T> withoutColumns) {
        try {
            return bind.get();
        } catch (Refusal e) {
            note(e, byMessage.isEmpty() || (e.isUnsupported() && !hasUnknownTable));
            hasUnknownTable = true;
            replaced++;
            return withoutColumns.get();
        }
    }

    private void note(Refusal refusal, boolean isCertain) {
        if (isCertain || refusal.missing() == Refusal.Missing.FUNCTION || refusal.missing() == Refusal.Missing.TABLE) {
            byMessage.putIfAbsent(String.valueOf(refusal.getMessage()), refusal);
        }
    }
}
