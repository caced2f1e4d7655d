package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.testkit.Chromium;
import io.millrace.testkit.ManualExample;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delivery example's page in a real browser, from another origin. */
@Tag("programs")
class CustomerPageTest {
    private static final int OWN = 1_669_591;
    private static final int OTHER = 1_669_592;

    @TempDir
    private Path folder;

    private static void move(RunningFolder up, int trip, String route, String time) throws Exception {
        up.post(
                "/api/topics/positions",
                Map.of(
                        "vehicle",
                        1,
                        "trip",
                        trip,
                        "route",
                        route,
                        "latitude",
                        30.418325,
                        "longitude",
                        -97.66907,
                        "seen_at",
                        "2016-11-26 " + time));
    }

    private static void awaitText(Chromium browser, String text) throws Exception {
        RunningFolder.until(
                "the page shows " + text, () -> browser.holds("!!document.body?.innerText.includes('" + text + "')"));
        assertThat(browser.holds("document.body.innerText.includes('elsewhere')"))
                .isFalse();
    }

    @Test
    void thePageFollowsItsRowThroughARestartUntilItsTokenExpires() throws Exception {
        var unused = Chromium.program();
        FlinkDialect.exempt(folder);
        for (String file : List.of("deliveries.sql", "customers.sql", "customer.html", "timetable.csv.gz")) {
            Files.copy(Path.of("../../examples/deliveries", file), folder.resolve(file));
        }
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            Files.copy(folder.resolve("customer.html"), exchange.getResponseBody());
            exchange.close();
        });
        site.start();
        try (Chromium browser = new Chromium()) {
            follow(browser, "http://127.0.0.1:" + site.getAddress().getPort());
        } finally {
            site.stop(0);
        }
    }

    private void follow(Chromium browser, String origin) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), Signatures.SECRET);
        String options = ManualExample.read("docs/guides/browsers.md")
                .replaceAll("(?s).*millrace up \\S+ ", "")
                .replace("'${env:JWT_SECRET}'", "${file:" + secret + "}")
                .replace("http://localhost:5173", origin)
                .text()
                .strip();
        String server;
        try (RunningFolder up = new RunningFolder(folder, started -> started > 0, options.split(" "))) {
            server = up.place().url();
            browser.open(origin + "/#server=" + server + "&token="
                    + Signatures.token("'trips':[" + OWN + "]", Signatures.NEVER));
            awaitText(browser, "Live");
            move(up, OTHER, "elsewhere", "10:30:00");
            move(up, OWN, "<b>1</b>", "11:50:00");
            awaitText(browser, "Route <b>1</b> arrives at 13:49");
        }
        awaitText(browser, "Reconnecting");
        try (RunningFolder up = new RunningFolder(
                folder,
                started -> started > 0,
                (options + " --port " + URI.create(server).getPort()).split(" "))) {
            move(up, OWN, "1", "11:55:00");
            awaitText(browser, "Route 1 arrives at 13:54");
            String request = "fetch('" + server
                    + "/api/tables/arrivals', {headers: {Authorization: 'Bearer %s'}}).then(response => response.status)";
            assertThat(browser.evaluate(request.formatted(Signatures.token("'trips':[]", Signatures.NEVER)))
                            .asInt())
                    .isEqualTo(200);
            assertThat(browser.evaluate(request.formatted("")).asInt()).isEqualTo(401);
            browser.open(origin + "/again#server=" + server + "&token="
                    + Signatures.token("'trips':[]", Instant.now().getEpochSecond() + 3));
            awaitText(browser, "Sign in again");
        }
    }
}
