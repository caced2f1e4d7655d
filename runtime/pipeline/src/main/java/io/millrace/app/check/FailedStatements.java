package io.millrace.app.check;

import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The statements that have an error, and all that depend on them. The planner stops at a script's first error; without these
 * statements it finds the next one, and none that merely follows from an earlier one.
 */
final class FailedStatements {
    private final List<SqlStatement> all;
    private final Set<SqlStatement> failed = new HashSet<>();
    private final Set<String> undefined = new HashSet<>();

    FailedStatements(List<ProjectFile> files) {
        this.all = files.stream()
                .flatMap(file -> Stream.ofNullable(file.script()))
                .map(Script::statements)
                .flatMap(List::stream)
                .toList();
    }

    /** Adds the statement at a position; returns whether there is one that was not yet known. */
    boolean add(SqlPosition position) {
        int before = failed.size();
        at(position).forEach(this::add);
        return failed.size() > before;
    }

    /** The statement at a position as it is in its file; empty if there is none. */
    String textAt(SqlPosition position) {
        return at(position).map(SqlStatement::textInFile).findFirst().orElse("");
    }

    private Stream<SqlStatement> at(SqlPosition position) {
        return all.stream()
                .filter(statement -> statement.file().name().equals(position.file())
                        && start(statement) <= position.offset()
                        && position.offset() <= statement.endOffset());
    }

    private void add(SqlStatement statement) {
        if (failed.add(statement) && undefined.addAll(definedBy(statement))) {
            all.stream().filter(this::needsUndefined).forEach(this::add);
        }
    }

    private boolean needsUndefined(SqlStatement statement) {
        return Stream.concat(StatementNames.used(statement).stream(), StatementNames.written(statement).stream())
                .anyMatch(mention -> undefined.contains(mention.name().text()));
    }

    /** With a typo such as {@code CREATE TABEL orders}, the name is taken to be the third word. */
    private static List<String> definedBy(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        return StatementNames.subject(statement)
                .map(subject -> List.of(subject.name().text()))
                .orElseGet(() -> !statement.kind().fillsTables() && tokens.size() > 2
                        ? List.of(tokens.get(2).value())
                        : List.of());
    }

    /** The file with blanks in place of its failed statements, so that all positions stay as they are. */
    SqlFile without(SqlFile file) {
        char[] text = file.text().toCharArray();
        for (SqlStatement statement : failed) {
            if (statement.file().name().equals(file.name())) {
                int end = statement.endOffset();
                for (int i = start(statement); i < end; i++) {
                    text[i] = text[i] == '\n' ? '\n' : ' ';
                }
            }
        }
        return new SqlFile(file.name(), new String(text));
    }

    private static int start(SqlStatement statement) {
        return statement.position().offset();
    }
}
