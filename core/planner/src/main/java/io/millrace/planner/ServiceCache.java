package io.millrace.planner;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A class loader that reads the provider lists of each service once. Flink runs {@link java.util.ServiceLoader} for every use of a table
 * and of its formats, and each run would search all jars and open every one that has a list.
 */
final class ServiceCache extends ClassLoader {
    private static final String SERVICES = "META-INF/services/";
    /** The search for any connector creates all factories, and these would unpack Flink's planner. They are left out. */
    private static final Pattern PLANNER_FACTORY =
            Pattern.compile("(?m)^org\\.apache\\.flink\\.table\\.planner\\.loader\\..*");

    /** Lines {@code PROVIDER=SUBSTITUTE}, by which a module replaces a factory of Flink in the planner. */
    private static final String SUBSTITUTES = "META-INF/millrace/planner-factories";

    static {
        registerAsParallelCapable();
    }

    private final Map<String, URL> lists = new ConcurrentHashMap<>();

    /** @param parent its jars must not change afterwards */
    ServiceCache(ClassLoader parent) {
        super(parent);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        if (!name.startsWith(SERVICES)) {
            return super.getResources(name);
        }
        URL list = lists.get(name);
        if (list == null) {
            list = inMemory(name, substituted(concatenate(Collections.list(super.getResources(name)))));
            lists.put(name, list);
        }
        return Collections.enumeration(List.of(list));
    }

    private byte[] substituted(byte[] providers) throws IOException {
        Properties substitutes = new Properties();
        substitutes.load(new ByteArrayInputStream(concatenate(Collections.list(super.getResources(SUBSTITUTES)))));
        return new String(providers, StandardCharsets.UTF_8)
                .lines()
                .map(line -> substitutes.getProperty(line.strip(), line))
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] concatenate(List<URL> files) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (URL file : files) {
            URLConnection connection = file.openConnection();
            connection.setUseCaches(false);
            try (InputStream content = connection.getInputStream()) {
                all.writeBytes(PLANNER_FACTORY
                        .matcher(new String(content.readAllBytes(), StandardCharsets.UTF_8))
                        .replaceAll("")
                        .getBytes(StandardCharsets.UTF_8));
            }
            all.write('\n');
        }
        return all.toByteArray();
    }

    @SuppressWarnings("deprecation") // URL.of needs JDK 20
    private static URL inMemory(String name, byte[] content) throws IOException {
        return new URL("services", "", -1, name, new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL url) {
                return new URLConnection(url) {
                    @Override
                    public void connect() {}

                    @Override
                    public InputStream getInputStream() {
                        return new ByteArrayInputStream(content);
                    }
                };
            }
        });
    }
}
