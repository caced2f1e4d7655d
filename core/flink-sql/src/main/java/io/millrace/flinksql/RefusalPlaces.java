package io.millrace.flinksql;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.data.ErrorCode;
import io.millrace.optimizer.logical.Place;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.planner.NativePlanner;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.Rewrites;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the place of a refusal in Flink's dialect. Flink's own conversion drops all positions, and expands views from printed text. So the views
 * and then the statement are planned once more from the text that the user wrote, with positions, until one is refused in the same way.
 */
final class RefusalPlaces {
    private final FlinkEnvironment flink;
    private final Collection<SqlStatement> declarations;

    /** @param declarations the tables and views of the script, in its order */
    RefusalPlaces(FlinkEnvironment flink, Collection<SqlStatement> declarations) {
        this.flink = flink;
        this.declarations = declarations;
    }

    Optional<Place> find(PlanningException refusal, SqlStatement statement) {
        List<SqlStatement> used = new QueryText(statement, declarations).statements();
        return Stream.concat(
                        declarations.stream()
                                .filter(view -> view.kind() == StatementKind.CREATE_VIEW && used.contains(view)),
                        Stream.of(statement))
                .filter(each -> each.dialect() == SqlDialect.FLINK)
                .flatMap(each -> refusalOf(each, statement.isMaterialized()).stream())
                .filter(refusal::isSameAs)
                .findFirst()
                .flatMap(PlanningException::place);
    }

    private Optional<PlanningException> refusalOf(SqlStatement statement, boolean isMaintained) {
        try {
            StatementText.queryInPlace(statement)
                    .flatMap(text -> Rewrites.of(flink).withPlaces(flink, text, range -> place(statement, range)))
                    .ifPresent(query -> NativePlanner.planQuery(flink, query, isMaintained, (name, plan) -> {}));
            return Optional.empty();
        } catch (PlanningException e) {
            return Optional.of(e);
        } catch (RuntimeException | AssertionError e) {
            return Optional.empty(); // Calcite converts some queries only after StatementText has rewritten them.
        }
    }

    private static Place place(SqlStatement statement, Rewrites.TextRange range) {
        return new FlinkPlace(
                statement,
                statement.start() + statement.offsetOf(range.line(), range.column()),
                statement.start() + statement.offsetOf(range.endLine(), range.endColumn()));
    }

    /** A query, a table in FROM or a window. An error is shown at its column there, or else at the nearest keyword of its clause. */
    private record FlinkPlace(SqlStatement statement, int start, int end) implements Place {
        @Override
        public SqlError error(PlanningException cause) {
            List<Token> inside = outermostFirst(matching(statement.tokens(), token -> distance(token) == 0));
            Token shown = inside.stream()
                    .filter(token -> token.isLabel() && cause.column().equals(Optional.of(token.value())))
                    .findFirst()
                    .or(() -> concat(inside, statement.tokens()).stream()
                            .filter(token -> cause.clause().keywords().stream().anyMatch(token::is))
                            .min(Comparator.comparingInt(this::distance)))
                    .orElse(concat(inside, statement.tokens()).get(0));
            return new SqlError(
                    ErrorCode.SQL,
                    statement.file(),
                    statement.position(shown),
                    String.valueOf(cause.getMessage()),
                    cause.hint().isBlank() ? null : cause.hint(),
                    cause);
        }

        private int distance(Token token) {
            return Math.max(0, Math.max(start - token.start(), token.start() - end));
        }

        private static List<Token> outermostFirst(List<Token> tokens) {
            Map<Integer, List<Token>> byDepth = new TreeMap<>();
            int depth = 0;
            for (Token token : tokens) {
                depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
                byDepth.computeIfAbsent(depth, key -> new ArrayList<>()).add(token);
            }
            return byDepth.values().stream().flatMap(List::stream).toList();
        }
    }
}
