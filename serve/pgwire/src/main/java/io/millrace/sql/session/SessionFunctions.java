package io.millrace.sql.session;

import io.millrace.access.Role;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.Sequences;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.TextValues;
import io.millrace.sql.type.TimeUuids;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions of sequences, advisory locks and other sessions, and what else an expression knows of its session. */
final class SessionFunctions implements RowExpression.Environment, SessionCaller {
    private static final long SLEEP_STEP_NANOS = 20_000_000;

    private final Session session;
    private final Map<String, Long> currentValues = new HashMap<>();
    private String lastSequence = "";
    private Supplier<List<Activity>> activities = List::of;
    private BooleanSupplier isOperator = () -> false;

    SessionFunctions(Session session) {
        this.session = session;
    }

    void see(Supplier<List<Activity>> all, BooleanSupplier mayOperate) {
        activities = all;
        isOperator = mayOperate;
    }

    void forgetSequences() {
        currentValues.clear();
    }

    @Override
    public ZoneId zone() {
        return session.settings().zone();
    }

    @Override
    public Instant transactionStart() {
        return session.transaction().startTime();
    }

    @Override
    public Instant statementStart() {
        return session.transaction().statementTime();
    }

    @Override
    public String user() {
        return session.settings().user();
    }

    @Override
    public long nextValue(String sequence) {
        long value = sequences().next(sequence);
        currentValues.put(sequence, value);
        lastSequence = sequence;
        return value;
    }

    private Sequences sequences() {
        return session.writes("a function of sequences").sequences();
    }

    @Override
    public @Nullable String call(String function, List<@Nullable String> given) {
        List<String> arguments = given.stream().filter(Objects::nonNull).toList();
        if (function.equals("set_config")) {
            return configure(String.valueOf(given.get(0)), given.get(1), "true".equals(given.get(2)));
        } else if (arguments.size() < given.size()) {
            return null;
        }
        Object result = switch (function) {
            case "pg_stat_statements" ->
                JsonValues.write(session.database()
                        .statistics()
                        .rows(user -> isOperator.getAsBoolean() || user.equals(session.statisticsUser())));
            case "pg_stat_statements_reset" -> resetStatistics();
            case "nextval" -> nextValue(changed(function, arguments.get(0)));
            case "setval" ->
                set(
                        changed(function, arguments.get(0)),
                        Long.parseLong(arguments.get(1)),
                        arguments.size() < 3 || TextValues.bool(arguments.get(2)));
            case "currval" -> current(resolve(path(arguments.get(0))));
            case "lastval" -> current(lastSequence);
            case "pg_get_serial_sequence" ->
                !session.allowsEdits()
                        ? null
                        : session.names()
                                .resolve(path(arguments.get(0)))
                                .flatMap(table -> sequences().ownedBy(table, arguments.get(1)))
                                .map(SessionFunctions::qualified)
                                .orElse(null);
            case "statement_timestamp" -> statementStart();
            case "pg_sleep" -> sleep(Double.parseDouble(arguments.get(0)));
            case "clock_timestamp" -> Instant.now();
            case "uuidv7" -> TimeUuids.version7(Instant.now());
            case "uuid_generate_v1", "uuid_generate_v1mc" -> TimeUuids.version1(Instant.now());
            case "pg_stat_activity" ->
                JsonValues.write(
                        others().map(other -> other.row(isOwnOrOperator(other))).toList());
            case "pg_terminate_backend" -> signal(function, arguments.get(0), true);
            case "pg_cancel_backend" -> signal(function, arguments.get(0), false);
            case "pg_advisory_unlock_all" -> {
                session.unlockAdvisory();
                yield "";
            }
            default -> advisory(function, String.join(", ", arguments));
        };
        return result == null ? null : result.toString();
    }

    /** @param value null for the default */
    private String configure(String name, @Nullable String value, boolean isLocal) {
        Transaction transaction = session.transaction();
        if (isLocal && !transaction.isInBlock()) { // it would last until the end of this statement
            return (value == null ? session.settings() : session.settings().with(name, value)).get(name);
        }
        transaction.set(name, value, isLocal);
        return session.settings().get(name);
    }

    private String sleep(double seconds) {
        long begunNanos = System.nanoTime();
        for (double left = seconds * 1e9; left > 0; left = seconds * 1e9 - (System.nanoTime() - begunNanos)) {
            session.cancellation().checkWaiting();
            LockSupport.parkNanos((long) Math.min(left, SLEEP_STEP_NANOS));
        }
        return "";
    }

    private String resetStatistics() {
        if (!isOperator.getAsBoolean()) {
            throw new SqlFailure(SqlState.NOT_ALLOWED, "pg_stat_statements_reset needs the role operate");
        }
        session.database().statistics().reset();
        return "";
    }

    private static List<String> path(String text) {
        try {
            Tokens tokens = new Tokens(Statements.words(text));
            List<String> path = new ArrayList<>();
            do {
                path.add(tokens.label());
            } while (tokens.accept("."));
            return path;
        } catch (Refusal e) {
            throw SqlFailure.ofSyntax(e);
        }
    }

    private static String qualified(String name) {
        return Stream.of((name.contains(".") ? name : "public." + name).split("\\.", 2))
                .map(part -> part.matches("[a-z_][a-z0-9_]*") ? part : Token.identifier(part))
                .collect(Collectors.joining("."));
    }

    private String resolve(List<String> path) {
        return session.names()
                .path()
                .resolve(path, session.names().schemas(), sequences()::exists)
                .orElse(String.join(".", path));
    }

    private String changed(String function, String written) {
        session.writes(function).editor().require(Role.WRITE, function, written);
        session.requireWritable(function + "()");
        return resolve(path(written));
    }

    private long set(String sequence, long value, boolean isUsed) {
        sequences().set(sequence, value, isUsed);
        session.writes("setval").editor().audit("setval", sequence, null);
        if (isUsed) {
            currentValues.put(sequence, value);
        }
        return value;
    }

    private long current(String sequence) {
        return Optional.ofNullable(currentValues.get(sequence))
                .orElseThrow(() -> new SqlFailure(
                        SqlState.SQL_UNAVAILABLE,
                        "this session has not taken a value from "
                                + (sequence.isEmpty() ? "any sequence" : "sequence \"" + sequence + "\"") + " yet"));
    }

    private Stream<Activity> others() {
        return activities.get().stream().filter(other -> other.user().isPresent());
    }

    private boolean isOwnOrOperator(Activity other) {
        return isOperator.getAsBoolean() || other.user().equals(Optional.of(user()));
    }

    private boolean signal(String function, String processId, boolean terminates) {
        Activity other = others().filter(
                        each -> String.valueOf(each.processId()).equals(processId))
                .findFirst()
                .orElse(null);
        if (other == null) {
            session.warn("There is no session with the pid " + processId + ".");
            return false;
        } else if (!isOwnOrOperator(other)) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED, function + " needs the role operate for the session of another user");
        }
        if (session.allowsEdits()) {
            session.writes(function)
                    .editor()
                    .audit(function, processId, other.user().orElse(null));
        }
        other.signal(terminates);
        return true;
    }

    private Object advisory(String function, String key) {
        Writes writes = session.writes(function);
        writes.editor().require(Role.WRITE, function, key);
        PendingWrites locks = writes.pending();
        return switch (function) {
            case "pg_advisory_unlock" -> locks.unlockAdvisory(key);
            case "pg_try_advisory_lock" -> locks.lockAdvisory(key, true, null);
            case "pg_try_advisory_xact_lock" -> locks.lockAdvisory(key, false, null);
            case "pg_advisory_lock", "pg_advisory_xact_lock" -> {
                var unused = locks.lockAdvisory(key, function.equals("pg_advisory_lock"), writes.waiting());
                yield "";
            }
            default -> throw new SqlFailure(SqlState.UNKNOWN_FUNCTION, "function " + function + " does not exist");
        };
    }
}
