package io.millrace.app.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.JarInputStream;
import picocli.CommandLine.IVersionProvider;

/** {@code millrace --version}. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
        return new String[] {
            "Millrace " + own(),
            "Flink " + property("/.flink-runtime.version.properties", "project.version") + ", Kafka "
                    + property("/kafka/kafka-version.properties", "version") + ", Java "
                    + Runtime.version().feature()
        };
    }

    /** Returns the exit code. */
    static int print() {
        try {
            System.out.println(String.join(System.lineSeparator(), new Version().getVersion()));
            return 0;
        } catch (IOException e) {
            ErrorReport.print(e, false, System.err);
            return ErrorReport.exitCode(e);
        }
    }

    /** Such as {@code 0.1.0 (89ed8bc3)}, with the commit that the jar was built from. */
    static String own() throws IOException {
        URL source = Version.class.getProtectionDomain().getCodeSource().getLocation();
        if (!source.getPath().endsWith(".jar")) {
            return "from classes";
        }
        try (JarInputStream jar = new JarInputStream(source.openStream())) {
            Attributes attributes = jar.getManifest().getMainAttributes();
            String commit = attributes.getValue("Commit");
            return attributes.getValue(Attributes.Name.IMPLEMENTATION_VERSION)
                    + (commit == null || commit.isEmpty() ? "" : " (" + commit + ")");
        }
    }

    /** The classes with which the libraries read these files would initialize logging. */
    private static String property(String resource, String key) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Version.class.getResourceAsStream(resource)) {
            if (in != null) {
                properties.load(in);
            }
        }
        return properties.getProperty(key, "unknown");
    }
}
