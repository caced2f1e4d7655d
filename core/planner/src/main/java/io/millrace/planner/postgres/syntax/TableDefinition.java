package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@code CREATE TABLE} that {@code ALTER TABLE} can change, and that can be written as one statement again. Not thread-safe. */
public final class TableDefinition {
    /** The key of a table that a client has created without one. */
    public static final String HIDDEN_KEY = "$id";

    final List<ColumnDefinition> columns = new ArrayList<>();
    final List<TableConstraint> constraints = new ArrayList<>();
    final List<Notice> notices = new ArrayList<>();
    private final Clause head;
    private final List<String> path;
    Clause watermark = Clause.NONE;
    Clause partitioning = Clause.NONE;
    Clause options = Clause.NONE;
    boolean hasStorageClauses;
    List<Token> written = List.of();

    /** @param head the statement up to the list of columns */
    TableDefinition(Clause head, List<String> path) {
        this.head = new Clause(head.tokens().stream()
                .filter(token ->
                        !token.is("unlogged") || !token.equals(head.tokens().get(1)))
                .toList());
        this.hasStorageClauses = !this.head.equals(head);
        this.path = path;
    }

    /** One that can be altered. This one must still be as it was written. */
    public TableDefinition copy() {
        return ((Statement.CreateTable) StatementParser.parse(written)).definition();
    }

    /** The name of a table or sequence in the project: with its schema, unless that is {@code public}. */
    public static String nameOf(List<String> path) {
        List<String> own = path.size() == 3 && path.get(0).equals("millrace") ? path.subList(1, 3) : path;
        return own.size() == 2 && own.get(0).equals("public") ? own.get(1) : String.join(".", own);
    }

    public String name() {
        return nameOf(path);
    }

    public boolean hasSchema() {
        return path.size() > 1;
    }

    public List<ColumnDefinition> columns() {
        return List.copyOf(columns);
    }

    public List<TableConstraint> constraints() {
        return List.copyOf(constraints);
    }

    public List<Notice> notices() {
        return List.copyOf(notices);
    }

    public boolean hasOptions() {
        return !options.isEmpty();
    }

    /** Whether it was written with clauses that only tell PostgreSQL how to store it, which {@link #tokens} leaves out. */
    public boolean hasStorageClauses() {
        return hasStorageClauses;
    }

    public Optional<TableConstraint> primaryKey() {
        return constraints.stream()
                .filter(each -> each.kind() == TableConstraint.Kind.PRIMARY_KEY)
                .findFirst();
    }

    List<String> key() {
        return primaryKey().stream()
                .flatMap(key -> key.keys().stream())
                .map(column -> column.tokens().get(0).value())
                .toList();
    }

    public Optional<ColumnDefinition> findColumn(String name) {
        return columns.stream().filter(each -> each.name.equals(name)).findFirst();
    }

    public Optional<TableConstraint> findConstraint(String name) {
        return constraints.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    ColumnDefinition column(String name, Span at) {
        return findColumn(name)
                .orElseThrow(() -> at.error("Column '" + name + "' of table '" + name() + "' does not exist", null));
    }

    TableConstraint constraint(String name, Span at) {
        return findConstraint(name)
                .orElseThrow(() -> at.error(
                        "Constraint '" + name + "' of table '" + name() + "' does not exist",
                        "It has: "
                                + constraints.stream()
                                        .map(TableConstraint::name)
                                        .collect(Collectors.joining(", ")) + "."));
    }

    void requireNewColumn(String name, Span at) {
        if (findColumn(name).isPresent()) {
            throw at.error("Column '" + name + "' of table '" + name() + "' already exists", null);
        }
    }

    /** The hidden key stays the last column. */
    void add(ColumnDefinition column) {
        columns.add(findColumn(HIDDEN_KEY).map(columns::indexOf).orElse(columns.size()), column);
        nameSequence(column);
    }

    private String usualSequence(ColumnDefinition column) {
        return name() + "_" + column.name + "_seq";
    }

    /** The names of those that its columns take values from, as they are written. */
    public Stream<String> sequences() {
        return columns.stream()
                .flatMap(column -> column.sequence != null
                        ? Stream.ofNullable(column.sequence.name())
                        : column.defaultValue.isEmpty()
                                ? Stream.of()
                                : sequencesIn(column.defaultValue.expression(), false));
    }

    private static Stream<String> sequencesIn(Expr expr, boolean isArgument) {
        if (expr instanceof Expr.Literal name && isArgument) {
            return Stream.of(SchemaParser.nameIn(name.text()));
        }
        return expr.children().stream()
                .flatMap(child -> sequencesIn(
                        child,
                        isArgument
                                || (expr instanceof Expr.Call call
                                        && call.name().equals("nextval"))));
    }

    void nameSequence(ColumnDefinition column) {
        if (column.sequence != null) {
            column.sequence = new SequenceOptions(usualSequence(column), Map.of(), null).with(column.sequence);
        }
    }

    void add(TableConstraint constraint) {
        if (constraint.kind() != TableConstraint.Kind.PRIMARY_KEY) {
            constraint.columns().forEach(name -> column(name, constraint.at()));
        } else if (key().equals(List.of(HIDDEN_KEY))) {
            drop(column(HIDDEN_KEY, constraint.at()));
        } else if (primaryKey().isPresent()) {
            throw constraint.at().error("A table has only one primary key", null);
        }
        if (findConstraint(constraint.name()).isPresent()) {
            throw constraint
                    .at()
                    .error("Constraint '" + constraint.name() + "' of table '" + name() + "' already exists", null);
        }
        constraints.add(
                constraint.name().isEmpty()
                        ? constraint.named(freeName(constraint, constraint.kind().suffix))
                        : constraint);
    }

    /** The name that PostgreSQL chooses. */
    String freeName(TableConstraint constraint, String suffix) {
        List<String> parts = new ArrayList<>(List.of(name().substring(name().lastIndexOf('.') + 1)));
        if (constraint.kind() == TableConstraint.Kind.CHECK
                && constraint.columns().size() == 1) {
            parts.addAll(constraint.columns());
        } else if (constraint.kind() != TableConstraint.Kind.PRIMARY_KEY) {
            constraint.keys().stream()
                    .map(key -> key.tokens().get(0))
                    .forEach(first -> parts.add(first.isLabel() ? first.value() : "expr"));
        }
        String stem = String.join("_", parts) + "_" + suffix;
        String name = stem;
        for (int n = 1; findConstraint(name).isPresent(); n++) {
            name = stem + n;
        }
        return name;
    }

    /** The columns of a primary key stay NOT NULL. */
    public void drop(TableConstraint constraint) {
        if (constraint.kind() == TableConstraint.Kind.PRIMARY_KEY) {
            key().forEach(name -> column(name, constraint.at()).isNotNull = true);
        }
        constraints.remove(constraint);
    }

    void drop(ColumnDefinition column) {
        constraints().stream()
                .filter(each -> each.columns().contains(column.name))
                .forEach(this::drop);
        columns.remove(column);
    }

    void rename(ColumnDefinition column, String to) {
        constraints.replaceAll(each -> each.withColumnRenamed(column.name, to));
        columns.forEach(each -> each.computed = each.computed.renamed(column.name, to));
        column.name = to;
    }

    /** Applies a change, and returns the new name of each column that is left, by its old one. */
    public Map<String, String> alter(Consumer<TableDefinition> change) {
        Map<String, ColumnDefinition> before = new HashMap<>();
        columns.forEach(column -> before.put(column.name, column));
        change.accept(this);
        before.values().retainAll(columns);
        return before.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, column -> column.getValue().name));
    }

    /** Gives a table that has neither a primary key nor a connector the hidden key, which makes it editable. */
    public void ensureKey() {
        if (primaryKey().isEmpty() && !hasOptions()) {
            ColumnDefinition key = new ColumnDefinition(head.at(), HIDDEN_KEY);
            key.type = Clause.of("bigint", head.at());
            if (findColumn(HIDDEN_KEY).isEmpty()) {
                add(key);
            }
            add(new TableConstraint(
                    head.at(),
                    "",
                    TableConstraint.Kind.PRIMARY_KEY,
                    List.of(Clause.of(Clause.quoted(HIDDEN_KEY), head.at())),
                    Clause.NONE,
                    Clause.NONE,
                    true));
        }
    }

    private List<Clause> elements() {
        return Stream.of(
                        columns.stream().map(column -> column.clause(usualSequence(column))),
                        Stream.of(watermark),
                        constraints.stream().map(TableConstraint::clause))
                .flatMap(part -> part)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** @param end the offset at which the statement has to end */
    public List<Token> tokens(int end) {
        List<Token> all = new ArrayList<>(head.then("(")
                .then(Clause.joined(elements()))
                .then(")")
                .then(partitioning)
                .then(options)
                .tokens());
        all.set(all.size() - 1, new Token(Token.Kind.SYMBOL, ")", end - 1));
        return all;
    }

    /** The statement, with a line for each column and constraint. */
    public String sql() {
        return elements().stream()
                .map(Clause::sql)
                .collect(Collectors.joining(
                        ",\n    ",
                        head.sql() + " (\n    ",
                        "\n) " + partitioning.then(options).sql()))
                .strip();
    }
}
