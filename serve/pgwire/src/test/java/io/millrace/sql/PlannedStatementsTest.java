package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.session.Prepared;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Settings;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Statements;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Queries of a project in PostgreSQL's dialect, which are planned before DuckDB runs them. */
class PlannedStatementsTest {
    /** Its view has other rows and another column in each version, and each call of {@link #pinned} finds a new version. */
    private record ChangingProject(AtomicInteger newest, int version) implements ProjectRelations {
        @Override
        public ProjectRelations pinned() {
            return new ChangingProject(newest, newest.incrementAndGet());
        }

        private TableDescriptor view() {
            return TableDescriptor.appendOnly(
                    "changing",
                    List.of(new TableColumn("n", "INT"), new TableColumn("c" + version, "INT")),
                    "changing");
        }

        @Override
        public List<Relation> list() {
            return List.of(new Relation("changing", Kind.VIEW, "", view()));
        }

        @Override
        public void describe(String name, boolean isRead) {}

        @Override
        public boolean mayRead(String name, UserRights rights) {
            return true;
        }

        @Override
        public Scannable rows(String name, Reader reader) {
            return Scannable.of(view(), List.of("{\"n\":" + version + "}"));
        }
    }

    /** Runs a prepared query twice, and gives its first values, or the hint of its failure. */
    public static final class Client implements Function<String, String> {
        @Override
        public String apply(String query) {
            ServedTables tables = Shop.tables();
            try (DuckDatabase database =
                            new DuckDatabase(tables, 64 << 20, new ChangingProject(new AtomicInteger(), 0));
                    Session session = new Session(
                            tables,
                            TableRights.ALL,
                            database,
                            Settings.of("millrace"),
                            0,
                            new Cancellation(() -> {}))) {
                Prepared prepared = session.prepare(Statements.of(query).get(0), List.of());
                return firstValue(session, prepared) + " " + firstValue(session, prepared);
            } catch (SqlFailure e) {
                return e.hint();
            }
        }

        private static Object firstValue(Session session, Prepared prepared) {
            try (Rows rows = session.run(prepared, List.of())) {
                return rows.next()[0];
            }
        }
    }

    @Test
    void eachRunIsPlannedAndComputedWithOneVersionOfTheCatalog() {
        assertThat(new Client().apply("SELECT n FROM changing")).isEqualTo("1 2");
    }

    @Test
    void withoutDuckDbTheClientIsToldToInstallIt() throws Exception {
        List<URL> others = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("duckdb_jdbc")) {
                others.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(others.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            @SuppressWarnings("unchecked")
            Function<String, String> client = (Function<String, String>)
                    loader.loadClass(Client.class.getName()).getConstructor().newInstance();

            assertThat(client.apply("SELECT n FROM changing")).contains("millrace install sql");
            assertThat(client.apply("SELECT to_char(n, '999'), jsonb_build_array(n), ARRAY[n] FROM changing"))
                    .contains("millrace install sql");
        }
    }
}
