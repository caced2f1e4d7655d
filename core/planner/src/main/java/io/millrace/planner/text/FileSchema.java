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
import io.millrace.planner.postgres.syntax.TableDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    private final Set<String> altered = new HashSet<>();
    private SearchPath path = SearchPath.DEFAULT;
    private boolean altersOthers;

    /** @param index of its statement */
    private record Table(String name, int index, SqlStatement written, TableDefinition definition) {}

    /** @param path for the name of its table, which another file may define */
    public record Index(IndexDefinition definition, SearchPath path, SqlStatement statement) {}

    private FileSchema() {}

    /** @throws SqlError if the file cannot be cut into statements, or one does not fit the table that it alters */
    public static FileSchema read(SqlFile file, Map<String, String> variables) {
        FileSchema schema = new FileSchema();
        SourceText source = VariableSubstitution.apply(file, variables);
        try {
            new StatementSplitter(source, SqlDialect.of(variables)).split().forEach(schema::add);
        } catch (Refusal e) {
            throw SqlError.of(source, e);
        }
        return schema;
    }

    /** The tokens of a statement in PostgreSQL's dialect, as its parsers take them. */
    public static List<Token> tokensOf(SqlStatement statement) {
        return FileName.withoutHints(statement.tokens());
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
        return altered.contains(table);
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

    private void followPath(List<Token> tokens) {
        if (tokens.size() > 1 && tokens.get(1).is(SearchPath.SETTING)) {
            path = SearchPath.of(tokens.stream()
                    .skip(3)
                    .filter(token -> !token.is(",") && !token.is("default"))
                    .map(Token::value)
                    .toList());
        }
    }

    private void add(SqlStatement statement) {
        followPath(statement.tokens());
        SchemaStatement parsed = null;
        if (statement.dialect() == SqlDialect.POSTGRES && statement.kind() != StatementKind.CREATE_FUNCTION) {
            parsed = SchemaParser.parse(tokensOf(statement)).orElse(null);
        } else if (statement.tokens().size() > 1
                && statement.tokens().get(0).is("CREATE")
                && statement.tokens().get(1).is("INDEX")) {
            parsed = SchemaParser.parse(ofFlinkIndex(statement.tokens())).orElse(null);
        }
        if (parsed == null) {
            statements.add(statement);
            if (statement.dialect() == SqlDialect.POSTGRES && statement.kind() == StatementKind.CREATE_TABLE) {
                create(statement);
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
                            drop.of(table.definition).forEach(index -> change(table, each -> each.drop(index))));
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

    private void create(SqlStatement statement) {
        Table table;
        try {
            TableDefinition definition = TableDefinition.parse(tokensOf(statement));
            table = new Table(
                    definition.hasSchema() ? definition.name() : created(definition.name()),
                    statements.size() - 1,
                    statement,
                    definition);
        } catch (Refusal e) {
            return; // the planner reports it, and the other definitions of the file stay usable
        }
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
                        .flatMap(view -> view.definedPath().stream())
                        .anyMatch(name -> TableDefinition.nameOf(name.names()).equals(alter.table()))) {
            addIndex(statement, alter.index());
            warn(statement, List.of(alter.asIndexOfView()));
        } else if (table == null) {
            altersOthers = true;
            statements.add(statement); // the planner says why
        } else {
            change(table, alter.change());
            warn(statement, applicable(table, alter.notices()));
        }
    }

    private void change(Table table, Consumer<TableDefinition> change) {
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
        altered.add(table.name);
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

    /** The statement gets a text of its own, in which each token leads back to its place in the file. */
    private void rewrite(Table table) {
        SqlStatement written = table.written;
        StringBuilder text = new StringBuilder();
        List<Token> tokens = new ArrayList<>();
        List<SourceText.Replacement> places = new ArrayList<>();
        for (Token token : table.definition.tokens(written.end())) {
            int start = text.length();
            text.append(token.text()).append(' ');
            tokens.add(new Token(token.kind(), token.text(), start));
            places.add(new SourceText.Replacement(
                    written.source().fileOffset(token.start(), false),
                    written.source().fileOffset(token.at().end(), true),
                    start,
                    text.length()));
        }
        statements.set(
                table.index,
                new SqlStatement(
                        written.kind(),
                        written.dialect(),
                        new SourceText(written.file(), text.toString(), places),
                        tokens,
                        List.of()));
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
