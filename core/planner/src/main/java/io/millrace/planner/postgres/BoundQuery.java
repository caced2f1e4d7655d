package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.Literals;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.RowType;

/**
 * A query in PostgreSQL's dialect as a logical plan.
 *
 * @param type the names and types of its columns; time attributes are marked
 * @param order its ORDER BY, whose columns need not be selected
 * @param shownBy that order as the option {@code default-order} of a served table; empty for none
 * @param written the columns to which an INSERT gives a value
 */
public record BoundQuery(
        Relation rows, RowType type, List<SortKey> order, String shownBy, LostOrder lostOrder, List<String> written) {
    static BoundQuery of(Binding binding, Block given, List<String> written) {
        Block block = (given.columns().isEmpty()
                        ? given.withColumns(List.of(new Field("none", Literals.integer(1))))
                        : given)
                .nestedInOrder(binding);
        List<String> names = FlinkText.unique(block.names());
        String shownBy = block.order().stream()
                .takeWhile(key -> key.column() >= 0 && names.get(key.column()).matches("[^-,$\\s]([^,]*[^,\\s])?"))
                .map(key -> (key.isDescending() ? "-" : "") + names.get(key.column()))
                .collect(Collectors.joining(","));
        return new BoundQuery(
                new Relation(block.rows(), block.rows().columns().subList(0, names.size())),
                new RowType(
                        false,
                        zip(names, block.values(), (name, value) -> new RowType.RowField(name, value.declaredType()))),
                new Rows(binding, block.rows()).order(block.order()),
                shownBy,
                block.lostOrder(),
                written);
    }
}
