package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.millrace.app.command.ConsoleLog;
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

    @Test
    void everyPackageShowsItsWarnings() {
        Logger logger = configured().getLogger("io.millrace.unlisted.Example");

        assertThat(logger.isWarnEnabled()).isTrue();
        assertThat(logger.isInfoEnabled()).isFalse();
    }

    @Test
    void passwordsAreHidden() {
        Logger logger = configured().getLogger("io.millrace.connect");
        ILoggingEvent event =
                new LoggingEvent("", logger, Level.INFO, "Waiting for postgresql://ann:hunter22@db/shop", null, null);
        assertThat(((ConsoleAppender<ILoggingEvent>) logger.getAppender("notices"))
                        .getEncoder()
                        .encode(event))
                .asString()
                .startsWith("Waiting for postgresql://")
                .doesNotContain("hunter22");
    }

    private static LoggerContext configured() {
        LoggerContext context = new LoggerContext();
        ConsoleLog.install(context);
        return context;
    }
}
