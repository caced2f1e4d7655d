package io.millrace.app.pipeline;

import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.SecretOptions;
import io.millrace.data.Secrets;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Mention;
import io.millrace.serve.project.ProjectOutline;
import io.millrace.serve.project.ProjectOutline.Edge;
import io.millrace.serve.project.ProjectOutline.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the graph of a project from the names in its SQL. It needs no plan, so it includes pipelines that cannot run. */
final class CatalogOutline {
    private final ProjectCatalog catalog;
    private final Map<String, Relation> relations = new LinkedHashMap<>();
    private final Set<Edge> edges = new LinkedHashSet<>();
    private final Map<String, String> paths = new HashMap<>();

    /** What each view reads, by its id. */
    private final Map<String, List<Relation>> views = new HashMap<>();

    /** A node while it is being collected. */
    private record Relation(
            String id,
            String name,
            boolean isServed,
            @Nullable String connector,
            Set<String> writers,
            Set<String> readers,
            Set<SqlStatement> statements) {}

    private CatalogOutline(ProjectCatalog catalog) {
        this.catalog = catalog;
        catalog.files().forEach(file -> paths.put(file.source().name(), file.path()));
    }

    static ProjectOutline of(ProjectCatalog catalog) {
        return new CatalogOutline(catalog).outline();
    }

    /** The outline of the newest catalog, made once for each. */
    static Supplier<ProjectOutline> following(Supplier<@Nullable ProjectCatalog> catalogs) {
        return new Supplier<>() {
            private @Nullable ProjectCatalog known;
            private ProjectOutline outline = ProjectOutline.EMPTY;

            @Override
            public synchronized ProjectOutline get() {
                ProjectCatalog newest = catalogs.get();
                if (newest != null && !newest.equals(known)) {
                    outline = of(newest);
                    known = newest;
                }
                return outline;
            }
        };
    }

    private ProjectOutline outline() {
        for (Pipeline pipeline : catalog.pipelines()) {
            for (SqlStatement statement : pipeline.statements()) {
                for (SqlStatement insert : statement.members().isEmpty() ? List.of(statement) : statement.members()) {
                    StatementNames.written(insert).forEach(target -> addWriter(pipeline.name(), insert, target));
                }
            }
        }
        catalog.editableTables().forEach(table -> relation(table.place().name().text(), table));
        catalog.definitions().relations().stream()
                .filter(CatalogOutline::isView)
                .forEach(this::view);
        return new ProjectOutline(relations.values().stream().map(this::node).toList(), List.copyOf(edges));
    }

    private void addWriter(String pipeline, SqlStatement insert, Mention target) {
        Relation written = relation(target.name().text(), resolve(target));
        written.writers().add(pipeline);
        written.statements().add(insert);
        for (Relation input : inputs(insert)) {
            edges.add(new Edge(input.id(), written.id()));
            addReader(input, pipeline, written);
        }
    }

    /** A pipeline also reads what its views read, and the statements of those views belong to the table that it writes. */
    private void addReader(Relation input, String pipeline, Relation written) {
        input.readers().add(pipeline);
        if (views.containsKey(input.id()) && written.statements().addAll(input.statements())) {
            views.get(input.id()).forEach(next -> addReader(next, pipeline, written));
        }
    }

    private static boolean isView(Definition definition) {
        return definition.create().kind() == StatementKind.CREATE_VIEW;
    }

    private Relation view(Definition definition) {
        String name = definition.place().name().text();
        Relation view =
                add("view " + name + " in " + paths.get(definition.file().name()), name, false, null);
        // The entry comes first, since views may refer to each other by mistake.
        views.putIfAbsent(view.id(), new ArrayList<>());
        if (view.statements().add(definition.create())) {
            for (Relation input : inputs(definition.create())) {
                views.get(view.id()).add(input);
                edges.add(new Edge(input.id(), view.id()));
            }
        }
        return view;
    }

    /** What a statement reads directly. */
    private List<Relation> inputs(SqlStatement statement) {
        List<Relation> inputs = new ArrayList<>();
        List<Mention> targets = StatementNames.written(statement);
        for (Mention use : StatementNames.used(statement)) {
            if (use.name().kind() != StatementNames.Kind.RELATION
                    || targets.stream().anyMatch(target -> target.position().equals(use.position()))) {
                continue;
            }
            Definition definition = resolve(use);
            inputs.add(
                    definition != null && isView(definition)
                            ? view(definition)
                            : relation(use.name().text(), definition));
        }
        for (FileName file : FileName.in(statement.tokens())) {
            String path = file.path();
            String name = path.replaceFirst("/+$", "").replaceFirst(".*/", "");
            inputs.add(add("file " + name + " " + Integer.toHexString(path.hashCode()), name, false, "filesystem"));
        }
        return inputs;
    }

    private @Nullable Definition resolve(Mention use) {
        try {
            return catalog.definitions().resolve(use).orElse(null);
        } catch (SqlError e) {
            return null; // the name is ambiguous, which its pipeline reports
        }
    }

    /** Identical definitions are one node, and so are all declarations of a served table. */
    private Relation relation(String name, @Nullable Definition definition) {
        if (definition == null) {
            return add("undefined " + name, name, false, null);
        }
        String connector = definition.create().option("connector").orElse(null);
        boolean isServed =
                definition.isMaintained() || definition.isEditable() || ServedOptions.IDENTIFIER.equals(connector);
        Definition first = catalog.definitions().relations().stream()
                .filter(other -> other.place().name().equals(definition.place().name()) && other.isSameAs(definition))
                .findFirst()
                .orElse(definition);
        Relation relation = isServed
                ? add(name, name, true, null)
                : add(name + " in " + paths.get(first.file().name()), name, false, connector);
        relation.statements().addAll(first.statements());
        return relation;
    }

    private Relation add(String id, String name, boolean isServed, @Nullable String connector) {
        return relations.computeIfAbsent(
                id,
                added -> new Relation(
                        id, name, isServed, connector, new TreeSet<>(), new TreeSet<>(), new LinkedHashSet<>()));
    }

    private ProjectOutline.Node node(Relation relation) {
        Kind kind = kind(relation);
        List<ProjectOutline.Statement> statements =
                relation.statements().stream().map(this::shown).toList();
        String file = statements.isEmpty() ? "" : statements.get(0).file();
        return new ProjectOutline.Node(
                relation.id(),
                relation.name(),
                kind,
                relation.connector(),
                List.copyOf(kind == Kind.SOURCE || kind == Kind.VIEW ? relation.readers() : relation.writers()),
                statements,
                file.substring(0, Math.max(0, file.lastIndexOf('/'))));
    }

    private Kind kind(Relation relation) {
        if (views.containsKey(relation.id())) {
            return Kind.VIEW;
        }
        return relation.isServed() ? Kind.TABLE : relation.writers().isEmpty() ? Kind.SOURCE : Kind.SINK;
    }

    /** As it is written, since the values of variables may be secret. */
    private ProjectOutline.Statement shown(SqlStatement statement) {
        return new ProjectOutline.Statement(
                paths.getOrDefault(statement.file().name(), statement.file().name()),
                statement.position().line(),
                SecretOptions.hideInSql(Secrets.hide(statement.textInFile())));
    }
}
