package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.AtomicFile;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Chromium;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The views of the page in a real browser, by keyboard, over a folder with ten pipelines. {@code -Dmillrace.shots=FOLDER} keeps pictures. */
@Tag("programs")
class PageViewsTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String SHOP = """
            CREATE TABLE orders (country STRING, amount DECIMAL(10, 2), sold_at TIMESTAMP(3), WATERMARK FOR sold_at AS sold_at)
              WITH ('connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
                    'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE revenue AS SELECT country, COUNT(*) AS orders, SUM(amount) AS revenue FROM orders GROUP BY country;
            CREATE TABLE hourly AS SELECT window_end, SUM(amount) AS revenue
              FROM TUMBLE(TABLE orders, DESCRIPTOR(sold_at), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
            CREATE TABLE large_orders WITH ('connector' = 'served', 'alert' = 'true', 'alert.title' = 'Large order from {{country}}')
              AS SELECT country, amount FROM orders WHERE amount > 1000;
            """;
    private static final String SALES = """
            title: Sales
            description: <img src=y onerror=alert(2)>
            refresh: 1s
            panels:
              - title: Orders from Peru
                type: number
                unit: so far
                sql: SELECT 100 + count(*) FROM revenue WHERE country = 'Peru'
              - title: Largest
                type: bar
                sql: SELECT country, revenue FROM revenue WHERE revenue > 500 ORDER BY revenue DESC
              - title: Large orders
                sql: SELECT country FROM large_orders
              - title: By day
                type: line
                series: country
                sql: |
                  SELECT day, country, amount
                  FROM large_orders, (VALUES (DATE '2024-05-01'), (DATE '2024-05-02')) AS days (day)
            """;
    private static final String FILTERED = """
            title: Filtered
            time:
              default: 24h
              end: SELECT TIMESTAMP '2024-05-03 12:00:00'
            variables:
              country:
                title: Country
                sql: SELECT country FROM large_orders ORDER BY 1
              least: {title: At least, type: number, default: 1000}
            panels:
              - title: Large orders
                type: number
                format: currency
                unit: EUR
                decimals: 0
                thresholds: [{color: red}, {from: 5000, color: amber}, {from: 6000, color: green}]
                sql: SELECT sum(amount) FROM large_orders WHERE ($country IS NULL OR country = $country) AND amount >= $least
              - title: Shares
                width: 9
                columns:
                  country: Sold in
                  share: {title: Share, format: percent, thresholds: [{from: 0.5, color: blue}]}
                  size: {format: bytes}
                  wait: {format: duration, unit: each}
                sql: |
                  SELECT country, amount / 6200 AS share, amount AS size, amount AS wait
                  FROM large_orders WHERE $country IS NULL OR country = $country ORDER BY amount
              - title: Hours
                type: number
                unit: hours
                sql: SELECT count(*) FROM generate_series(TIMESTAMP '2024-05-01', TIMESTAMP '2024-05-04', INTERVAL '1 hour') AS hours (t) WHERE t BETWEEN $from AND $to
              - title: Load
                type: line
                width: 9
                format: percent
                thresholds: [{from: 0.8, color: red}]
                columns: {t: Time, load: Mean load}
                sql: |
                  SELECT t, extract(hour FROM t) / 24.0 AS load
                  FROM generate_series(TIMESTAMP '2024-05-01', TIMESTAMP '2024-05-04', INTERVAL '1 hour') AS hours (t) WHERE t BETWEEN $from AND $to
            """;

    @TempDir
    private static Path folder;

    private static Chromium browser;
    private static RunningFolder up;
    private static KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    static void start() throws Exception {
        browser = new Chromium();
        Files.writeString(
                folder.resolve("millrace.yaml"),
                "notify: {log: 'kafka:told'}\nobjective: {shop: 'p99 below 10 min, fresh within 10 min'}\n");
        for (String name :
                "billing clicks deliveries fraud inventory recommendations returns sensors weather".split(" ")) {
            Files.writeString(
                    folder.resolve(name + ".sql"),
                    "CREATE TABLE nowhere (n INT) WITH ('connector' = 'blackhole'); INSERT INTO nowhere VALUES (1);");
        }
        AtomicFile.write(folder.resolve("dashboards/sales.yaml"), SALES);
        AtomicFile.write(folder.resolve("dashboards/filtered.yaml"), FILTERED);
        up = new RunningFolder(folder, 9, "--allow-ddl");
        try (Topics topics = new Topics(up.place().broker(), RunningFolder.LIMIT)) {
            topics.create(TopicSpec.of("orders").withPartitions(2));
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", up.place().broker()), new ByteArraySerializer(), new ByteArraySerializer());
        order(1, "Norway", 1200, "09:40");
        order(0, "France", 30, "09:45");
        order(0, "Japan", 640, "10:05");
        order(0, MARKUP, 5000, "10:20");
        order(0, "Spain", "twelve", "10:20");
        order(0, "Italy", "n/a", "10:20");
        order(0, "Italy", "n/a", "10:20");
        for (String more : List.of("", ",{'name':'page','type':'string','default':''}")) {
            up.post(
                    up.place().registry() + "/subjects/visits-value/versions",
                    Map.of(
                            "schema",
                            ("{'type':'record','name':'Visit','fields':[{'name':'user','type':'long'}" + more + "]}")
                                    .replace('\'', '"')));
        }
        Files.writeString(folder.resolve("shop.sql"), SHOP);
        RunningFolder.until(
                "the orders are through",
                () -> up.get("/api/alerts").path("matched").asInt() == 2);
        browser.open(up.place().url());
        shows("weather");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable running : Arrays.<AutoCloseable>asList(browser, producer, up)) {
            if (running != null) {
                running.close();
            }
        }
    }

    @AfterEach
    void textStayedText() throws Exception {
        List<String> complaints = List.copyOf(browser.complaints());
        browser.complaints().clear();
        assertThat(complaints)
                .as("but for mistakes that a test has typed")
                .allMatch(one -> one.contains("status of 400"));
        assertThat(browser.requests())
                .allMatch(url ->
                        url.startsWith("data:") || (url.startsWith(up.place().url()) && !url.matches(".*/[xy]")));
    }

    @Test
    void topicsAreSearchedFilteredAndFollowed() throws Exception {
        open("view=topics&topic=orders", MARKUP);
        press("/");
        browser.type("norway");
        press("Enter");
        shows("1 shown");
        press("Tab");
        browser.type("amount <");
        press("Enter");
        shows("The filter cannot be parsed");
        browser.type(" 100");
        press("Enter");
        shows("No event matches");
        browser.evaluate("document.querySelector('.card-head .switch').click()");
        order(0, "Norway", 77, "10:20");
        shows("1 shown");
        assertThat(browser.evaluate("location.hash").asText())
                .isEqualTo("#view=topics&topic=orders&search=norway&where=amount+%3C+100&follow=true");
        choose("summary", "77");
        shows("\"amount\": 77");
    }

    @Test
    void schemasShowWhatChangedAndDecodeEvents() throws Exception {
        open("view=schemas", "BACKWARD");
        assertThat(texts("ins")).contains("page").doesNotContain("user");
        producer.send(new ProducerRecord<>("visits", new byte[] {0, 0, 0, 0, 2, 84, 2, '/'}))
                .get();
        producer.send(new ProducerRecord<>("visits", new byte[] {0, 0, 0, 0, 2, 84, 126}))
                .get();
        open("view=topics&topic=visits", "{\"user\": 42, \"page\": \"/\"}");
        shows("02 54 7e");
    }

    @Test
    void protobufIsDecodedAndFiltered() throws Exception {
        String subjects = up.place().registry() + "/subjects/";
        up.post(
                subjects + "weight/versions",
                Map.of(
                        "schemaType",
                        "PROTOBUF",
                        "schema",
                        "syntax = \"proto3\"; message Weight { fixed32 grams = 1; }"));
        String schema = """
                syntax = "proto3"; import "weight.proto"; enum Side { LEFT = 0; } message Other {}
                message Wheel { Weight weight = 1; Side side = 2; map<string, int32> bolts = 3; optional string note = 4; }""";
        var references = List.of(Map.of("name", "weight.proto", "subject", "weight", "version", 1));
        int id = up.post(
                        subjects + "wheels-value/versions",
                        Map.of("schemaType", "PROTOBUF", "schema", schema, "references", references))
                .get("id")
                .asInt();
        for (String message : List.of("0a050dffffffff1a050a01611004", "0a7f")) {
            producer.send(new ProducerRecord<>("wheels", HexFormat.of().parseHex("%010x0202%s".formatted(id, message))))
                    .get();
        }

        assertThat(up.get("/api/topics/wheels/events?where=side%3DLEFT").findValuesAsText("text"))
                .containsExactly("{\"weight\":{\"grams\":4294967295},\"side\":\"LEFT\",\"bolts\":{\"a\":4}}");
        open("view=topics&topic=wheels", "4294967295");
        shows("0a 7f");
    }

    @Test
    void deadLettersAreEditedAndReachTheTable() throws Exception {
        open("view=letters&search=spain", "twelve");
        choose("button", "Edit and send");
        picture("resend");
        browser.evaluate("document.activeElement.select()");
        browser.type(event("Spain", 12, "10:20"));
        press("Tab", "Enter");
        shows("sent again");
        open("view=letters", "n/a");
        choose("button", "Send all again");
        browser.type("\"n/a\"");
        press("Tab", "4", "Enter");
        shows("2 letters sent.");
        RunningFolder.until(
                "they count",
                () -> up.get("/api/tables/revenue/Italy").path("revenue").asInt() == 8);
        assertThat(up.get("/api/tables/revenue/Spain").path("revenue").asInt()).isEqualTo(12);
    }

    @Test
    void alertsAreAcknowledgedAndSilenced() throws Exception {
        open("view=alerts&search=norway", "sent to log");
        choose("button", "Acknowledge");
        browser.type("Ann");
        press("Tab");
        browser.type("calling them");
        press("Enter");
        shows("Acknowledged by Ann");
        RunningFolder.until(
                "the focus is back", () -> browser.holds("document.activeElement.textContent === 'Unacknowledge'"));
        press("Tab", "Enter", "Tab", "Tab", "Enter");
        shows("Silenced by Ann");
        assertThat(up.get("/api/alerts").findValuesAsText("state")).containsExactly("firing", "silenced");
        open("view=alerts", MARKUP);
        picture("silenced");
        choose("button", "End now");
        shows("A silence holds messages back");
    }

    @Test
    void aQueryGivesRowsAndAChart() throws Exception {
        open("view=sql", "large_orders");
        clearEditor();
        browser.type("SELECT country, revenue FROM revenu");
        press("Control+Enter");
        shows("Did you mean 'revenue'?");
        browser.type("e WHERE revenue > 500 ORDER BY 2 DESC");
        press("Control+Enter");
        shows("3 rows");
        assertThat(texts(".result td")).startsWith(MARKUP + " 5000.00 Norway");
        RunningFolder.until("it is drawn", () -> texts(".bars span[title]").equals(MARKUP + " Norway Japan"));
        assertThat(browser.evaluate("document.querySelectorAll('.fill')[2].style.width")
                        .asText())
                .isEqualTo("12.8%");
        assertThat(texts(".bars .count")).startsWith("5,000.00 ");
        picture("query");
    }

    @Test
    void aCompletedQueryStaysLiveAndIsSavedAsAPanel() throws Exception {
        open("view=sql", "large_orders");
        clearEditor();
        browser.type("SELECT country, orders FROM rev");
        RunningFolder.until(
                "the table is offered", () -> texts(".CodeMirror-hint").equals("revenue"));
        press("Enter");
        browser.type(" WHERE country IN ('Japan', 'Norway', 'Ghana') ORDER BY 1");
        press("Control+Enter");
        shows("2 rows · as of");
        order(0, "Ghana", 3, "10:20");
        shows("3 rows · as of");
        choose("button", "Save to a dashboard");
        shows("Title of the panel");
        browser.type("Orders: three countries");
        press("Tab");
        browser.type("saved");
        press("Enter");
        RunningFolder.until(
                "it is a panel", () -> texts(".panel .bars span[title]").equals("Ghana Japan Norway"));
        assertThat(folder.resolve("dashboards/saved.yaml")).hasContent("""
                panels:
                  - title: 'Orders: three countries'
                    type: bar
                    x: country
                    y: orders
                    sql: SELECT country, orders FROM revenue WHERE country IN ('Japan', 'Norway', 'Ghana') ORDER BY 1
                """);
    }

    @Test
    void aDashboardIsLiveAndFillsAWall() throws Exception {
        open("view=dashboards&dashboard=sales", "100 so far");
        order(0, "Peru", 1, "10:20");
        shows("101 so far");
        RunningFolder.until(
                "the charts and the table are drawn",
                () -> texts(".bars span[title]").equals(MARKUP + " Norway Japan")
                        && texts(".u-label").equals("day " + MARKUP + " Norway")
                        && texts(".u-value").equals("2024-05-02 5,000.00 1,200.00")
                        && texts(".panel td").contains(MARKUP));
        choose("a", "Wall mode");
        shows("Leave wall mode");
        shows("101 so far");
        assertThat(browser.evaluate("document.documentElement.scrollHeight").asInt())
                .isEqualTo(720);
        assertThat(browser.holds("document.getElementById('views').offsetParent"))
                .isFalse();
        picture("wall");
    }

    @Test
    void variablesFilterAllPanelsAndStayInTheAddress() throws Exception {
        open("view=dashboards&dashboard=filtered", "€6,200");
        shows("1.4 h each");
        assertThat(texts(".panel th[scope=col]")).isEqualTo("Sold in Share size wait");
        assertThat(texts(".panel .grid td"))
                .isEqualTo("Norway 19.4% 1.2 KB 20 min each " + MARKUP + " 80.6% 4.9 KB 1.4 h each");
        assertThat(texts("[data-color=green], [data-color=blue]")).isEqualTo("€6,200 80.6%");
        RunningFolder.until(
                "the choices and the chart are there",
                () -> texts("[name=var-country] option").equals("All " + MARKUP + " Norway")
                        && texts(".u-label, .u-value").equals("Time 2024-05-03 12:00:00 Mean load 50%"));
        picture("filters");

        select("var-country", "Norway");
        RunningFolder.until(
                "both panels are filtered",
                () -> texts("[data-color=red], .panel .grid td:first-child").equals("€1,200 Norway"));
        assertThat(browser.evaluate("location.hash + ' ' + document.activeElement.name")
                        .asText())
                .isEqualTo("#view=dashboards&dashboard=filtered&var-country=Norway var-country");
        choose("a", "SQL");
        shows("1 row · as of");
        assertThat(texts(".query dd, .result td")).isEqualTo("Norway 1000 1200.00");

        open("view=dashboards&dashboard=filtered&var-country=x%27+OR+%27a%27%3D%27a", "No rows.");
        open("view=dashboards&dashboard=filtered&var-least=0+OR+true", "parameter $least: invalid input syntax");
    }

    @Test
    void theTimeRangeIsChosenTypedOrDragged() throws Exception {
        open("view=dashboards&dashboard=filtered", "25 hours");
        shows("until 2024-05-03 12:00:00");
        select("range", "all");
        shows("73 hours");
        RunningFolder.until(
                "the chart is drawn", () -> browser.holds("document.querySelector('.u-over')?.offsetWidth"));
        browser.evaluate("""
                const over = document.querySelector('.u-over'), box = over.getBoundingClientRect();
                for (const [type, hour] of [['mouseenter', 11.5], ['mousedown', 11.5], ['mousemove', 23.5], ['mouseup', 23.5]]) {
                  const at = {bubbles: true, movementX: 1, clientX: box.left + box.width * hour / 72, clientY: box.top + 9};
                  over.dispatchEvent(new MouseEvent(type, at));
                }""");
        shows("12 hours\n");
        assertThat(browser.evaluate("location.hash").asText()).contains("&from=2024-05-01T11", "&to=2024-05-01T23");
        browser.evaluate("document.querySelector('[name=to]').value = '2024-05-01T14:00'");
        choose("button", "Apply");
        RunningFolder.until("it is applied", () -> texts(".figure").endsWith(" 3 hours"));
        picture("custom-range");
        open("view=dashboards&dashboard=filtered&from=yesterday", "from=yesterday, which is not a valid time");
    }

    @Test
    void chartsNameTheirTimeZoneAndCanUseTheBrowsers() throws Exception {
        browser.timeZone("Asia/Kolkata");
        try {
            open(
                    "view=sql&sql=SELECT+t::timestamptz+AS+t,n+FROM+(VALUES+(%272024-05-01+08:00:00%27,1),(%272024-05-01+20:00:00%27,2))+v(t,n)",
                    "2024-05-01 20:00:00");
            RunningFolder.until(
                    "the chart is in UTC",
                    () -> texts(".u-value, .zone :checked").equals("2024-05-01 20:00:00 2 UTC"));
            select("zone", "local");
            shows("2024-05-02 01:30:00");
            assertThat(texts(".zone :checked")).startsWith("Asia/");
            picture("zone");
            open("view=dashboards&dashboard=filtered", "Times as stored");
            RunningFolder.until(
                    "times without a zone stay", () -> texts(".u-value").startsWith("2024-05-03 12:00:00"));
            select("zone", "local");
            shows("2024-05-03 17:30:00");
        } finally {
            browser.evaluate("localStorage.clear()");
            browser.timeZone("");
        }
    }

    @Test
    void theDownloadHasMoreRowsThanThePageShows() throws Exception {
        open(
                "view=sql&live=false&sql=SELECT+%27%3D%27||i+FROM+generate_series(1,1500)+AS+t(i)",
                "The first 1,000 rows");
        browser.evaluate(
                "URL.createObjectURL = blob => (window.saved = blob, ''); HTMLAnchorElement.prototype.click = () => delete HTMLAnchorElement.prototype.click");
        choose("button", "Download CSV");
        RunningFolder.until("it is saved", () -> browser.holds("window.saved"));
        assertThat(browser.evaluate("window.saved.text()").asText().lines())
                .hasSize(1501)
                .endsWith("\"'=1500\"");
    }

    @Test
    void mistakesInADashboardAreShownWithTheirPlaces() throws Exception {
        Path file = folder.resolve("dashboards/draft.yaml");
        String draft = """
                home: true
                panels:
                  - title: Fine
                    type: number
                    sql: SELECT 6 * 7000
                  - title: Misspelt
                    sql: |
                      SELECT country
                      FROM revenu
                  - {title: Too many, type: number, sql: TABLE large_orders}
                  - {title: No such column, type: bar, y: total, sql: TABLE revenue}
                """;
        try {
            AtomicFile.write(file, draft);
            browser.open(up.place().url() + "/?home");
            shows("42,000");
            shows("dashboards/draft.yaml:9:12: ");
            shows("dashboards/draft.yaml:10:42: A number needs one value");
            shows("y is 'total', but the query returns no such column");
            shows("3 panels with a problem");
            AtomicFile.write(file, draft.replace("type: bar", "typ: bar"));
            shows("dashboards/draft.yaml:11:29: A panel has no key 'typ'");
            shows("42,000");
            picture("mistakes");
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void theProjectGraphShowsSqlAndWaitingChanges() throws Exception {
        open("view=project", "large_orders");
        String width = "document.querySelector('#project-graph svg').getBoundingClientRect().width";
        double fitted = browser.evaluate(width).asDouble();
        choose("button", "+");
        assertThat(browser.evaluate(width).asDouble()).isGreaterThan(1.3 * fitted);
        choose("button", "Fit");
        assertThat(browser.evaluate(width).asDouble()).isEqualTo(fitted);
        choose(".node", "revenue: table");
        shows("SUM(amount) AS revenue FROM orders GROUP BY country");
        assertThat(texts("#details .fields div")).contains("Readsorders");
        assertThat(texts("#details .origin")).isEqualTo("shop.sql:4");

        Path file = folder.resolve("shop.sql");
        try {
            AtomicFile.write(file, SHOP.replace("COUNT(*)", "COUNT(buyer)"));
            shows("shop still runs its previous version");
            shows("Plan: shop cannot run");
            picture("waiting");
        } finally {
            AtomicFile.write(file, SHOP);
            RunningFolder.until(
                    "the edit is taken back", () -> browser.holds("document.getElementById('changes').hidden"));
        }
    }

    @Test
    void internalTopicsAreHiddenUntilAskedFor() throws Exception {
        open("view=topics&topic=orders", "Internal topics");
        assertThat(texts(".chooser a")).contains("orders").doesNotContain("millrace.");
        browser.evaluate("document.querySelector('[name=internal]').click()");
        shows("millrace.served.revenue");
    }

    @Test
    void aRowLeadsToItsHistory() throws Exception {
        open("pipeline=shop&table=revenue", "France");
        choose(".row-link", "France");
        shows("oldest found");
        order(0, "France", 12.5, "10:20");
        shows("updated");
        assertThat(texts("mark")).isEqualTo("2 42.50");
        browser.evaluate("history.back()");
        shows("Served tables");
    }

    @Test
    void thePartitionThatHoldsAWindowIsNamed() throws Exception {
        open("view=watermarks&pipeline=shop", "orders-1 of orders is 40 min behind");
        assertThat(texts(".holds strong")).isEqualTo("orders-1");
        assertThat(texts(".verdict dd")).startsWith("2024-05-01 09:40:00 2024-05-01 10:00:00");
        assertThat(up.get("/api/tables/hourly").get("rows")).isEmpty();
        picture("held");
        order(1, "Chile", 1, "10:30");
        shows("orders-0 of orders holds the watermark");
        RunningFolder.until(
                "the window fires",
                () -> up.get("/api/tables/hourly").at("/rows/0/revenue").asInt() == 1230);
    }

    @Test
    void keysLeadToAllTenPipelines() throws Exception {
        open("table=gone", "weather");
        press("g", "p");
        shows("10 of 10 healthy");
        shows("table revenue");
        RunningFolder.until(
                "the engine's threads count for their pipeline",
                () -> up.get("/api/pipelines/shop").at("/cpu/seconds").asDouble() > 0);
        browser.evaluate("document.querySelector('[data-focus=\"sort memory\"]').click()");
        RunningFolder.until(
                "it is sorted", () -> texts("#pipeline-list td strong").startsWith("shop billing"));
        choose(".row-link", "shop");
        shows("Served tables");
        shows("100 % of the error budget left");
        press("?");
        shows("Leave a field");
        press("Escape", "g", "w");
        shows("Next window ends");
    }

    @ParameterizedTest
    @CsvSource({
        "pipeline=shop&table=revenue, France",
        "view=dashboards&dashboard=sales, 2024-05-02",
        "view=dashboards&dashboard=filtered&from=2024-05-02, 49 hours",
        "view=project&node=revenue, GROUP BY country",
        "view=pipelines, weather",
        "view=watermarks&pipeline=shop, orders-1",
        "view=alerts, Large order",
        "view=topics&topic=orders, Norway",
        "view=schemas&subject=visits-value&version=2, Visit",
        "view=letters, twelve",
        "view=sql&sql=SELECT+*+FROM+revenue&x=orders, Japan",
        "view=history&table=revenue&key=France, oldest found"
    })
    void eachAddressOpensByItselfAndFitsAPhone(String address, String text) throws Exception {
        browser.viewport(375, 812, true);
        String name = address.contains("filtered") ? "filtered" : address.split("[=&]")[1];
        browser.open(up.place().url() + "/?" + name + "#" + address); // another query loads the page anew
        RunningFolder.until(
                "it is loaded",
                () -> browser.holds(
                        "location.search === '?" + name + "' && document.querySelector('.connection.live')"));
        shows(text);
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                .isEqualTo(375);
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('.card')].filter(card => card.scrollWidth > card.clientWidth).map(card => card.innerText)"))
                .as("cut off")
                .isEmpty();
        picture("phone-" + name);
        browser.viewport(1280, 720, false);
        picture(name);
        assertThat(browser.evaluate("[...document.querySelectorAll('.grid-scroll')]"
                        + ".filter(table => table.scrollWidth > table.clientWidth).map(table => table.innerText)"))
                .as("tables that are cut off")
                .isEmpty();
    }

    private static String event(String country, Object amount, String time) {
        return ExactJson.MAPPER
                .createObjectNode()
                .put("country", country)
                .putPOJO("amount", amount)
                .put("sold_at", "2024-05-01 " + time + ":00")
                .toString();
    }

    private static void order(int partition, String country, Object amount, String time) throws Exception {
        producer.send(new ProducerRecord<>(
                        "orders", partition, null, event(country, amount, time).getBytes(UTF_8)))
                .get();
    }

    private static void open(String address, String text) throws Exception {
        browser.viewport(1280, 720, false);
        // In one step: the view before may have the same text, and would take the keys that follow.
        browser.evaluate(
                "history.pushState(null, '', '/#" + address + "'); dispatchEvent(new HashChangeEvent('hashchange'))");
        shows(text);
    }

    /** The editor keeps its text from one visit to the next. */
    private static void clearEditor() throws Exception {
        browser.evaluate("document.querySelector('.CodeMirror').CodeMirror.setValue('')");
        press("/");
    }

    private static void shows(String text) throws Exception {
        Callable<String> page =
                () -> browser.evaluate("document.body?.innerText").asText();
        try {
            RunningFolder.until(text, () -> page.call().contains(text));
        } catch (AssertionError e) {
            throw new AssertionError(
                    "'" + text + "' is not in: " + page.call().replace('\n', '|') + browser.complaints(), e);
        }
    }

    private static String texts(String selector) throws Exception {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(node => node.textContent).join(' ')")
                .asText();
    }

    /** Goes there with the Tab key, and presses Enter. */
    private static void choose(String selector, String text) throws Exception {
        for (int tabs = 0;
                !browser.holds("document.activeElement.matches('" + selector
                        + "') && document.activeElement.textContent.includes('" + text + "')");
                tabs++) {
            assertThat(tabs).as("keys to reach " + text).isLessThan(100);
            press("Tab");
        }
        press("Enter");
    }

    private static void select(String name, String value) throws Exception {
        browser.evaluate("{ const list = document.querySelector('[name=" + name + "]'); list.focus(); list.value = '"
                + value + "'; list.dispatchEvent(new Event('change')); }");
    }

    private static void press(String... keys) throws Exception {
        for (String key : keys) {
            browser.press(key);
        }
    }

    private static void picture(String name) throws Exception {
        String shots = System.getProperty("millrace.shots");
        if (shots != null) {
            browser.screenshot(Files.createDirectories(Path.of(shots)).resolve(name + ".png"), false);
        }
    }
}
