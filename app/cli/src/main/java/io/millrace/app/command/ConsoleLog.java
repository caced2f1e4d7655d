package io.millrace.app.command;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.millrace.data.Secrets;
import java.net.URL;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What is logged to standard error, unless Logback has a configuration file. Libraries are silent without {@code -Dmillrace.log=LEVEL}. This is code
 * because reading the same from XML loads about 500 classes in every command.
 */
public final class ConsoleLog extends ContextAwareBase implements Configurator {
    /** These write for the user: what is waited for, what was lost, what is restarted. All other packages of Millrace show their warnings. */
    private static final Map<String, Level> NOTICES = Map.of(
            "io.millrace.connect", Level.INFO,
            "io.millrace.engine", Level.INFO,
            "io.millrace.backbone", Level.INFO,
            "io.millrace.serve.alert", Level.INFO,
            "io.millrace.python", Level.INFO,
            "io.millrace.sql", Level.INFO);

    /** An exception that ends a thread or a request is always shown, with its stack trace. */
    private static final Map<String, Level> DEFECTS = Map.of(
            "io.millrace.base.Threads", Level.WARN,
            "io.millrace.serve.http", Level.WARN,
            "io.millrace.registry", Level.WARN,
            "io.millrace.access", Level.WARN);

    private static final ThreadLocal<@Nullable Consumer<String>> REDIRECTED = new ThreadLocal<>();

    /** Runs an action, and gives what this thread logs meanwhile to {@code target} instead of standard error. */
    static <T> T redirect(Consumer<String> target, Supplier<T> action) {
        REDIRECTED.set(target);
        try {
            return action.get();
        } finally {
            REDIRECTED.remove();
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || getClass().getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null
                || isForeign(getClass().getResource("/" + ClassicConstants.AUTOCONFIG_FILE))) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        install(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Maven does not delete resources, so a checkout that was built before can have an outdated file beside this class. */
    private static boolean isForeign(@Nullable URL file) {
        return file != null
                && !String.valueOf(ConsoleLog.class.getResource("ConsoleLog.class"))
                        .startsWith(file.toString().replace(ClassicConstants.AUTOCONFIG_FILE, "io/millrace/"));
    }

    public static void install(LoggerContext loggers) {
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(System.getProperty("millrace.log", "OFF")));
        Appender<ILoggingEvent> details =
                appender(loggers, "stderr", "%d{HH:mm:ss.SSS} %-5level %logger{30} - %msg%n%ex");
        root.addAppender(details);
        DEFECTS.forEach((name, level) -> route(loggers.getLogger(name), level, details));

        Appender<ILoggingEvent> notices = appender(loggers, "notices", "%msg%n%nopex");
        NOTICES.forEach((name, level) -> route(loggers.getLogger(name), level, notices));
        if (!root.isWarnEnabled()) {
            route(loggers.getLogger("io.millrace"), Level.WARN, notices);
        }
    }

    private static void route(Logger logger, Level level, Appender<ILoggingEvent> appender) {
        logger.setLevel(level);
        logger.setAdditive(false);
        logger.addAppender(appender);
    }

    private static Appender<ILoggingEvent> appender(LoggerContext loggers, String name, String pattern) {
        HidingLayout layout = new HidingLayout(pattern);
        layout.setContext(loggers);
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setLayout(layout);
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                Consumer<String> target = REDIRECTED.get();
                if (target == null) {
                    super.append(event);
                } else {
                    target.accept(layout.doLayout(event));
                }
            }
        };
        appender.setContext(loggers);
        appender.setName(name);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    /** Takes passwords out of each line. Most commands log nothing, so the pattern is compiled for the first one. */
    private static final class HidingLayout extends LayoutBase<ILoggingEvent> {
        private final String pattern;
        private @Nullable PatternLayout compiled;

        HidingLayout(String pattern) {
            this.pattern = pattern;
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            return Secrets.hide(compiled().doLayout(event));
        }

        private synchronized PatternLayout compiled() {
            if (compiled == null) {
                compiled = new PatternLayout();
                compiled.setContext(getContext());
                compiled.setPattern(pattern);
                compiled.start();
            }
            return compiled;
        }
    }
}
