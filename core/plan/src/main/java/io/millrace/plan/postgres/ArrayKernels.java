package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Functions of arrays, which have one dimension and begin at 1. The elements of all arguments have one type. */
public final class ArrayKernels {
    /** A series is computed at once, as an array. */
    private static final int MAX_SERIES = 1_000_000;

    private ArrayKernels() {}

    public static List<?> arrayValue(List<?> array) {
        return array;
    }

    public static @Nullable Object arrayElement(List<?> array, long index) {
        return index >= 1 && index <= array.size() ? array.get((int) index - 1) : null;
    }

    public static List<?> arraySlice(List<?> array, long first, long last) {
        long from = Math.max(1, first);
        long to = Math.min(array.size(), last);
        return from > to ? List.of() : array.subList((int) from - 1, (int) to);
    }

    public static int cardinality(List<?> array) {
        return array.size();
    }

    public static @Nullable Integer arrayLength(List<?> array, int dimension) {
        return dimension == 1 && !array.isEmpty() ? array.size() : null;
    }

    /** Unlike the length, it is right only for an array that starts at 1. */
    public static @Nullable Integer arrayUpper(List<?> array, int dimension) {
        return arrayLength(array, dimension);
    }

    @AcceptsNull
    public static @Nullable List<?> arrayCat(@Nullable List<?> left, @Nullable List<?> right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        List<@Nullable Object> both = new ArrayList<>(left);
        both.addAll(right);
        return both;
    }

    @AcceptsNull
    public static @Nullable List<?> arrayRemove(@Nullable List<?> array, @Nullable Object value) {
        return array == null
                ? null
                : array.stream().filter(element -> compare(element, value) != 0).toList();
    }

    @AcceptsNull
    public static @Nullable Integer arrayPosition(@Nullable List<?> array, @Nullable Object value) {
        for (int i = 0; array != null && i < array.size(); i++) {
            if (compare(array.get(i), value) == 0) {
                return i + 1;
            }
        }
        return null;
    }

    @AcceptsNull
    public static @Nullable List<Integer> arrayPositions(@Nullable List<?> array, @Nullable Object value) {
        return array == null
                ? null
                : IntStream.rangeClosed(1, array.size())
                        .filter(at -> compare(array.get(at - 1), value) == 0)
                        .boxed()
                        .toList();
    }

    /** The array with a value at some of its positions. */
    @AcceptsNull
    public static @Nullable List<?> arrayWith(
            @Nullable List<?> array, @Nullable List<Integer> positions, @Nullable Object value) {
        if (array == null || positions == null) {
            return array;
        }
        List<@Nullable Object> result = new ArrayList<>(array);
        positions.forEach(at -> result.set(at - 1, value));
        return result;
    }

    /** {@code bit_and} or {@code bit_or}, from the array of its values. */
    public static @Nullable Long joinedBits(List<@Nullable Number> values, boolean isAnd) {
        return values.stream()
                .flatMap(Stream::ofNullable)
                .map(Number::longValue)
                .reduce((one, other) -> isAnd ? one & other : one | other)
                .orElse(null);
    }

    public static boolean arrayContains(List<?> array, List<?> values) {
        return values.stream().allMatch(value -> value != null && arrayPosition(array, value) != null);
    }

    public static boolean arraysOverlap(List<?> array, List<?> values) {
        return values.stream().anyMatch(value -> value != null && arrayPosition(array, value) != null);
    }

    public static int arrayCompare(List<?> left, List<?> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = compare(left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    /** How many of some ascending thresholds a value has reached. */
    public static int arrayBucket(Object value, List<?> thresholds) {
        NumberKernels.require(
                thresholds.stream().allMatch(Objects::nonNull), "thresholds array must not contain NULLs");
        int low = 0;
        int high = thresholds.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(value, thresholds.get(middle)) < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** A text that sorts as the array does. */
    public static String arraySortKey(List<?> array) {
        StringBuilder key = new StringBuilder();
        for (Object element : array) {
            key.append(element == null ? "n" : "e" + elementKey(element));
        }
        return key.toString();
    }

    /** None is the beginning of another. */
    private static String elementKey(Object element) {
        HexFormat hex = HexFormat.of();
        if (element instanceof String text) {
            return hex.formatHex(text.getBytes(StandardCharsets.UTF_8)) + " ";
        } else if (element instanceof byte[] bytes) {
            return hex.formatHex(bytes) + " ";
        } else if (element instanceof BigDecimal number) {
            // The elements of a column have one scale, and at most 38 digits.
            return number.unscaledValue()
                    .add(BigInteger.TEN.pow(38).shiftLeft(1))
                    .toString();
        } else if (element instanceof Double || element instanceof Float) {
            long bits = Double.doubleToLongBits(((Number) element).doubleValue() + 0.0);
            return hex.toHexDigits(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
        }
        return element instanceof Number number
                ? hex.toHexDigits(number.longValue() ^ Long.MIN_VALUE)
                : element.toString();
    }

    @AcceptsNull
    public static List<?> matrixRow(@Nullable List<?> row) {
        if (row == null) {
            throw new IllegalArgumentException("a row of an array of two dimensions cannot be NULL");
        }
        return row;
    }

    public static List<?> matrixElements(List<List<?>> rows) {
        List<@Nullable Object> elements = new ArrayList<>();
        rows.forEach(elements::addAll);
        return elements;
    }

    public static @Nullable Integer matrixLength(List<List<?>> rows, int dimension) {
        return rows.isEmpty() || rows.get(0).isEmpty()
                ? null
                : dimension == 2 ? Integer.valueOf(rows.get(0).size()) : arrayLength(rows, dimension);
    }

    /** @param type that of a row */
    public static String matrixText(List<List<?>> rows, String type, String zone, boolean isJson) {
        StringJoiner text = isJson ? new StringJoiner(",", "[", "]") : new StringJoiner(",", "{", "}");
        rows.stream()
                .filter(row -> !row.isEmpty())
                .forEach(row -> text.add(
                        isJson ? JsonKernels.toJson(row, type, zone) : ConversionKernels.printValue(row, type, zone)));
        return text.toString();
    }

    /** {@code value operator ANY (array)}, or {@code ALL}. */
    @AcceptsNull
    public static @Nullable Boolean quantified(
            @Nullable Object value, String operator, boolean isAll, @Nullable List<?> array) {
        if (array == null) {
            return null;
        }
        boolean isUnknown = false;
        for (Object element : array) {
            if (value == null || element == null) {
                isUnknown = true;
            } else if (holds(value, operator, element) != isAll) {
                return !isAll;
            }
        }
        return isUnknown ? null : isAll;
    }

    private static boolean holds(Object left, String operator, Object right) {
        int order = compare(left, right);
        return operator.indexOf(order < 0 ? '<' : order > 0 ? '>' : '=') >= 0;
    }

    /** NULL is the greatest value. */
    private static int compare(@Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        } else if (left instanceof String text) {
            return text.equals(right)
                    ? 0
                    : Arrays.compare(
                            text.codePoints().toArray(),
                            ((String) right).codePoints().toArray());
        } else if (left instanceof BigDecimal number) {
            return number.compareTo((BigDecimal) right);
        } else if (left instanceof Double || left instanceof Float) {
            return Double.compare(((Number) left).doubleValue() + 0.0, ((Number) right).doubleValue() + 0.0);
        } else if (left instanceof Number number) {
            return Long.compare(number.longValue(), ((Number) right).longValue());
        } else if (left instanceof byte[] bytes) {
            return Arrays.compareUnsigned(bytes, (byte[]) right);
        }
        return Boolean.compare((Boolean) left, (Boolean) right);
    }

    /** @param forNull null to leave such elements out */
    @AcceptsNull
    public static @Nullable String arrayToString(
            @Nullable List<?> array, @Nullable String separator, @Nullable String forNull, String type, String zone) {
        if (array == null || separator == null) {
            return null;
        }
        StringJoiner text = new StringJoiner(separator);
        for (Object element : array) {
            if (element != null || forNull != null) {
                text.add(element == null ? forNull : ConversionKernels.printValue(element, type, zone));
            }
        }
        return text.toString();
    }

    /** {@code string_agg}, from the array of its values. */
    public static @Nullable String joinedValues(List<@Nullable String> values, String separator) {
        return values.stream().allMatch(Objects::isNull) ? null : arrayToString(values, separator, null, "text", "");
    }

    @AcceptsNull
    public static @Nullable List<@Nullable String> stringToArray(
            @Nullable String text, @Nullable String delimiter, @Nullable String forNull) {
        if (text == null) {
            return null;
        }
        List<@Nullable String> parts = new ArrayList<>();
        if (!text.isEmpty()) {
            for (String part : delimiter == null
                    ? text.codePoints().mapToObj(Character::toString).toList()
                    : TextKernels.split(text, delimiter)) {
                parts.add(part.equals(forNull) ? null : part);
            }
        }
        return parts;
    }

    public static List<Long> integerSeries(long first, long last, long step) {
        return numericSeries(BigDecimal.valueOf(first), BigDecimal.valueOf(last), BigDecimal.valueOf(step)).stream()
                .map(BigDecimal::longValueExact)
                .toList();
    }

    public static List<BigDecimal> numericSeries(BigDecimal first, BigDecimal last, BigDecimal step) {
        return series(first, last, step.signum(), value -> value.add(step));
    }

    /** @param zone empty for timestamps without one */
    public static List<Long> timestampSeries(long first, long last, String text, String zone) {
        Interval step = Interval.parse(text);
        return series(
                first,
                last,
                Long.signum(step.length()),
                value -> IntervalKernels.timestampAdd(value, step.months(), step.days(), step.micros(), zone));
    }

    private static <T extends Comparable<T>> List<T> series(T first, T last, int direction, UnaryOperator<T> next) {
        NumberKernels.require(direction != 0, "step size cannot equal zero");
        List<T> values = new ArrayList<>();
        for (T value = first; Integer.signum(value.compareTo(last)) != direction; value = next.apply(value)) {
            NumberKernels.require(
                    values.size() < MAX_SERIES, "generate_series returns at most 1,000,000 rows for each call");
            values.add(value);
        }
        return values;
    }
}
