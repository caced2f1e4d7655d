package io.millrace.sql.exec;

import io.millrace.base.SearchPath;
import io.millrace.kafka.ServedIndex;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableIndexes;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds the terms of indexes as the queries are bound that are to use them. */
public record IndexTerms(Supplier<ReadDefinitions> definitions) implements TableIndexes.Compiler {
    private static final Logger LOG = LoggerFactory.getLogger(IndexTerms.class);

    @Override
    public Optional<Attribute> compile(TableDescriptor table, ServedIndex.Term term) {
        try {
            return Optional.of(bind(table, term));
        } catch (SqlFailure e) {
            LOG.info("An index of table '{}' on {} is not built: {}", table.name(), term.text(), e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Optional<Attribute> collated(TableDescriptor table, ServedIndex.Term term) {
        boolean hasCollations = definitions.get().types().collations().isDefaultDefined()
                || term.isExpression()
                || Optional.ofNullable(table.column(term.text()))
                        .flatMap(TableColumn::textType)
                        .isPresent();
        try {
            ReadPlan sorted = hasCollations ? plan(table, term, true) : null;
            return sorted != null && sorted.isOrderedByCollation()
                    ? Optional.of(sorted.asIndexTerm()).filter(key -> !key.equals(bind(table, term)))
                    : Optional.empty();
        } catch (SqlFailure e) {
            return Optional.empty(); // its values have no order
        }
    }

    /** @throws SqlFailure if the term does not fit the table */
    public Attribute bind(TableDescriptor table, ServedIndex.Term term) {
        TableColumn column = term.isExpression() ? null : table.column(term.text());
        // Values such as those of citext are compared by their sort keys, so the index has these.
        boolean hasSpellings = column != null
                && column.textType().filter(TextType::hasSpellings).isPresent();
        if (column != null && !hasSpellings) {
            return COLUMNS.compile(table, term).orElseThrow();
        } else if (column == null && !term.isExpression()) {
            throw new SqlFailure(SqlState.UNKNOWN_COLUMN, "column \"" + term.text() + "\" does not exist");
        }
        return plan(table, term, hasSpellings).asIndexTerm();
    }

    private ReadPlan plan(TableDescriptor table, ServedIndex.Term term, boolean isSorted) {
        String query = "SELECT (" + (term.isExpression() ? term.text() : Token.identifier(term.text())) + ") FROM "
                + Token.identifier(table.name()) + (isSorted ? " ORDER BY 1" : "");
        ReadCatalog catalog = new ReadCatalog(
                definitions.get(),
                name -> Optional.of(table).filter(own -> own.name().equals(name)),
                SearchPath.DEFAULT,
                Instant.EPOCH.atZone(ZoneOffset.UTC));
        return new ReadPlan(
                new QuerySyntax(Statements.of(query).get(0)), catalog, List.of(), true, name -> Optional.empty());
    }
}
