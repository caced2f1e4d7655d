package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which log lines reach the console, by the program's own configuration, which tests otherwise replace. */
class ConsoleLogTest {
    @Test
    void anAlertThatDoesNotReachItsReceiverIsReported() throws Exception {
        LoggerContext context = configured();
        Class<?> notifier = Class.forName("io.millrace.serve.alert.Notifier");

        assertThat(context.getLogger(notifier).isWarnEnabled()).isTrue();
        assertThat(context.getLogger(notifier.getPackageName()).getAppender("notices"))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "access.FileValue",
                "registry.http.RegistryApi",
                "serve.http.CsvDownloads",
                "serve.http.HttpServer",
                "sql.wire.Conversation"
            })
    void theLogHasTheReasonsThatUsersAreSentToItFor(String logger) throws Exception {
        assertThat(configured()
                        .getLogger(Class.forName("io.millrace." + logger))
                        .isWarnEnabled())
                .isTrue();
    }

    private static LoggerContext configured() throws JoranException {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(ConsoleLogTest.class.getResource("/logback.xml"));
        return context;
    }
}
