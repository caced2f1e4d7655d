package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The options of a sequence or an identity column, as far as they are written.
 *
 * @param owner the table and column after {@code OWNED BY}; empty for {@code NONE}
 */
public record SequenceOptions(
        @Nullable String name,
        Map<Option, OptionalLong> numbers,
        @Nullable List<String> owner) {
    public static final SequenceOptions NONE = new SequenceOptions(null, Map.of(), null);
    private static final Map<String, Integer> BYTES = Map.of("int2", 2, "int4", 4, "int8", 8);

    /** An option without a value asks for the default. */
    public enum Option {
        BYTES,
        INCREMENT,
        MINVALUE,
        MAXVALUE,
        START,
        CYCLE,
        RESTART
    }

    static SequenceOptions parse(Tokens in) {
        Map<Option, OptionalLong> numbers = new java.util.EnumMap<>(Option.class);
        String name = null;
        List<String> owner = null;
        while (!in.isAtEnd() && !in.isAny(")", ",")) {
            if (in.accept("sequence", "name")) {
                name = TableDefinition.nameOf(in.path());
            } else if (in.accept("owned", "by")) {
                owner = in.accept("none") ? List.of() : in.path();
            } else if (in.accept("as")) {
                numbers.putAll(ofType(TypeName.parse(in)).numbers);
            } else if (in.accept("cache")) {
                var unused = number(in); // all sessions share one cache
            } else if (!in.accept("set")) {
                boolean isDefault = in.accept("no");
                if (!in.isAny("increment", "minvalue", "maxvalue", "start", "cycle", "restart")) {
                    throw in.unexpected("an option of a sequence");
                }
                Option option = Option.valueOf(in.take().text().toUpperCase(Locale.ROOT));
                boolean hasValue =
                        in.accept("by") || in.accept("with") || in.peek().isNumber() || in.is("-");
                numbers.put(
                        option,
                        isDefault || (option == Option.RESTART && !hasValue)
                                ? OptionalLong.empty()
                                : OptionalLong.of(option == Option.CYCLE ? 1 : number(in)));
            }
        }
        return new SequenceOptions(name, numbers, owner);
    }

    static long number(Tokens in) {
        String sign = in.accept("-") ? "-" : "";
        Token digits = in.take();
        try {
            return Long.parseLong(sign + digits.text());
        } catch (NumberFormatException e) {
            throw digits.at().error("A bigint is expected here", null);
        }
    }

    static SequenceOptions of(Option option, long value) {
        return new SequenceOptions(null, Map.of(option, OptionalLong.of(value)), null);
    }

    static SequenceOptions ofType(TypeName type) {
        Integer bytes = BYTES.get(type.name());
        if (bytes == null) {
            throw type.at().error("A sequence or identity column must be smallint, integer or bigint", null);
        }
        return of(Option.BYTES, bytes);
    }

    /** These options, overridden by later ones. */
    public SequenceOptions with(SequenceOptions later) {
        Map<Option, OptionalLong> all = new TreeMap<>(numbers);
        all.putAll(later.numbers);
        return new SequenceOptions(
                later.name == null ? name : later.name, all, later.owner == null ? owner : later.owner);
    }

    private long get(Option option, long otherwise) {
        return numbers.getOrDefault(option, OptionalLong.empty()).orElse(otherwise);
    }

    private long maxOfType() {
        return Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * get(Option.BYTES, Long.BYTES));
    }

    public long increment() {
        return get(Option.INCREMENT, 1);
    }

    public long min() {
        return get(Option.MINVALUE, increment() > 0 ? 1 : -maxOfType() - 1);
    }

    public long max() {
        return get(Option.MAXVALUE, increment() > 0 ? maxOfType() : -1);
    }

    /** The first value; that of {@code RESTART} if there is one. */
    public long start() {
        return get(Option.RESTART, get(Option.START, increment() > 0 ? min() : max()));
    }

    public boolean cycles() {
        return get(Option.CYCLE, 0) != 0;
    }

    public boolean restarts() {
        return numbers.containsKey(Option.RESTART);
    }

    /** The table that takes the sequence with it when it is dropped. */
    public Optional<String> owningTable() {
        return owner == null || owner.size() < 2
                ? Optional.empty()
                : Optional.of(TableDefinition.nameOf(owner.subList(0, owner.size() - 1)));
    }

    /** It needs an {@link #owningTable}. */
    public String owningColumn() {
        return Objects.requireNonNull(owner).get(owner.size() - 1);
    }

    /** @throws Refusal if the options contradict each other */
    public SequenceOptions checked(Span at) {
        if (increment() == 0 || min() >= max() || start() < min() || start() > max() || max() > maxOfType()) {
            throw at.error(
                    "The options of this sequence do not fit together",
                    "INCREMENT is not zero, START is between MINVALUE and MAXVALUE, and all fit the type.");
        }
        return this;
    }

    /** Without {@code RESTART}, which changes the value and not the definition. */
    public String sql() {
        StringJoiner text = new StringJoiner(" ");
        if (name != null) {
            text.add("sequence name " + Clause.path(name));
        }
        new TreeMap<>(numbers)
                .forEach((option, value) -> value.ifPresentOrElse(
                        number -> {
                            switch (option) {
                                case BYTES -> text.add("as int" + number);
                                case CYCLE -> text.add("cycle");
                                case RESTART -> {}
                                default -> text.add(option.name().toLowerCase(Locale.ROOT) + " " + number);
                            }
                        },
                        () -> {
                            if (option != Option.RESTART) {
                                text.add("no " + option.name().toLowerCase(Locale.ROOT));
                            }
                        }));
        if (owner != null) {
            text.add(
                    owner.isEmpty()
                            ? "owned by none"
                            : owner.stream().map(Clause::quoted).collect(Collectors.joining(".", "owned by ", "")));
        }
        return text.toString();
    }
}
