package io.millrace.connect.worker;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.errors.NotFoundException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** How much is logged: the paths below {@code /admin/loggers}. Kafka Connect's own can do so with another library for logs only. */
final class LoggerRoutes {
    private static final String ROOT = "root";

    private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Map<String, Long> changes = new TreeMap<>();

    record LoggerLevel(
            String level,
            @JsonProperty("last_modified") @Nullable Long lastModified) {}

    void addTo(RoutesConfig routes) {
        routes.get("/admin/loggers", http -> ConnectApi.answer(http, 200, all()));
        routes.get("/admin/loggers/{logger}", http -> {
            Logger logger = loggers.exists(name(http));
            if (logger == null) {
                throw new NotFoundException("Logger " + http.pathParam("logger") + " not found.");
            }
            ConnectApi.answer(http, 200, level(logger));
        });
        routes.put("/admin/loggers/{logger}", http -> {
            Map<String, String> body = new ConnectCall(http).body(ConnectCall.CONFIG);
            List<String> changed = set(name(http), body.get("level"));
            if ("cluster".equals(http.queryParam("scope"))) {
                http.status(204);
            } else {
                ConnectApi.answer(http, 200, changed);
            }
        });
    }

    private static String name(Context http) {
        String name = http.pathParam("logger");
        return name.equalsIgnoreCase(ROOT) ? Logger.ROOT_LOGGER_NAME : name;
    }

    private static String shown(Logger logger) {
        return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
    }

    private synchronized LoggerLevel level(Logger logger) {
        return new LoggerLevel(logger.getEffectiveLevel().toString(), changes.get(logger.getName()));
    }

    /** Those with a level of their own. */
    private Map<String, LoggerLevel> all() {
        Map<String, LoggerLevel> levels = new TreeMap<>();
        for (Logger logger : loggers.getLoggerList()) {
            if (logger.getLevel() != null) {
                levels.put(shown(logger), level(logger));
            }
        }
        return levels;
    }

    /** Those that have changed: the logger, and what is below it. */
    private synchronized List<String> set(String name, @Nullable String word) {
        Level level = word == null ? null : Level.toLevel(word.equalsIgnoreCase("FATAL") ? "ERROR" : word, null);
        if (level == null) {
            throw new NotFoundException(
                    "Invalid log level '" + word + "': it is one of ERROR, WARN, INFO, DEBUG, TRACE, OFF");
        }
        List<String> changed = new ArrayList<>();
        loggers.getLogger(name);
        for (Logger logger : loggers.getLoggerList()) {
            boolean isBelow =
                    name.equals(Logger.ROOT_LOGGER_NAME) || logger.getName().startsWith(name + ".");
            if (logger.getName().equals(name)) {
                logger.setLevel(level);
            } else if (isBelow) {
                logger.setLevel(null); // as the one above it
            } else {
                continue;
            }
            changes.put(logger.getName(), System.currentTimeMillis());
            changed.add(shown(logger));
        }
        changed.sort(null);
        return changed;
    }
}
