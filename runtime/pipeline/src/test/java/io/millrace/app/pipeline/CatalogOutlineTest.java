package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.project.ProjectOutline;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CatalogOutlineTest {
    private static final Map<String, String> VARIABLES = Map.of("HOST", "db.example.com");

    private final ProjectOutline outline = CatalogOutline.of(new ProjectCatalog(
            List.of(
                    file("sources.sql", """
                            CREATE TABLE orders (country STRING, amount INT)
                            WITH ('connector' = 'jdbc', 'url' = '${HOST}', 'password' = 'hunter2');
                            CREATE TABLE unused (n INT) WITH ('connector' = 'datagen');
                            CREATE TABLE goals (country STRING PRIMARY KEY NOT ENFORCED, goal INT);
                            CREATE VIEW large AS SELECT * FROM orders WHERE amount > 9;
                            """),
                    file("revenue.sql", """
                            CREATE MATERIALIZED VIEW revenue AS
                            WITH known AS (SELECT * FROM large JOIN 'data/countries.csv' USING (country))
                            SELECT country, SUM(amount) AS total FROM known WHERE country IS DISTINCT FROM 'n/a' GROUP BY country;
                            """),
                    file("staging/shop/spare.sql", "CREATE VIEW spare AS SELECT * FROM unused;"),
                    file("export.sql", """
                            CREATE TABLE revenue (country STRING, total INT) WITH ('connector' = 'served');
                            CREATE TABLE target (country STRING) WITH ('connector' = 'print');
                            EXECUTE STATEMENT SET BEGIN
                              INSERT INTO target SELECT country FROM revenue JOIN goals USING (country);
                            END;
                            """),
                    file("other.sql", """
                            CREATE TABLE target (n INT) WITH ('connector' = 'blackhole');
                            INSERT INTO target SELECT n FROM missing;
                            """)),
            VARIABLES,
            ProjectCatalog.Options.DEFAULT));

    @Test
    void namesAreFollowedThroughViewsAndFiles() {
        assertThat(outline.withoutViews().edges())
                .extracting(edge -> describe(edge.from()) + " > " + describe(edge.to()))
                .containsExactlyInAnyOrder(
                        "source orders [revenue] > table revenue [revenue]",
                        "source countries.csv [revenue] > table revenue [revenue]",
                        "table revenue [revenue] > sink target [export]",
                        "table goals [] > sink target [export]",
                        "source missing [other] > sink target [other]");
        assertThat(outline.withoutViews().nodes()).hasSize(7);
    }

    @Test
    void viewsAreNodesWithTheirFolders() {
        assertThat(outline.edges())
                .extracting(edge -> describe(edge.from()) + " > " + describe(edge.to()))
                .filteredOn(edge -> edge.contains("view") || edge.contains("orders"))
                .containsExactlyInAnyOrder(
                        "source orders [revenue] > view large [revenue]",
                        "view large [revenue] > table revenue [revenue]",
                        "source unused [] > view spare []");
        assertThat(outline.nodes())
                .filteredOn(node -> !node.folder().isEmpty())
                .extracting(node -> node.folder() + " " + node.name())
                .containsExactly("staging/shop spare");
    }

    @Test
    void sqlIsShownAsWrittenWithoutPasswords() {
        assertThat(node("orders in sources.sql").statements().get(0).sql())
                .endsWith("'url' = '${HOST}', 'password' = '*******')");
        assertThat(node("revenue").statements())
                .extracting(statement -> statement.file() + ":" + statement.line())
                .startsWith("revenue.sql:1", "sources.sql:5");
    }

    private String describe(String id) {
        ProjectOutline.Node node = node(id);
        return node.kind().word() + " " + node.name() + " " + node.pipelines();
    }

    private ProjectOutline.Node node(String id) {
        return outline.nodes().stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static ProjectFile file(String path, String text) {
        return ProjectFile.read(path, () -> new SqlFile("/project/" + path, text), VARIABLES);
    }
}
