package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.DiskSpace;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.project.ProjectOutline;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.Await;
import io.millrace.testkit.Chromium;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The live page in a real browser. */
@Tag("programs")
class PageTest {

    private static final String DELIVERIES = """
            refund_totals: refunds
            order_lines: order_items menu_items
            order_details: orders order_lines customers restaurants
            latest_positions: positions
            courier_status: couriers latest_positions deliveries
            payment_status: payments orders
            live_orders: order_details courier_status payment_status
            late_orders: live_orders
            customer_profiles: customers order_details
            restaurant_revenue_per_day: order_details payment_status
            restaurant_ranking: restaurant_revenue_per_day reviews
            nearest_courier: courier_status restaurants
            zone_load: live_orders zones
            popular_items: order_lines
            """;

    private final FakeLog log = new FakeLog();
    private final SampleRetail retail = new SampleRetail(log);
    private volatile Supplier<List<PipelineStatus>> statuses = retail::status;
    private ServeServer server;
    private Chromium browser;

    @BeforeEach
    void start() throws Exception {
        browser = new Chromium();
        server = startServer(0);
        browser.viewport(1440, 900, false);
    }

    @AfterEach
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private ServeServer startServer(int port) {
        return ServeServer.start(ServeOptions.of("unused").withAddress("127.0.0.1", port), log, () -> statuses.get());
    }

    @Test
    void aFullDiskIsAProblem(@TempDir Path tables) throws Exception {
        server.close();
        server = ServeServer.start(
                ServeOptions.of("unused").withAddress("127.0.0.1", 0).withTableFolder(tables), log, statuses);
        browser.open(server.url() + "/#view=pipelines");
        shows(" free. ", "#disk");

        System.setProperty(DiskSpace.RESERVE_PROPERTY, Long.toString(Long.MAX_VALUE / 2));
        try {
            shows("new events are refused", "#disk");
            open();
            shows("The disk is full", "#problems");
        } finally {
            System.clearProperty(DiskSpace.RESERVE_PROPERTY);
        }
        noComplaints();
    }

    @Test
    void anEmptyPageTeachesHowToSendAnEvent() throws Exception {
        server.tables().register(SampleTables.REVENUE);
        open();
        shows("curl -d", "#table-panel");
        assertThat(browser.evaluate("document.querySelector('#table-panel').innerText")
                        .asText())
                .contains(server.url() + "/api/topics/orders")
                .contains("kcat -P -b localhost:9092 -t orders");
        shows("All quiet", "#alerts");
        shows("None.", "#dead");
        noComplaints();
    }

    @Test
    void rowsAlertsAndDeadLettersAppearWithoutReload() throws Exception {
        SampleRetail.register(server);
        open();
        shows("Waiting for the first row", "#table-note");
        browser.evaluate("window.stillHere = true");
        for (int i = 0; i < 8; i++) {
            retail.step();
        }
        shows("United Kingdom", "#table-panel");
        shows("unit_price", "#dead");
        Await.until("an alert is shown", () -> browser.holds("document.querySelectorAll('#alerts li').length === 1"));
        String before = revenueOfUnitedKingdom();
        retail.step();
        Await.until("the cell follows", () -> !revenueOfUnitedKingdom().equals(before));
        assertThat(browser.holds("document.querySelector('#table-panel td.lit, #table-panel td.lit-again')"))
                .as("a changed cell is lit")
                .isTrue();
        assertThat(browser.holds("window.stillHere"))
                .as("the page was not loaded again")
                .isTrue();
        noComplaints();
    }

    @Test
    void theGraphShowsRatesBadgesAndLateRows() throws Exception {
        open();
        Await.until(
                "rates are shown",
                () -> browser.holds(
                        "[...document.querySelectorAll('.edge-label')].some(label => /^[1-9].*\\/s$/.test(label.textContent))"));
        assertThat(browser.evaluate("document.querySelectorAll('.node').length").asInt())
                .isEqualTo(12);
        shows("late", "#graph");
        browser.viewport(800, 900, false);
        assertThat(
                        browser.holds(
                                "[...document.querySelectorAll('.node')].every(node => node.getBoundingClientRect().right < 800)"))
                .as("the graph fits the window")
                .isTrue();
        shows("retail", "#pipelines");
        Await.until(
                "latency is drawn", () -> browser.holds("document.querySelector('.line.median').getAttribute('d')"));
        shows("2010-12", "#sources");
        noComplaints();
    }

    @Test
    void tabsAndHeadingsChooseWhatIsShown() throws Exception {
        SampleRetail.register(server);
        retail.step();
        open();
        shows("United Kingdom", "#table-panel");
        browser.evaluate("document.getElementById('tab-trending_products').click()");
        shows("WHITE HANGING HEART", "#table-panel");
        browser.evaluate("[...document.querySelectorAll('th button')].find(b => b.innerText === 'quantity').click()");
        Await.until(
                "sorted by quantity",
                () -> browser.holds("document.querySelector('th[aria-sort=descending]')?.innerText === 'quantity'"));
        List<Long> shown = quantities();
        assertThat(shown).isSortedAccordingTo((a, b) -> Long.compare(b, a)).hasSize(10);
        assertThat(browser.evaluate("location.hash").asText()).isEqualTo("#table=trending_products&order=-quantity");
    }

    @Test
    void aLostConnectionIsShownAndHeals() throws Exception {
        open();
        shows("Live", "#connection");
        int port = server.port();
        server.close();
        shows("connection to Millrace is lost", "#banner:not([hidden])");
        server = startServer(port);
        assertThat(server.portMoved()).isFalse();
        shows("Live", "#connection");
        assertThat(browser.holds("document.querySelector('#banner').hidden")).isTrue();
    }

    @Test
    void aPhoneScrollsDownOnly() throws Exception {
        SampleRetail.register(server);
        for (int i = 0; i < 30; i++) {
            retail.step();
        }
        browser.viewport(375, 812, true);
        open();
        shows("United Kingdom", "#table-panel");
        Await.until("the graph is drawn", () -> browser.holds("document.querySelector('#graph svg')"));
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                .isEqualTo(375);
        String wide = "[...document.querySelectorAll('main > *, main .card, header.top > *, footer')]"
                + ".filter(node => node.getBoundingClientRect().right > 376).map(node => node.id || node.className)";
        assertThat(browser.evaluate(wide)).isEmpty();
        noComplaints();
    }

    @Test
    void thousandsOfChangesASecondDoNotStopThePage() throws Exception {
        SampleRetail.register(server);
        retail.step();
        open();
        shows("United Kingdom", "#table-panel");
        int messagesBefore = browser.messages();
        long start = System.nanoTime();
        for (int i = 0; i < 1000; i++) {
            retail.step();
        }
        assertThat(server.tables().awaitCurrent(Await.LIMIT)).isTrue();
        ServedTable.Counts trending =
                server.tables().find("trending_products").orElseThrow().counts();
        Await.until(
                "the page shows the last count",
                () -> browser.holds("document.querySelector('#tab-trending_products .tab-count').textContent === '"
                        + trending.rows() + "'"));
        double seconds = (System.nanoTime() - start) / 1e9;
        assertThat(trending.changes()).isGreaterThan(9_000);
        // A look four times a second, of at most four kinds of message.
        assertThat(browser.messages() - messagesBefore).isLessThan(20 + (int) (16 * seconds));
        noComplaints();
    }

    @Test
    void theSlowOneOfTwoHundredViewsIsFoundWithItsReason() throws Exception {
        statuses = new LargeProject()::statuses;
        server.measureCpu(LargeProject::cpuNanos);
        ProjectOutline outline = LargeProject.outline();
        server.showProject(new ShownProject(null, () -> outline, ShownProject.Writers.NOBODY));
        browser.viewport(1280, 720, false);
        browser.open(server.url() + "/#view=pipelines");
        String names = "#pipeline-list td strong";
        shows("“join on id” emits 40 rows for each that it gets", "#pipeline-list");
        startsWith(names, "stage_9 stage_7 mart_7 mart_9 mart_42 mart_0");
        startsWith(".why", "The disk is gone. Behind its input. Most CPU time goes to operators");
        shows("Waits for stage_7, which is behind.", "#pipeline-list");
        assertThat(texts(names).split(" ", -1)).hasSize(30);
        noTableIsCutOff("pipelines");
        for (List<String> sort : List.of(
                List.of("lag", "stage_7 mart_3"), List.of("cpu", "stage_7 mart_5"), List.of("errors", "mart_42"))) {
            browser.evaluate("document.querySelector('[data-focus=\"sort " + sort.get(0) + "\"]').click()");
            startsWith(names, sort.get(1));
        }
        browser.press("/");
        browser.type("_77");
        shows("2 found", "#pipeline-list");
        assertThat(browser.evaluate("location.hash").asText()).isEqualTo("#view=pipelines&sort=errors&search=_77");
        browser.evaluate("location.hash = 'view=pipelines&folder=marts'");
        shows("100 found", "#pipeline-list");

        String boxes = "#project-graph .node-name";
        browser.evaluate("location.hash = 'view=project'");
        startsWith(boxes, "Top folder marts/ staging/");
        noTableIsCutOff("folders");
        browser.evaluate("document.querySelectorAll('#project-graph .node')[1].dispatchEvent(new Event('click'))");
        startsWith(boxes, "marts/team_0/ marts/team_1/");
        browser.press("/");
        browser.type("mart_9");
        startsWith("#project-list a", "mart_9 mart_90");
        browser.evaluate("document.querySelector('#project-list a').click()");
        shows("Waits for stage_9, which has a problem.", "#details");
        assertThat(texts(boxes)).isEqualTo("mart_9 clean_9 stage_9 events");
        noTableIsCutOff("lineage");
        browser.evaluate("location.hash = 'view=project&lineage=events'");
        shows("The nearest 40 of 301", "#view");

        browser.evaluate("location.hash = 'pipeline=stage_7'");
        startsWith("#graph .node-name", "events join on id stage_7");
        startsWith("#pipelines .pipeline-name", "stage_7");
        shows("2 of 200 pipelines", "#glance-behind");
        startsWith("#glance-behind li > *", "stage_9 failed The disk is gone. stage_7 5M rows Behind its input.");
        startsWith("#glance-cpu li a", "stage_7 mart_5");
        noTableIsCutOff("overview");
        noComplaints();
    }

    @Test
    void aFirstLoadShowsItsProgressAndIsNoProblem() throws Exception {
        server.close(); // its last sample has another pipeline, which the page would ask for
        statuses = new LargeProject()::loading;
        server = startServer(0);
        browser.open(server.url() + "/");
        shows("4 of 4 pipelines", "#glance-behind");
        assertThat(texts("#glance-behind li > *"))
                .isEqualTo(
                        "visits stalled Waiting for Kafka. sales 42 s Loading: 10 of 90 rows. copied starting Table items is being copied.");
        assertThat(texts("#problems strong")).isEqualTo("visits is stalled");
        browser.evaluate("location.hash = 'view=pipelines'");
        startsWith("#pipeline-list .pill", "stalled starting pending loading");
        shows("Table items is being copied.", "#pipeline-list");
        noComplaints();
    }

    @Test
    void anImportedDatabaseIsGroupedByLineageOrSchema() throws Exception {
        statuses = new LargeProject()::statuses;
        server.measureCpu(LargeProject::cpuNanos);
        ProjectOutline oneSchema = LargeProject.imported(false);
        server.showProject(new ShownProject(null, () -> oneSchema, ShownProject.Writers.NOBODY));
        browser.open(server.url() + "/#view=project");
        String boxes = "#project-graph .node-name";
        shows("101 relations", "#view");
        for (String subject : List.of("bills", "orders", "parcels", "tickets", "visits")) {
            assertThat(texts(boxes))
                    .contains(subject + " + ", "Around " + subject + " (12)", "Around " + subject + " (5)");
        }
        String behind = "#project-graph [data-tone=warn]";
        shows("% CPU", behind + " .cost");
        assertThat(texts(behind + " :is(.node-name, .node-detail:nth-of-type(2))"))
                .isEqualTo("Around orders (12) 1 behind Around orders (5) 1 behind");
        startsWith("#project-list a", "orders_3 orders_report_3");
        noTableIsCutOff("families");
        browser.evaluate("document.querySelector('" + behind + "').dispatchEvent(new Event('click'))");
        shows("Around orders", "#view h2:not(#changes h2)");
        startsWith(behind + " .node-name", "orders_3 orders_report_3");
        assertThat(texts(boxes).split(" ", -1)).hasSize(21).allMatch(name -> name.matches("orders.*|users"));

        ProjectOutline schemas = LargeProject.imported(true);
        server.showProject(new ShownProject(null, () -> schemas, ShownProject.Writers.NOBODY));
        browser.evaluate("location.hash = 'view=project'");
        startsWith(boxes, "bills sources (3) bills (17) orders sources (3) orders (17)");
        browser.evaluate("document.querySelector('#project-graph .node').dispatchEvent(new Event('click'))");
        shows("Schema bills", "#view");
        assertThat(texts(boxes).split(" ", -1)).hasSize(20).allMatch(name -> name.startsWith("bills."));
        browser.evaluate("location.hash = 'view=project'");
        shows("101 relations", "#view");
        browser.evaluate(
                "Object.assign(document.querySelector('[name=by]'), {value: 'folder'}).dispatchEvent(new Event('change'))");
        startsWith(boxes, "Top folder views/");
        noComplaints();
    }

    @ParameterizedTest
    @ValueSource(strings = {"paid: orders\nconstructor: paid", DELIVERIES})
    void theProjectFitsTheWindowWithItsSourcesInOneColumn(String tables) throws Exception {
        statuses = new LargeProject()::statuses;
        ProjectOutline outline = LargeProject.outline(tables);
        server.showProject(new ShownProject(null, () -> outline, ShownProject.Writers.NOBODY));
        for (int height : List.of(1000, 720)) {
            browser.viewport(height == 720 ? 1280 : 1440, height, false);
            browser.open(server.url() + "/?" + height + "#view=project");
            Await.until(
                    "it is drawn",
                    () -> browser.holds(
                            "location.search === '?" + height + "' && document.querySelector('#project-graph .node')"));
            picture("graph-" + outline.nodes().size() + "-" + height);
            assertThat(browser.evaluate("""
                    const all = what => [...document.querySelectorAll('#project-graph ' + what)].map(node => node.getBoundingClientRect());
                    const boxes = all('.box'), frame = all('.zoom-frame')[0];
                    Object.entries({
                      'cut off': boxes.some(box => box.bottom > Math.min(frame.bottom, innerHeight) || box.right > frame.right),
                      'overlap': boxes.some(a => boxes.some(b => a !== b && a.left === b.left && a.top <= b.top && a.bottom > b.top)),
                      'scattered sources': all('.source .box').some(source => boxes.some(box => box.left < source.left)),
                      'small names': all('.node-name').some(name => name.height < 12),
                    }).filter(([, isSo]) => isSo)""")).isEmpty();
        }
        noComplaints();
    }

    @Test
    void longValuesTakeOneLineAndOpenOnAClick() throws Exception {
        List<TableColumn> columns = List.of(
                new TableColumn("id", "STRING NOT NULL"),
                new TableColumn("customer_id", "STRING"),
                new TableColumn("items", "STRING"),
                new TableColumn("share", "DECIMAL(38, 18)"));
        server.tables().register(TableDescriptor.keyed("baskets", columns, List.of("id"), "baskets"));
        String items = "[" + "{\\\"name\\\": \\\"<b>Pad thai\\\", \\\"price\\\": 12.50}, ".repeat(8) + "0]";
        for (byte n = 0; n < 8; n++) {
            UUID id = UUID.nameUUIDFromBytes(new byte[] {n});
            log.append(
                    "baskets",
                    "{\"id\":\"" + id + "\"}",
                    "{\"id\":\"%s\",\"customer_id\":\"%s\",\"items\":\"%s\",\"share\":0.5}".formatted(id, id, items));
        }
        open();
        shows("8 rows", "#table-note");
        assertThat(browser.evaluate("[...document.querySelectorAll('#table-panel tr')].map(row => row.offsetHeight)"))
                .hasSize(9)
                .allMatch(height -> height.asInt() < 40);
        startsWith("#table-panel td.number", "0.5 0.5");
        noTableIsCutOff("values");
        browser.evaluate("document.querySelector('#table-panel .json').click()");
        shows("\"<b>Pad thai\",\n    \"price\": 12.50", "dialog");
        picture("value");
        noComplaints();
    }

    @Test
    void theAlertsOfAViewAreHandledTogether() throws Exception {
        SampleRetail.register(server);
        for (int n = 0; n < 211; n++) {
            log.append(
                    SampleTables.SUSPICIOUS.topic(),
                    null,
                    "{\"invoice\":\"%d\",\"reason\":\"%s\"}".formatted(n, n == 0 ? "other" : "late"),
                    System.currentTimeMillis(),
                    Map.of());
        }
        browser.open(server.url() + "/#view=alerts&search=late");
        shows("Firing210", "#view .tabs");
        browser.evaluate("document.querySelector('[data-focus^=\"Acknowledge all\"]').click()");
        browser.type("Ann");
        browser.press("Enter");
        shows("Acknowledged210", "#view .tabs");
        assertThat(server.alerting().board().firing()).isEqualTo(1);
        browser.evaluate("document.querySelector('[data-focus^=\"Unacknowledge all\"]').click()");
        shows("Firing210", "#view .tabs");
        browser.evaluate(
                "document.querySelector('[data-focus^=\"Silence all\"]').click(); document.querySelector('dialog .primary').click()");
        shows("Silenced210", "#view .tabs");
        shows("suspicious_orders", "#silences");
        noComplaints();
    }

    private void picture(String picture) throws Exception {
        String shots = System.getProperty("millrace.shots");
        if (shots != null) {
            browser.screenshot(Files.createDirectories(Path.of(shots)).resolve("large-" + picture + ".png"), false);
        }
    }

    private void noTableIsCutOff(String picture) throws Exception {
        picture(picture);
        assertThat(browser.evaluate("[...document.querySelectorAll('.grid-scroll, td, th')]"
                        + ".filter(node => node.scrollWidth > node.clientWidth + 1).map(node => node.innerText)"))
                .isEmpty();
    }

    private String texts(String selector) throws Exception {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(node => node.textContent).join(' ')")
                .asText();
    }

    private void startsWith(String selector, String text) throws Exception {
        Await.until(
                selector + " starts with '" + text + "'", () -> texts(selector).startsWith(text));
    }

    /** Draws the pictures of the documentation: {@code -Dmillrace.shots=FOLDER}. */
    @Test
    @EnabledIfSystemProperty(named = "millrace.shots", matches = ".+")
    void screenshots() throws Exception {
        Path folder = Files.createDirectories(Path.of(System.getProperty("millrace.shots")));
        SampleRetail.register(server);
        for (int i = 0; i < 230; i++) {
            retail.step();
        }
        open();
        shows("United Kingdom", "#table-panel");
        long end = System.nanoTime()
                + Duration.ofSeconds(Integer.getInteger("millrace.shots.seconds", 20))
                        .toNanos();
        while (System.nanoTime() < end) {
            retail.step();
            Thread.sleep(400);
        }
        for (boolean dark : new boolean[] {false, true}) {
            browser.dark(dark);
            String suffix = dark ? "-dark.png" : "-light.png";
            for (String table : List.of("revenue_per_country", "trending_products")) {
                browser.viewport(1440, 900, false);
                browser.evaluate("document.getElementById('tab-" + table + "').click(); scrollTo(0, 0)");
                Await.until("the table is shown", () -> browser.holds("document.querySelector('tbody tr')"));
                retail.step();
                Thread.sleep(900);
                browser.screenshot(folder.resolve("desktop-" + table + suffix), false);
            }
            browser.viewport(375, 812, true);
            Thread.sleep(600);
            browser.screenshot(folder.resolve("phone" + suffix), false);
            browser.viewport(375, 2900, true);
            Thread.sleep(600);
            browser.screenshot(folder.resolve("phone-whole" + suffix), false);
        }
    }

    private void open() throws Exception {
        browser.open(server.url());
        Await.until("the page is live", () -> browser.holds("document.querySelector('.connection.live')"));
    }

    private void shows(String text, String where) throws Exception {
        String read = "document.querySelector('" + where + "')?.textContent ?? ''";
        Await.until(
                "'" + text + "' in " + where,
                () -> browser.evaluate(read).asText().contains(text));
    }

    private String revenueOfUnitedKingdom() throws Exception {
        return browser.evaluate("[...document.querySelectorAll('#table-panel tbody tr')]"
                        + ".find(row => row.innerText.includes('United Kingdom'))?.lastChild.textContent ?? ''")
                .asText();
    }

    private List<Long> quantities() throws Exception {
        List<Long> values = new java.util.ArrayList<>();
        browser.evaluate("[...document.querySelectorAll('#table-panel tbody tr')]"
                        + ".map(row => Number(row.children[3].textContent.replaceAll(',', '')))")
                .forEach(value -> values.add(value.asLong()));
        return values;
    }

    private void noComplaints() {
        assertThat(browser.complaints()).isEmpty();
        assertThat(browser.requests())
                .isNotEmpty()
                .allSatisfy(address -> assertThat(Map.of("localhost", true, "127.0.0.1", true))
                        .containsKey(URI.create(address).getHost()));
    }
}
