package io.millrace.app.projects;

import io.millrace.app.projects.ProjectText.Kind;
import io.millrace.app.projects.ProjectText.Table;
import io.millrace.app.projects.TextQuery.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a random project, and changes its text at random. It knows what the manual promises, and nothing about how that is done. */
final class TextEdits {
    private static final int ATTEMPTS = 30;
    private static final List<Shape> SHAPES = List.of(
            Shape.ROWS,
            Shape.ROWS,
            Shape.ROWS,
            Shape.TOTALS,
            Shape.TOTALS,
            Shape.TOTALS,
            Shape.JOINED_TOTALS,
            Shape.JOINED_TOTALS,
            Shape.TOP,
            Shape.UNION);
    private static final List<Kind> LAYERS =
            List.of(Kind.MATERIALIZED_VIEW, Kind.MATERIALIZED_VIEW, Kind.MATERIALIZED_VIEW, Kind.TABLE_AS, Kind.VIEW);

    private final TextSources sources;
    private final Random random;
    private int names;

    /** @param isSafe whether it must take effect without a decision */
    record Edit(String description, ProjectText text, boolean isSafe) {}

    TextEdits(TextSources sources, Random random) {
        this.sources = sources;
        this.random = random;
    }

    /** Three or four layers and one or two sinks, in up to three files. */
    ProjectText project() {
        List<String> files = List.of(file(), file(), file());
        List<Kind> kinds = new ArrayList<>();
        for (int left = 3 + random.nextInt(2); left > 0; left--) {
            kinds.add(any(LAYERS));
        }
        kinds.addAll(any(List.of(List.of(Kind.LOG), List.of(Kind.KEYED_SINK), List.of(Kind.LOG, Kind.KEYED_SINK))));
        List<Table> tables = new ArrayList<>();
        for (Kind kind : kinds) {
            String id = name("t");
            tables.add(new Table(id, kind, id, "v", any(files), query(tables), null));
            while (!new ProjectText(sources, tables).isValid()) {
                Table invalid = tables.remove(tables.size() - 1);
                tables.add(invalid.with(query(tables)));
            }
        }
        return new ProjectText(sources, List.copyOf(tables));
    }

    private TextQuery query(List<Table> earlier) {
        Shape shape = any(SHAPES);
        List<String> inputs = new ArrayList<>(List.of(input(earlier)));
        if (shape.inputs == 2) {
            // A pipeline with only bounded input runs again at each start, so that table is only joined.
            boolean joinsBounded =
                    shape == Shape.JOINED_TOTALS && !sources.bounded().isEmpty() && random.nextBoolean();
            inputs.add(joinsBounded ? any(sources.bounded()) : input(earlier));
        }
        return TextQuery.random(shape, List.copyOf(inputs), random);
    }

    private String input(List<Table> earlier) {
        List<Table> layers =
                earlier.stream().filter(table -> !table.kind().isSink()).toList();
        return layers.isEmpty() || random.nextInt(3) == 0
                ? any(sources.streams())
                : any(layers).id();
    }

    /** A table to do something to; often one that a rolled back table reads, since steps that meet find more than those that do not. */
    Table target(ProjectText text) {
        List<Table> near = text.tables().stream()
                .filter(table -> table.rolledBack() != null)
                .flatMap(table -> text.upstream(table.id()).stream())
                .flatMap(id -> text.find(id).stream())
                .toList();
        return any(near.isEmpty() || random.nextInt(4) == 0 ? text.tables() : near);
    }

    /** Empty if the project offers no such change. */
    Optional<Edit> edit(Ingredient kind, ProjectText text) {
        return Stream.generate(() -> Optional.ofNullable(attempt(kind, text, target(text))))
                .limit(ATTEMPTS)
                .flatMap(Optional::stream)
                .filter(edit -> edit.text().isValid()
                        && !edit.text().files().equals(text.files())
                        && leavesRollbacksAlone(text, edit.text()))
                .findFirst();
    }

    private @Nullable Edit attempt(Ingredient kind, ProjectText text, Table table) {
        if (!text.isUsed(table) && kind != Ingredient.ADD_LAYER) {
            return null;
        }
        return switch (kind) {
            case EDIT -> replace(text, table, sameInputs(table.query()));
            case EDIT_INPUTS -> replace(text, table, otherInputs(text, table));
            case ROLLBACK ->
                table.kind() == Kind.VIEW || table.rolledBack() != null
                        ? null
                        : replace(text, table, sameInputs(table.query()));
            case RENAME_VIEW -> rename(text, table, table.named(name("n"), table.column()));
            case RENAME_VIEWS -> renameSubset(text);
            case RENAME_COLUMN ->
                table.kind().isSink() ? null : rename(text, table, table.named(table.name(), "c" + names++));
            case RENAME_FILE -> moveAll(text, table.file(), file());
            case MOVE -> move(text, table);
            case ADD_LAYER ->
                table.kind() == Kind.VIEW ? store(text, table, Kind.MATERIALIZED_VIEW) : extract(text, table);
            case REMOVE_LAYER -> table.kind().isSink() ? null : store(text, table, Kind.VIEW);
            default -> throw new IllegalArgumentException(kind + " is not a change of the text");
        };
    }

    private TextQuery sameInputs(TextQuery query) {
        Shape other = any(SHAPES);
        Shape shape = other.inputs == query.shape().inputs
                        && query.inputs().stream().noneMatch(sources.bounded()::contains)
                        && random.nextBoolean()
                ? other
                : query.shape();
        TextQuery edited = TextQuery.random(shape, query.inputs(), random);
        // The planner may find two filters equal. Another offset makes certain that there is a new version to roll
        // back.
        return edited.offset() == query.offset() ? sameInputs(query) : edited;
    }

    private TextQuery otherInputs(ProjectText text, Table table) {
        List<Table> earlier = text.tables().subList(0, text.tables().indexOf(table));
        if (random.nextBoolean()) {
            return query(earlier);
        }
        TextQuery query = table.query();
        return withFirstInput(query, input(earlier), query.filter());
    }

    private static TextQuery withFirstInput(TextQuery query, String input, String filter) {
        List<String> inputs = new ArrayList<>(query.inputs());
        inputs.set(0, input);
        return new TextQuery(query.shape(), List.copyOf(inputs), filter, query.call(), query.offset());
    }

    private static Edit replace(ProjectText text, Table table, TextQuery query) {
        ProjectText next = text.with(table.with(query));
        return new Edit("edit " + table.name(), next, canBeRecomputed(table, text, next));
    }

    private static Edit rename(ProjectText text, Table table, Table renamed) {
        return new Edit(
                "rename %s.%s to %s.%s".formatted(table.name(), table.column(), renamed.name(), renamed.column()),
                text.with(renamed),
                true);
    }

    private Edit renameSubset(ProjectText text) {
        ProjectText renamed = text;
        StringJoiner description = new StringJoiner(", ", "rename ", "");
        for (Table table : text.tables()) {
            if (text.isUsed(table) && random.nextInt(3) > 0) {
                String name = name("n");
                renamed = renamed.with(table.named(name, table.column()));
                description.add(table.name() + " to " + name);
            }
        }
        return new Edit(description.toString(), renamed, true);
    }

    private Edit move(ProjectText text, Table table) {
        String other = any(text.tables()).file();
        if (random.nextInt(3) == 0) {
            return moveAll(text, table.file(), other);
        }
        String file = random.nextBoolean() ? other : file();
        return new Edit("move " + table.name() + " to " + file, text.with(table.in(file)), true);
    }

    private static Edit moveAll(ProjectText text, String from, String to) {
        return new Edit(
                "move all of " + from + " to " + to,
                text.map(table -> table.file().equals(from) ? table.in(to) : table),
                true);
    }

    private static Edit store(ProjectText text, Table table, Kind kind) {
        ProjectText next = text.with(table.as(kind));
        return new Edit("make " + table.name() + " a " + kind, next, canBeRecomputed(table, text, next));
    }

    /** Moves a table's filter, or its whole query, into a materialized view of its own. */
    private Edit extract(ProjectText text, Table table) {
        String id = name("t");
        TextQuery query = table.query();
        boolean isWhole = random.nextInt(3) == 0;
        TextQuery below = isWhole ? query : TextQuery.filtering(query.inputs().get(0), query.filter());
        TextQuery above =
                isWhole ? TextQuery.filtering(id, TextQuery.NO_FILTER) : withFirstInput(query, id, TextQuery.NO_FILTER);
        List<Table> tables = new ArrayList<>(text.with(table.with(above)).tables());
        tables.add(
                text.tables().indexOf(table),
                new Table(
                        id,
                        Kind.MATERIALIZED_VIEW,
                        id,
                        "v",
                        random.nextBoolean() ? table.file() : file(),
                        below,
                        null));
        ProjectText next = new ProjectText(sources, List.copyOf(tables));
        return new Edit("extract " + id + " from " + table.name(), next, canBeRecomputed(table, text, next));
    }

    /** Whether all that a change may recompute still has its whole input, and feeds no log. */
    static boolean canBeRecomputed(Table changed, ProjectText before, ProjectText after) {
        return Stream.of(before, after)
                .allMatch(text -> affected(text, changed.id()).stream()
                        .allMatch(id -> text.expiredRoots(id).isEmpty()
                                && text.find(id).orElseThrow().kind() != Kind.LOG));
    }

    /** A table, those that may share its pipeline, and so on downstream. */
    static Set<String> affected(ProjectText text, String id) {
        Set<String> found = text.downstream(List.of(id));
        for (int size = 0; size < found.size(); ) {
            size = found.size();
            Set<String> files = found.stream()
                    .flatMap(each -> text.find(each).stream())
                    .filter(TextEdits::runsWithItsFile)
                    .map(Table::file)
                    .collect(Collectors.toSet());
            found.addAll(text.downstream(text.tables().stream()
                    .filter(table -> runsWithItsFile(table) && files.contains(table.file()))
                    .map(Table::id)
                    .toList()));
        }
        return found;
    }

    private static boolean runsWithItsFile(Table table) {
        return table.kind() == Kind.TABLE_AS || table.kind().isSink();
    }

    /**
     * The manual does not say whether a rollback holds when another statement of its file changes, or when its SQL would get another plan.
     * So the file stays as it is, and so do the plain views and the keys of the tables that it reads.
     */
    static boolean leavesRollbacksAlone(ProjectText before, ProjectText after) {
        return after.tables().stream()
                .filter(table -> table.rolledBack() != null)
                .allMatch(held -> Objects.equals(
                                before.files().get(held.file()), after.files().get(held.file()))
                        && after.tables().stream()
                                .filter(table -> table.file().equals(held.file()))
                                .flatMap(table -> after.upstream(table.id()).stream())
                                .flatMap(id -> after.find(id).stream())
                                .allMatch(now -> before.find(now.id())
                                        .filter(then -> looksTheSame(then, now))
                                        .filter(then -> now.kind() != Kind.VIEW
                                                || before.statement(then).equals(after.statement(now)))
                                        .isPresent()));
    }

    private static boolean looksTheSame(Table before, Table after) {
        return before.kind() == after.kind()
                && before.query().shape() == after.query().shape()
                && before.query().inputs().equals(after.query().inputs())
                && (before.kind() != Kind.VIEW || before.query().equals(after.query()));
    }

    private String name(String kind) {
        return sources.prefix() + kind + names++;
    }

    private String file() {
        return name("f") + ".sql";
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
