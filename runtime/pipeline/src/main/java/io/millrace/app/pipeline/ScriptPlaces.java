package io.millrace.app.pipeline;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.NodePlaces;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.ObjectIdentifier;

/** Finds the nodes of a plan in the files of a script. The plan may be one that was stored for an earlier text. Not thread-safe. */
final class ScriptPlaces {
    private final Plan plan;
    private final PlannedScript script;
    private final List<SqlStatement> statements;
    private final Map<Integer, Optional<SqlPosition>> found = new HashMap<>();

    ScriptPlaces(Plan plan, PlannedScript script) {
        this.plan = plan;
        this.script = script;
        SqlDialect dialect = script.sql().contains(SqlDialect.MARK) ? SqlDialect.POSTGRES : SqlDialect.FLINK;
        this.statements = script.files().stream()
                .flatMap(file -> NodePlaces.statementsOf(file, dialect).stream())
                .toList();
    }

    /** Empty for a script without an insert. */
    Optional<SqlPosition> of(int planNodeId) {
        return found.computeIfAbsent(planNodeId, id -> find(plan.node(id), ""));
    }

    /** The refusal of a node, at the declaration of its table, at a function that it names, or at its clause. */
    MillraceException error(PlanNode node, NotNativeException cause) {
        String message = "Millrace does not support " + cause.getMessage();
        Optional<SqlPosition> table = declaration(node);
        String hint = Objects.requireNonNullElse(
                cause.hint(),
                node instanceof TableSourceScan || node instanceof Sink
                        ? "Change the table's declaration, or pass its rows through a Kafka topic."
                        : "Rewrite the query without it. The reference has the supported forms of "
                                + NodePlaces.name(node) + ".");
        return table.or(() -> find(node, message))
                .<MillraceException>flatMap(place -> script.files().stream()
                        .filter(file -> file.name().equals(place.file()))
                        .findFirst()
                        .map(file -> new SqlError(ErrorCode.SQL, file, place, message, hint, cause)))
                .orElseGet(() -> new MillraceException(ErrorCode.SQL, message, hint, cause));
    }

    private Optional<SqlPosition> declaration(PlanNode node) {
        ObjectIdentifier table = node instanceof TableSourceScan scan
                ? scan.source().table().identifier()
                : node instanceof Sink sink ? sink.sink().table().identifier() : null;
        return statements.stream()
                .filter(statement -> table != null
                        && statement.kind() == StatementKind.CREATE_TABLE
                        && statement
                                .definedName()
                                .filter(table.getObjectName()::equalsIgnoreCase)
                                .isPresent())
                .map(SqlStatement::position)
                .findFirst();
    }

    private Optional<SqlPosition> find(PlanNode node, String reason) {
        List<String> tables = plan.roots().stream()
                .filter(root -> plan.upstream(root).stream().anyMatch(each -> each.id() == node.id()))
                .flatMap(root -> Stream.ofNullable(
                        root instanceof Sink sink ? sink.sink().table().identifier() : null))
                .map(table -> String.join(".", table.toList()))
                .toList();
        Optional<SqlPosition> insert = script.inserts().stream()
                .filter(each -> tables.contains(each.target()))
                .findFirst()
                .or(() -> script.inserts().stream().findFirst())
                .map(PlannedScript.Insert::position);
        return insert.map(start -> statementAt(start)
                .map(query -> NodePlaces.find(node, reason, List.of(query), statements))
                .orElse(start));
    }

    private Optional<SqlStatement> statementAt(SqlPosition start) {
        return statements.stream()
                .flatMap(statement ->
                        statement.members().isEmpty() ? Stream.of(statement) : statement.members().stream())
                .filter(statement -> statement.file().name().equals(start.file())
                        && statement.start() <= start.offset()
                        && start.offset() < statement.end())
                .findFirst();
    }
}
