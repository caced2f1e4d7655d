package io.millrace.sql.plan;

import io.millrace.base.SearchPath;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.Statements;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Finds the columns of a plain view by binding it, without the engine. */
public final class ViewColumns {
    private ViewColumns() {}

    /** @throws SqlFailure if the view does not fit these tables */
    public static TableDescriptor of(
            String view, ReadDefinitions definitions, Function<String, Optional<TableDescriptor>> tables) {
        QuerySyntax syntax = new QuerySyntax(
                Statements.of("SELECT * FROM " + Token.identifier(view)).getFirst());
        try {
            BoundRead bound = BoundRead.of(
                    syntax.query(),
                    new ReadCatalog(definitions, tables, SearchPath.DEFAULT, Instant.EPOCH.atZone(ZoneOffset.UTC)),
                    List.of(),
                    false);
            return TableDescriptor.appendOnly(
                    view,
                    IntStream.range(0, bound.names().size())
                            .mapToObj(i -> new TableColumn(
                                    bound.names().get(i), bound.types().get(i).sql()))
                            .toList(),
                    view);
        } catch (Refusal e) {
            throw syntax.failure(e);
        }
    }
}
