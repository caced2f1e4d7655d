package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.engine.graph.OptionMeaning;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SourceTable;
import io.millrace.plan.spec.TableColumn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Makes an older plan read its tables and models as a fresh plan declares them: with other credentials, names or unread columns. */
final class Rebinding {
    private final Plan fresh;
    private final List<CatalogTable> tables;
    private final List<CatalogModel> models;
    private final List<CatalogTable> oldTables;

    Rebinding(Plan stored, Plan fresh) {
        this.fresh = fresh;
        this.tables =
                fresh.nodes().stream().flatMap(Rebinding::tableOf).distinct().toList();
        this.oldTables = stored.nodes().stream().flatMap(Rebinding::tableOf).toList();
        this.models = fresh.nodes().stream()
                .flatMap(node -> node instanceof ModelPredict it ? Stream.of(it.model()) : Stream.empty())
                .toList();
    }

    static Stream<CatalogTable> tableOf(PlanNode node) {
        if (node instanceof TableSourceScan scan) {
            return Stream.of(scan.source().table());
        } else if (node instanceof LookupJoin join) {
            return Stream.of(join.table().table());
        }
        return node instanceof VectorSearch search ? Stream.of(search.table().table()) : Stream.empty();
    }

    /** False for a node that still reads something that the fresh plan does not declare in that way. */
    boolean isCurrent(PlanNode node) {
        return node instanceof ModelPredict predict
                ? models.contains(predict.model())
                : tableOf(node).allMatch(tables::contains);
    }

    Plan apply(Plan plan) {
        List<PlanNode> nodes = new ArrayList<>();
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan) {
                nodes.addAll(successor(scan.source().table())
                        .map(table -> rebound(scan, table, plan.freeId() + nodes.size()))
                        .orElse(List.of(scan)));
            } else {
                nodes.add(
                        node instanceof ModelPredict
                                ? Nodes.with(node, CatalogModel.class, this::rebound)
                                : Nodes.with(node, SourceTable.class, this::rebound));
            }
        }
        return new Plan(plan.flinkVersion(), nodes);
    }

    private CatalogModel rebound(CatalogModel old) {
        return models.stream()
                .filter(model -> Terms.text(model).equals(Terms.text(old)))
                .min(Comparator.comparing(model -> !Objects.equals(model.identifier(), old.identifier())))
                .orElse(old);
    }

    private SourceTable rebound(SourceTable old) {
        return successor(old.table())
                .filter(table -> Nodes.physicalColumns(table).equals(Nodes.physicalColumns(old.table())))
                .map(table -> new SourceTable(table, old.abilities()))
                .orElse(old);
    }

    /** The table of the same name, or else one with a new name. What a plan may assume of the old one must hold for it. */
    private Optional<CatalogTable> successor(CatalogTable old) {
        boolean isGone = tables.stream().noneMatch(table -> table.displayName().equals(old.displayName()));
        return tables.stream()
                .filter(table -> isGone
                        ? !map(oldTables, CatalogTable::displayName).contains(table.displayName())
                        : table.displayName().equals(old.displayName()))
                .filter(table -> options(table).equals(options(old))
                        && Nodes.definition(table)
                                .primaryKey()
                                .equals(map(Nodes.definition(old).primaryKey(), name -> newName(old, table, name))))
                .min(Comparator.comparing(table -> !types(table).equals(types(old))));
    }

    private static Map<String, String> options(CatalogTable table) {
        Map<String, String> options =
                OptionMeaning.ofSource(Nodes.definition(table).options());
        options.remove("topic"); // a renamed view has another one
        return options;
    }

    private static List<String> names(CatalogTable table) {
        return map(Nodes.physicalColumns(table), TableColumn::name);
    }

    private static List<LogicalType> types(CatalogTable table) {
        return map(Nodes.physicalColumns(table), TableColumn::type);
    }

    private static String newName(CatalogTable old, CatalogTable table, String name) {
        int position = names(old).indexOf(name);
        return position >= 0
                        && !names(table).contains(name)
                        && types(old).equals(types(table))
                        && !names(old).contains(names(table).get(position))
                ? names(table).get(position)
                : name;
    }

    /** Nodes with the scan's output, of which the last has its id. A column that is gone, or has another type, is NULL. */
    private List<PlanNode> rebound(TableSourceScan scan, CatalogTable table, int freeId) {
        CatalogTable old = scan.source().table();
        List<Integer> positions = map(Nodes.physicalColumns(old), column -> {
            int position = names(table).indexOf(newName(old, table, column.name()));
            return position >= 0 && types(table).get(position).equals(column.type()) ? position : -1;
        });
        List<List<Integer>> paths = scan.source().abilities().stream()
                .flatMap(ability -> ability instanceof Ability.ProjectPushDown it
                        ? Stream.of(it.projectedFields())
                        : Stream.empty())
                .reduce(map(range(positions.size()), List::of), (first, last) -> last);
        List<List<Integer>> newPaths =
                map(paths, path -> concat(List.of(positions.get(path.get(0))), path.subList(1, path.size())));
        List<Integer> kept = matching(
                range(scan.outputType().getFieldCount()),
                column -> column >= paths.size() || newPaths.get(column).get(0) >= 0);
        List<Expression> output = references(
                map(range(scan.outputType().getFieldCount()), kept::indexOf),
                scan.outputType().getChildren());
        RowType type = new RowType(
                scan.outputType().isNullable(),
                map(
                        kept,
                        column -> new RowType.RowField(
                                newName(
                                        old,
                                        table,
                                        scan.outputType().getFieldNames().get(column)),
                                scan.outputType().getTypeAt(column))));
        boolean isMoved = !positions.equals(range(names(table).size()));
        List<Ability> abilities = new ArrayList<>();
        boolean readsDeclaredRow = true;
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.WatermarkPushDown watermark) {
                abilities.add(rebound(watermark, table, output, type));
            } else if (isMoved
                    && ability instanceof Ability.FilterPushDown filter
                    && !filter.predicates().isEmpty()) {
                if (!readsDeclaredRow) {
                    return List.of(scan);
                }
                abilities.add(new Ability.FilterPushDown(map(
                        filter.predicates(), test -> Nodes.inlined(test, references(positions, types(old))))));
            } else if (!(isMoved && ability instanceof Ability.ProjectPushDown)) {
                abilities.add(ability);
            }
            readsDeclaredRow &=
                    !(ability instanceof Ability.ProjectPushDown || ability instanceof Ability.ReadingMetadata);
        }
        if (isMoved) {
            abilities.add(new Ability.ProjectPushDown(matching(newPaths, path -> path.get(0) >= 0), type));
        }
        boolean isWhole = kept.size() == output.size();
        PlanNode moved = new TableSourceScan(
                scan.header().as(isWhole ? scan.id() : freeId, type, List.of()), new SourceTable(table, abilities));
        return isWhole ? List.of(moved) : List.of(moved, Nodes.calc(scan.id(), scan.outputType(), moved, output, null));
    }

    private static List<Expression> references(List<Integer> positions, List<LogicalType> types) {
        return map(
                range(types.size()),
                i -> positions.get(i) < 0
                        ? Scalars.nullOf(types.get(i))
                        : new InputReference(positions.get(i), types.get(i)));
    }

    /** The timeouts are those of the fresh plan. */
    private Ability rebound(Ability.WatermarkPushDown old, CatalogTable table, List<Expression> columns, RowType type) {
        Ability.WatermarkPushDown tuned = fresh.nodes().stream()
                .flatMap(node -> node instanceof TableSourceScan scan
                                && scan.source().table().equals(table)
                        ? scan.source().abilities().stream()
                        : Stream.empty())
                .flatMap(ability -> ability instanceof Ability.WatermarkPushDown it ? Stream.of(it) : Stream.empty())
                .findFirst()
                .orElse(old);
        return new Ability.WatermarkPushDown(
                Nodes.inlined(old.watermark(), columns),
                old.rowtime() == null ? null : Nodes.inlined(old.rowtime(), columns),
                tuned.idleTimeoutMillis(),
                tuned.parameters(),
                type);
    }
}
