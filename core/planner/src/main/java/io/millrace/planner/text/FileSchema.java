package io.millrace.planner.text;

import static java.util.Objects.requireNonNull;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.IndexDefinition;
import io.millrace.planner.postgres.syntax.Notice;
import io.millrace.planner.postgres.syntax.SchemaParser;
import io.millrace.planner.postgres.syntax.SchemaStatement;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TableDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Applies the {@linkplain SchemaStatement schema statements} of a file, so that the planner sees each table as one {@code CREATE TABLE} in its
 * final form, and nothing of the rest. Loads no class of Flink.
 */
public final class FileSchema {
    private static final Set<String> INDEX_WORDS =
            Set.of("create", "index", "if", "not", "exists", "on", "asc", "desc", "nulls", "first", "last");

    private final List<Index> indexes = new ArrayList<>();
    private final List<SqlStatement> statements = new ArrayList<>();
    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final Map<String, SequenceOptions> sequences = new LinkedHashMap<>();
    private final Set<SqlWarning> warnings = new LinkedHashSet<>();

    private SearchPath path = SearchPath.DEFAULT;
    private boolean altersOthers;

    /**
     * @param index of its statement
     * @param isAltered whether the definition is a copy, and no longer that of the statement
     */
    private record Table(String name, int index, SqlStatement written, TableDefinition definition, boolean isAltered) {}

    /** @param path for the name of its table, which another file may define */
    public record Index(IndexDefinition definition, SearchPath path, SqlStatement statement) {}

    private FileSchema() {}

    /** @throws SqlError if the file cannot be cut into statements, or one does not fit the table that it alters */
    public static FileSchema read(SqlFile file, Map<String, String> variables) {
        FileSchema schema = new FileSchema();
        for (SqlStatement statement : Script.split(file, variables)) {
            try {
                schema.add(statement);
            } catch (Refusal e) {
                throw SqlError.of(statement.source(), statement.dialect(), e);
            }
        }
        return schema;
    }

    public List<SqlStatement> statements() {
        return List.copyOf(statements);
    }

    /** By name, including those of identity and serial columns. */
    public Map<String, SequenceOptions> sequences() {
        return Collections.unmodifiableMap(sequences);
    }

    /** Without the unique ones of editable tables, which are constraints. */
    public List<Index> indexes() {
        return List.copyOf(indexes);
    }

    public List<SqlWarning> warnings() {
        return List.copyOf(warnings);
    }

    /** Whether a later statement of the file changes this table. */
    public boolean alters(String table) {
        return tables.containsKey(table) && tables.get(table).isAltered;
    }

    public boolean altersOnlyOwnTables() {
        return !altersOthers;
    }

    /** The project's name for one that is created. */
    private String created(String name) {
        return name.contains(".") ? name : SearchPath.qualified(path.schemas().get(0), name);
    }

    private String found(String name, Map<String, ?> known) {
        return path.schemas().stream()
                .map(schema -> SearchPath.qualified(schema, name))
                .filter(known::containsKey)
                .findFirst()
                .orElse(name);
    }

    /**
     * Empty for any other statement.
     *
     * @throws Refusal at a syntax error
     */
    public static Optional<SchemaStatement> changeOf(SqlStatement statement) {
        if (statement.dialect() == SqlDialect.POSTGRES) {
            return SchemaParser.parse(FileName.withoutHints(statement.tokens()));
        }
        return statement.read().is("CREATE", "INDEX")
                ? SchemaParser.parse(ofFlinkIndex(statement.tokens()))
                : Optional.empty();
    }

    private void add(SqlStatement statement) {
        if (statement.read().peek(1).is(SearchPath.SETTING)
                && statement.directive().orElse(null) instanceof Directive.SetPath set) {
            path = set.path();
        }
        // A function in another language is an error only where it is used.
        SchemaStatement parsed = statement.kind() == StatementKind.CREATE_FUNCTION
                ? null
                : changeOf(statement).orElse(null);
        if (parsed == null) {
            statements.add(statement);
            if (statement.kind() == StatementKind.CREATE_TABLE) {
                // The planner reports a syntax error, and the other definitions of the file stay usable.
                statement
                        .syntaxAs(Statement.CreateTable.class)
                        .ifPresent(table -> create(statement, table.definition()));
            }
        } else if (parsed instanceof SchemaStatement.AlterTable alter) {
            alter(statement, alter);
        } else if (parsed instanceof SchemaStatement.CreateIndex create) {
            addIndex(statement, create.index());
            warn(statement, create.notices());
        } else if (parsed instanceof SchemaStatement.DropIndexes drop) {
            indexes.removeIf(index -> drop.names().contains(index.definition.qualifiedName()));
            tables.values()
                    .forEach(table ->
                            drop.of(table.definition).forEach(index -> change(table.name, each -> each.drop(index))));
        } else if (parsed instanceof SchemaStatement.CreateSequence create) {
            if (sequences.putIfAbsent(created(create.name()), create.options()) != null && !create.isConditional()) {
                throw create.at().error("Sequence '" + create.name() + "' already exists", null);
            }
        } else if (parsed instanceof SchemaStatement.AlterSequence alter) {
            if (!alter.isConditional() || sequences.containsKey(found(alter.name(), sequences))) {
                changeSequence(alter.at(), alter.name(), old -> old.with(alter.options()));
            }
        } else if (parsed instanceof SchemaStatement.SetValue set) {
            changeSequence(set.at(), set.name(), set::applyTo);
        } else if (parsed instanceof SchemaStatement.DropSequences drop) {
            drop.names().forEach(name -> sequences.remove(found(name, sequences)));
        } else {
            warn(statement, parsed.notices());
        }
    }

    /** Flink has no {@code CREATE INDEX}, so it is PostgreSQL's with Flink's names, which keep their case. */
    private static List<Token> ofFlinkIndex(List<Token> tokens) {
        List<Token> all = new ArrayList<>();
        boolean isInKeys = false;
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            String word = token.text().toLowerCase(Locale.ROOT);
            boolean isKeyword = token.kind() == Token.Kind.WORD
                    && (INDEX_WORDS.contains(word)
                            || (isInKeys
                                    && i + 1 < tokens.size()
                                    && tokens.get(i + 1).is("(")));
            all.add(
                    token.isLabel() && !isKeyword
                            ? new Token(
                                    Token.Kind.QUOTED_IDENTIFIER,
                                    SqlDialect.POSTGRES.quoted(token.value()),
                                    token.start())
                            : new Token(token.kind(), isKeyword ? word : token.text(), token.start()));
            isInKeys |= token.is("(");
        }
        return all;
    }

    private void addIndex(SqlStatement statement, IndexDefinition index) {
        indexes.add(new Index(
                index.named(name -> indexes.stream()
                        .anyMatch(other -> other.definition.name().equals(name))),
                path,
                statement));
    }

    private void create(SqlStatement statement, TableDefinition definition) {
        Table table = new Table(
                definition.hasSchema() ? definition.name() : created(definition.name()),
                statements.size() - 1,
                statement,
                definition,
                false);
        tables.put(table.name, table);
        if (table.definition.hasStorageClauses()) {
            rewrite(table);
        }
        sequences.putAll(sequencesOf(table));
        warn(statement, applicable(table, table.definition.notices()));
    }

    private void alter(SqlStatement statement, SchemaStatement.AlterTable alter) {
        Table table = tables.get(found(alter.table(), tables));
        if (table == null
                && alter.index() != null
                && statements.stream()
                        .filter(SqlStatement::isMaterialized)
                        .anyMatch(view ->
                                TableDefinition.nameOf(view.head().path()).equals(alter.table()))) {
            addIndex(statement, alter.index());
            warn(statement, List.of(alter.asIndexOfView()));
        } else if (table == null) {
            altersOthers = true;
            statements.add(statement); // the planner says why
        } else {
            change(table.name, alter.change());
            warn(statement, applicable(table, alter.notices()));
        }
    }

    private void change(String tableName, Consumer<TableDefinition> change) {
        Table old = requireNonNull(tables.get(tableName));
        Table table = old.isAltered ? old : new Table(old.name, old.index, old.written, old.definition.copy(), true);
        tables.put(tableName, table);
        Map<String, SequenceOptions> before = sequencesOf(table);
        boolean hadKey = table.definition.primaryKey().isPresent();
        Map<String, String> columns = table.definition.alter(change);
        for (Index index : indexes()) {
            if (found(index.definition.table(), tables).equals(table.name)) {
                indexes.remove(index);
                index.definition
                        .following(columns)
                        .ifPresent(kept -> indexes.add(new Index(kept, index.path, index.statement)));
            }
        }
        if (hadKey) {
            table.definition.ensureKey();
        }
        Map<String, SequenceOptions> after = sequencesOf(table);
        before.forEach((name, options) -> {
            if (!options.equals(after.get(name))) {
                sequences.remove(name);
            }
        });
        after.forEach(sequences::putIfAbsent);

        rewrite(table);
    }

    private static Map<String, SequenceOptions> sequencesOf(Table table) {
        String schema = table.name.substring(0, table.name.lastIndexOf('.') + 1);
        Map<String, SequenceOptions> found = new LinkedHashMap<>();
        for (ColumnDefinition column :
                table.definition.hasOptions() ? List.<ColumnDefinition>of() : table.definition.columns()) {
            column.sequence()
                    .ifPresent(options -> found.put(
                            (requireNonNull(options.name()).contains(".") ? "" : schema) + options.name(),
                            options.with(new SequenceOptions(null, Map.of(), List.of(table.name(), column.name())))));
        }
        return found;
    }

    private void changeSequence(Span at, String name, UnaryOperator<SequenceOptions> change) {
        if (sequences.computeIfPresent(
                        found(name, sequences), (same, old) -> change.apply(old).checked(at))
                == null) {
            throw at.error(
                    "Sequence '" + name + "' is not created earlier in this file",
                    "Move the statement behind its definition.");
        }
    }

    private void rewrite(Table table) {
        statements.set(
                table.index, StatementEdits.rewritten(table.written, table.definition.tokens(table.written.end())));
    }

    /** Constraints mean nothing for a table with a connector, but the collations of its columns do. */
    private static List<Notice> applicable(Table table, List<Notice> notices) {
        return notices.stream()
                .filter(notice -> !table.definition.hasOptions() || notice.isAboutCollation())
                .toList();
    }

    private void warn(SqlStatement statement, List<Notice> notices) {
        notices.forEach(notice -> warnings.add(new SqlWarning(
                SqlWarning.Kind.IGNORED_CLAUSE,
                statement.source().position(notice.at().start(), notice.at().end()),
                notice.message(),
                notice.hint())));
    }
}
