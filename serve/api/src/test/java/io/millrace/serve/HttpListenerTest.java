package io.millrace.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.javalin.config.RoutesConfig;
import io.millrace.access.Rights;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.HttpListener;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.server.Connector;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpListenerTest {
    private static HttpListener serving(Consumer<RoutesConfig> routes) {
        HttpListener listener = HttpListener.bind(HttpAddress.onThisMachine(0), "The test");
        listener.serve("test-http", 8, Rights::ofPage, routes);
        return listener;
    }

    private static Socket get(HttpListener listener, String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
        a%2Fb a/b
        %2E%2E ..
        100%25 100%
        a%5Cb a\\b
        a|b a|b
        a;b a;b
        %C5%81%C3%B3d%C5%BA Łódź
        """)
    void aKeyInAPathHasAnyCharacter(String sent, String key) throws IOException {
        try (HttpListener listener =
                        serving(routes -> routes.get("/rows/{key}", call -> call.result(call.pathParam("key"))));
                Socket client = get(listener, "/rows/" + sent)) {
            assertThat(response(client)).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n" + key);
        }
    }

    @Test
    void aStopWaitsForARequest() throws Exception {
        CountDownLatch began = new CountDownLatch(1);
        try (HttpListener listener = serving(routes -> routes.get("/", call -> {
                    Connector connector = ServletContextRequest.getServletContextRequest(call.req())
                            .getConnectionMetaData()
                            .getConnector();
                    began.countDown();
                    Await.until("the server to begin its stop", connector::isShutdown);
                    call.result("done");
                }));
                Socket client = get(listener, "/")) {
            began.await();

            listener.close(Duration.ofSeconds(30));

            assertThat(response(client)).startsWith("HTTP/1.1 200").endsWith("done");
        }
    }

    @RepeatedTest(3)
    void aStopLeavesNoClientConnected() throws Exception {
        List<Socket> clients = new ArrayList<>();
        try (HttpListener listener = serving(routes -> {})) {
            Thread stopping = new Thread(listener::close);
            try {
                while (clients.size() < 500) {
                    clients.add(new Socket(InetAddress.getLoopbackAddress(), listener.port()));
                    if (clients.size() == 50) {
                        stopping.start();
                    }
                }
            } catch (SocketException e) {
                // The port is closed.
            }
            stopping.join();
        }
        for (Socket client : clients) {
            try (client) {
                client.setSoTimeout(10_000);
                client.getOutputStream().write('G');
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            } catch (SocketException e) {
                // A reset ends it too.
            }
        }
    }

    /** The owner has more to close afterwards. */
    @Test
    void aRequestThatOutlastsAStopDoesNotFailIt() throws Exception {
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        try (HttpListener listener = serving(routes -> routes.get("/", call -> {
                    began.countDown();
                    stopped.await();
                }));
                Socket client = get(listener, "/")) {
            began.await();

            listener.close(Duration.ofMillis(50));

            assertThat(response(client)).doesNotStartWith("HTTP/1.1 200");
        } finally {
            stopped.countDown();
        }
    }
}
