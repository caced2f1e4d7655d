package io.millrace.planner.postgres.value;

import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Refusal;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scalar functions with fixed parameter types, and the operators that are such functions. */
public final class Functions {
    private static final String NUMBERS = """
            abs(int2) int2 = integerAbs
            abs(int4) int4 = integerAbs
            abs(int8) int8 = integerAbs
            abs(float4) float4 = floatAbs
            abs(float8) float8 = floatAbs
            sign(float8) float8 = floatSign
            round(float8) float8 = floatRound
            trunc(float8) float8 = floatTrunc
            ceil(float8) float8 = floatCeil
            floor(float8) float8 = floatFloor
            sqrt(float8) float8 = floatSqrt
            sqrt(numeric) numeric = numericSqrt
            cbrt(float8) float8 = floatCbrt
            exp(float8) float8 = floatExp
            exp(numeric) numeric = numericExp
            ln(float8) float8 = floatLn
            ln(numeric) numeric = numericLn
            log(float8) float8 = floatLog
            log(numeric, numeric) numeric = numericLog
            power(float8, float8) float8 = floatPower
            power(numeric, numeric) numeric = numericPower
            gcd(int4, int4) int4
            gcd(int8, int8) int8
            lcm(int4, int4) int4
            lcm(int8, int8) int8
            degrees(float8) float8
            radians(float8) float8
            sin(float8) float8
            cos(float8) float8
            tan(float8) float8
            asin(float8) float8
            acos(float8) float8
            atan(float8) float8
            atan2(float8, float8) float8
            sind(float8) float8
            cosd(float8) float8
            tand(float8) float8
            cotd(float8) float8
            asind(float8) float8
            acosd(float8) float8
            atand(float8) float8
            atan2d(float8, float8) float8
            width_bucket(float8, float8, float8, int4) int4 = floatBucket
            width_bucket(numeric, numeric, numeric, int4) int4 = numericBucket
            width_bucket(float8, float8[]) int4 = arrayBucket
            pg_size_pretty(numeric) text = sizePretty
            to_hex(int4) text = toHex($0, 32)
            to_hex(int8) text = toHex($0, 64)
            to_char(numeric, text) text = numberToChar(?0, $1)
            """;

    private static final String TEXT = """
            substring(text, int4) text = substringFrom
            substring(text, int4, int4) text
            substring(text, text) text = regexpSubstring(?0, $1)
            substr(text, int4) text = substringFrom
            substr(text, int4, int4) text = substring
            left(text, int4) text
            right(text, int4) text
            overlay(text, text, int4, int4) text
            strpos(text, text) int4
            starts_with(text, text) bool
            btrim(text) text = btrim($0, ' ')
            btrim(text, text) text
            ltrim(text) text = ltrim($0, ' ')
            ltrim(text, text) text
            rtrim(text) text = rtrim($0, ' ')
            rtrim(text, text) text
            lpad(text, int4) text = lpad($0, $1, ' ')
            lpad(text, int4, text) text
            rpad(text, int4) text = rpad($0, $1, ' ')
            rpad(text, int4, text) text
            repeat(text, int4) text
            replace(text, text, text) text
            reverse(text) text
            translate(text, text, text) text
            split_part(text, text, int4) text
            ascii(text) int4
            chr(int4) text
            quote_ident(text) text
            string_to_array(text, text) text[] = stringToArray($0, $1, null)
            string_to_array(text, text, text) text[]
            similar_to_escape(text, text) text = similarPattern
            ~(text, text) bool = regexpLike(?0, $1, '')
            ~*(text, text) bool = regexpLike(?0, $1, 'i')
            regexp_like(text, text) bool = regexpLike(?0, $1, '')
            regexp_like(text, text, text) bool = regexpLike(?0, $1, $2)
            regexp_count(text, text) int4 = regexpCount(?0, $1)
            regexp_substr(text, text) text = regexpSubstr(?0, $1)
            regexp_match(text, text) text[] = regexpMatch(?0, $1, '')
            regexp_match(text, text, text) text[] = regexpMatch(?0, $1, $2)
            regexp_replace(text, text, text) text = regexpReplace(?0, $1, $2, '')
            regexp_replace(text, text, text, text) text = regexpReplace(?0, $1, $2, $3)
            regexp_split_to_array(text, text) text[] = regexpSplit(?0, $1, '')
            regexp_split_to_array(text, text, text) text[] = regexpSplit(?0, $1, $2)
            length(bytea) int4 = byteCount
            octet_length(bytea) int4 = byteCount
            ||(bytea, bytea) bytea = joinedBytes
            md5(bytea) text
            sha256(bytea) bytea = digest($0, 'SHA-256')
            sha512(bytea) bytea = digest($0, 'SHA-512')
            hmac(bytea, bytea, text) bytea = hmac(?0, $1, $2)
            encode(bytea, text) text = encode(?0, $1)
            decode(text, text) bytea = decode(?0, $1)
            convert_to(text, text) bytea = convertTo(?0, $1)
            convert_from(bytea, text) text = convertFrom(?0, $1)
            """;

    private static final String TIME = """
            -(interval) interval = intervalNegate
            justify_days(interval) interval
            justify_hours(interval) interval
            justify_interval(interval) interval
            age(timestamp, timestamp) interval
            isfinite(timestamp) bool = timestampIsFinite
            isfinite(timestamptz) bool = timestampIsFinite
            make_date(int4, int4, int4) date
            make_timestamp(int4, int4, int4, int4, int4, float8) timestamp
            make_interval(int4, int4, int4, int4, int4, int4, float8) interval
            to_timestamp(float8) timestamptz = epochTimestamp
            to_char(timestamp, text) text = timestampToChar(?0, $1, '')
            to_char(timestamptz, text) text = timestampToChar(?0, $1, zone)
            """;

    private static final String JSON = """
            json_typeof(json) text
            jsonb_typeof(jsonb) text = jsonTypeof
            json_array_length(json) int4
            jsonb_array_length(jsonb) int4 = jsonArrayLength
            jsonb_strip_nulls(jsonb) jsonb = jsonStripNulls
            @>(jsonb, jsonb) bool = jsonContains
            <@(jsonb, jsonb) bool = jsonContains($1, $0)
            ?(jsonb, text) bool = jsonHasKey
            ?|(jsonb, text[]) bool = jsonHasKeys($0, $1, false)
            ?&(jsonb, text[]) bool = jsonHasKeys($0, $1, true)
            ||(jsonb, jsonb) jsonb = jsonConcat
            -(jsonb, text) jsonb = jsonWithout
            -(jsonb, int4) jsonb = jsonDeleteElement
            -(jsonb, text[]) jsonb = jsonDeleteKeys
            #-(jsonb, text[]) jsonb = jsonDeletePath
            jsonb_set(jsonb, text[], jsonb) jsonb = jsonSet($0, $1, $2, true)
            jsonb_set(jsonb, text[], jsonb, bool) jsonb = jsonSet
            jsonb_insert(jsonb, text[], jsonb) jsonb = jsonInsert($0, $1, $2, false)
            jsonb_insert(jsonb, text[], jsonb, bool) jsonb = jsonInsert
            jsonb_pretty(jsonb) text = jsonPretty
            jsonb_exists(jsonb, text) bool = jsonHasKey
            """;

    private static final String NETWORKS = """
            host(inet) text = inetHost
            masklen(inet) int4 = inetMaskLength
            family(inet) int4 = inetFamily
            network(inet) cidr = inetNetwork
            set_masklen(inet, int4) inet = inetWithMask
            >>(inet, inet) bool = inetContains($0, $1, false)
            >>=(inet, inet) bool = inetContains($0, $1, true)
            <<(inet, inet) bool = inetContains($1, $0, false)
            <<=(inet, inet) bool = inetContains($1, $0, true)
            &&(inet, inet) bool = inetOverlaps
            """;

    /** The extension has forms of these that ignore case. */
    private static final Set<String> OTHER_FOR_CITEXT = Set.of(
            "replace",
            "translate",
            "regexp_match",
            "regexp_matches",
            "regexp_replace",
            "regexp_split_to_array",
            "regexp_split_to_table",
            "split_part",
            "strpos");

    private static final Map<String, String> SYNONYMS = Map.of(
            "ceiling",
            "ceil",
            "pow",
            "power",
            "^",
            "power",
            "@",
            "abs",
            "position",
            "strpos",
            "character_length",
            "char_length",
            "^@",
            "starts_with",
            "now",
            "current_timestamp");

    private static final Map<String, List<Overload>> BY_NAME = new TreeMap<>();

    static {
        (NUMBERS + TEXT + TIME + JSON + NETWORKS)
                .lines()
                .map(Overload::ofKernel)
                .forEach(Functions::add);
        addNumbers();
        addIntegers();
        addText();
        addTime();
        addJsonPaths();
        addXml();
        add(
                "set_masklen(cidr, int4)",
                (casts, a) -> casts.to(kernel("inetWithMask", Type.of(Kind.INET), a.get(0), a.get(1)), Kind.CIDR));
    }

    private Functions() {}

    private static void add(Overload overload) {
        BY_NAME.computeIfAbsent(overload.name(), name -> new ArrayList<>()).add(overload);
    }

    private static void add(String signature, BiFunction<Casts, List<Value>, Value> body) {
        add(Overload.of(signature, body));
    }

    private static void addNumbers() {
        add("width_bucket(numeric, numeric[])", (casts, a) -> kernel("arrayBucket", Type.INT4, a.get(0), a.get(1)));
        add("width_bucket(int4, int4[])", (casts, a) -> kernel("arrayBucket", Type.INT4, a.get(0), a.get(1)));
        add("factorial(int8)", (casts, a) -> kernel("factorial", Type.numeric(Type.MAX_DIGITS, 0), a.get(0)));
        add("pi()", (casts, a) -> Literals.of(Math.PI, Type.FLOAT8));
        add("abs(numeric)", (casts, a) -> kernel("numericAbs", a.get(0).type(), a.get(0)));
        add("trim_scale(numeric)", (casts, a) -> casts.scales().trimmed(a.get(0)));
        add("sign(numeric)", (casts, a) -> kernel("numericSign", Type.numeric(1, 0), a.get(0)));
        add("ceil(numeric)", (casts, a) -> Arithmetic.whole(casts, "numericCeil", a.get(0)));
        add("floor(numeric)", (casts, a) -> Arithmetic.whole(casts, "numericFloor", a.get(0)));
        add("round(numeric)", (casts, a) -> Arithmetic.rounded(casts, "numericRound", a.get(0), Literals.integer(0)));
        add("round(numeric, int4)", (casts, a) -> Arithmetic.rounded(casts, "numericRound", a.get(0), a.get(1)));
        add("trunc(numeric)", (casts, a) -> Arithmetic.rounded(casts, "numericTrunc", a.get(0), Literals.integer(0)));
        add("trunc(numeric, int4)", (casts, a) -> Arithmetic.rounded(casts, "numericTrunc", a.get(0), a.get(1)));
        add(
                "div(numeric, numeric)",
                (casts, a) -> kernel(
                        "numericQuotient",
                        Type.withDigits(
                                a.get(0).type().whole() + a.get(1).type().scale(), 0),
                        a.get(0),
                        a.get(1)));
        add(
                "log(numeric)",
                (casts, a) -> kernel("numericLog", Type.NUMERIC, Literals.numeric(BigDecimal.TEN), a.get(0)));
        add("log10(numeric)", (casts, a) -> call(casts, "log", a));
        add("log10(float8)", (casts, a) -> call(casts, "log", a));
        for (String type : List.of("int2", "int4", "int8", "numeric")) {
            add("mod(" + type + ", " + type + ")", (casts, a) -> Arithmetic.binary(casts, "%", a.get(0), a.get(1)));
        }
    }

    private static void addIntegers() {
        Map.of("int2", Short.SIZE, "int4", Integer.SIZE, "int8", Long.SIZE).entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(width -> """
                &(T, T) T = bitAnd
                |(T, T) T = bitOr
                #(T, T) T = bitXor
                ~(T) T = bitXor($0, -1)
                <<(T, int4) T = shiftLeft($0, $1, N)
                >>(T, int4) T = shiftRight($0, $1, N)
                """.replace("T", width.getKey())
                        .replace("N", width.getValue().toString())
                        .lines()
                        .map(Overload::ofKernel)
                        .forEach(Functions::add));
        for (String type : List.of("int4", "int8")) {
            add(
                    "to_char(" + type + ", text)",
                    (casts, a) -> call(casts, "to_char", List.of(casts.to(a.get(0), Kind.NUMERIC), a.get(1))));
        }
    }

    private static void addText() {
        for (String name : List.of("upper", "lower", "initcap")) {
            add(name + "(text)", (casts, a) -> casts.collations().withCase(name, a.get(0), a));
        }
        add("length(text)", (casts, a) -> BuiltIns.strict("CHAR_LENGTH", Type.INT4, a.get(0)));
        add("char_length(text)", (casts, a) -> call(casts, "length", a));
        add("octet_length(text)", (casts, a) -> kernel("byteCount", Type.INT4, utf8(a.get(0))));
        add("octet_length(bpchar)", (casts, a) -> kernel("byteCount", Type.INT4, utf8(a.get(0))));
        for (String type : List.of("text", "bytea")) {
            add(
                    "bit_length(" + type + ")",
                    (casts, a) ->
                            Arithmetic.binary(casts, "*", call(casts, "octet_length", a), Literals.integer(Byte.SIZE)));
        }
        add(
                "hmac(text, text, text)",
                (casts, a) -> call(casts, "hmac", List.of(utf8(a.get(0)), utf8(a.get(1)), a.get(2))));
        add("hashtext(text)", (casts, a) -> {
            if (a.get(0).type().hasSpellings()) {
                throw Invalid.unsupported(
                        "hashtext with a nondeterministic collation", "Write COLLATE \"C\" after its argument.");
            }
            return kernel("hashBytes", Type.INT4, utf8(a.get(0)));
        });
        add("md5(text)", (casts, a) -> kernel("md5", Type.TEXT, utf8(a.get(0))));
        add(
                "overlay(text, text, int4)",
                (casts, a) -> kernel(
                        "overlay", Type.TEXT, a.get(0), a.get(1), a.get(2), call(casts, "length", a.subList(1, 2))));
        add("!~(text, text)", (casts, a) -> BuiltIns.strict("NOT", Type.BOOL, call(casts, "~", a)));
        add("!~*(text, text)", (casts, a) -> BuiltIns.strict("NOT", Type.BOOL, call(casts, "~*", a)));
    }

    private static Value utf8(Value text) {
        return kernel("convertTo", Type.of(Kind.BYTEA), text, Literals.text("UTF8"));
    }

    private static void addTime() {
        Type instant = Type.timestamp(Kind.TIMESTAMPTZ, 3);
        add("current_timestamp()", (casts, a) -> BuiltIns.strict("NOW", instant));
        add("localtimestamp()", (casts, a) -> BuiltIns.strict("LOCALTIMESTAMP", Type.timestamp(Kind.TIMESTAMP, 3)));
        add("current_date()", (casts, a) -> BuiltIns.strict("CURRENT_DATE", Type.DATE));
        add(
                "proctime()",
                (casts, a) -> BuiltIns.strict("PROCTIME", instant).from(Value.Origin.PROCESSING_TIME, List.of()));
        add("make_time(int4, int4, float8)", (casts, a) -> {
            Value one = Literals.integer(1);
            return casts.to(
                    call(
                            casts,
                            "make_timestamp",
                            List.of(Literals.integer(1970), one, one, a.get(0), a.get(1), a.get(2))),
                    Kind.TIME);
        });
        add("age(timestamptz, timestamptz)", (casts, a) -> TimeOperators.age(casts, a.get(0), a.get(1)));
        add(
                "to_date(text, text)",
                (casts, a) ->
                        kernel("charToDate", Type.DATE, a.get(0), kernel("readableTemplate", Type.TEXT, a.get(1))));
        add(
                "to_timestamp(text, text)",
                (casts, a) -> kernel(
                        "charToTimestamp",
                        Type.of(Kind.TIMESTAMPTZ),
                        a.get(0),
                        kernel("readableTemplate", Type.TEXT, a.get(1)),
                        casts.zone()));
        add("date_trunc(text, timestamptz, text)", (casts, a) -> TimeOperators.truncated(a.get(0), a.get(1), a.get(2)));
        for (String type : List.of("timestamptz", "timestamp", "interval", "date", "time")) {
            add("extract(text, " + type + ")", (casts, a) -> TimeOperators.extract(casts, a.get(0), a.get(1)));
            add(
                    "date_part(text, " + type + ")",
                    (casts, a) -> casts.to(
                            TimeOperators.extract(
                                    casts,
                                    a.get(0),
                                    type.equals("date") ? casts.to(a.get(1), Kind.TIMESTAMP) : a.get(1)),
                            Kind.FLOAT8));
        }
        add(
                "dateadd(text, int4, date)",
                (casts, a) -> call(casts, "dateadd", List.of(a.get(0), a.get(1), casts.to(a.get(2), Kind.TIMESTAMP))));
        add("isfinite(date)", (casts, a) -> call(casts, "isfinite", List.of(casts.to(a.get(0), Kind.TIMESTAMP))));
        add(
                "isfinite(interval)",
                (casts, a) -> BuiltIns.onlyIf(BuiltIns.test("IS NOT NULL", a.get(0)), Literals.bool(true)));
        add("date_trunc(text, interval)", (casts, a) -> TimeOperators.truncated(a.get(0), a.get(1), casts.zone()));
        for (String type : List.of("timestamptz", "timestamp")) {
            add(
                    "date_trunc(text, " + type + ")",
                    (casts, a) -> TimeOperators.truncated(a.get(0), a.get(1), casts.zone()));
            add("dateadd(text, int4, " + type + ")", (casts, a) -> TimeOperators.added(casts, a));
            add("timezone(text, " + type + ")", (casts, a) -> casts.inZone(a.get(1), a.get(0)));
            add("date_bin(interval, " + type + ", " + type + ")", (casts, a) -> {
                long stride = TimeOperators.fixedLength(casts, a.get(0), "The stride");
                Type result = Type.timestamp(
                        a.get(1).kind(), stride % 1000 == 0 && a.get(2).type().precision() <= 3 ? 3 : 6);
                return Value.checkedKernel("dateBin", result, 1, Literals.integer(stride), a.get(1), a.get(2));
            });
        }
    }

    private static void addJsonPaths() {
        Type jsonb = Type.of(Kind.JSONB);
        Stream.of(
                        withJsonPath("jsonb_path_exists", "jsonPathExists", Type.BOOL),
                        withJsonPath("jsonb_path_match", "jsonPathMatch", Type.BOOL),
                        withJsonPath("jsonb_path_query_array", "jsonPathArray", jsonb),
                        withJsonPath("jsonb_path_query_first", "jsonPathFirst", jsonb))
                .flatMap(List::stream)
                .forEach(Functions::add);
        Map.of("@?", "jsonb_path_exists", "@@", "jsonb_path_match")
                .forEach((symbol, name) -> add(
                        symbol + "(jsonb, text)",
                        (casts, a) -> call(
                                casts,
                                name,
                                List.of(a.get(0), a.get(1), Literals.of("{}", jsonb), Literals.bool(true)))));
    }

    /** The forms of a function that takes a document and a path, and then optionally its variables and whether to ignore errors. */
    public static List<Overload> withJsonPath(String name, String kernel, Type result) {
        return Stream.of("", ", jsonb", ", jsonb, bool")
                .map(optional -> Overload.of(
                        name + "(jsonb, text" + optional + ")",
                        (casts, a) -> kernel(
                                kernel,
                                result,
                                a.get(0),
                                kernel("validJsonPath", Type.TEXT, a.get(1)),
                                a.size() > 2 ? a.get(2) : Literals.text("{}"),
                                a.size() > 3 ? a.get(3) : Literals.bool(false))))
                .toList();
    }

    /** The namespaces, an array of two dimensions in PostgreSQL, arrive here as prefixes and URIs in turn. */
    private static void addXml() {
        Value none = Literals.of(List.of(), Type.TEXT.array());
        add("xpath(text, xml)", (casts, a) -> call(casts, "xpath", List.of(a.get(0), a.get(1), none)));
        add(
                "xpath(text, xml, text[])",
                (casts, a) -> Value.checkedKernel("xpath", Type.of(Kind.XML).array(), 1, a.get(0), a.get(1), a.get(2)));
    }

    public static Set<String> names() {
        return Stream.concat(BY_NAME.keySet().stream(), SYNONYMS.keySet().stream())
                .filter(name -> Character.isLetter(name.charAt(0)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<Overload> overloads(String name) {
        return BY_NAME.getOrDefault(SYNONYMS.getOrDefault(name, name), List.of());
    }

    public static boolean has(String name) {
        return !overloads(name).isEmpty();
    }

    /** See {@link Overload#score}: that of the best form. */
    public static int score(String name, List<Value> arguments) {
        return overloads(name).stream()
                .mapToInt(form -> Overload.score(form.parameters(), arguments))
                .max()
                .orElse(-1);
    }

    /** Refuses a call that would mean something else for {@code citext} or a nondeterministic collation than for text. */
    public static void requireCaseSensitive(String name, List<Value> arguments) {
        Collations.requireSearchable(name, arguments);
        if (OTHER_FOR_CITEXT.contains(name)
                && arguments.stream().limit(2).anyMatch(each -> each.kind() == Kind.CITEXT)
                && arguments.stream().limit(2).noneMatch(each -> each.kind() == Kind.TEXT)
                && !(arguments.size() > 1
                        && arguments.get(1).value() instanceof String sought
                        && sought.matches("[ @.,;:_/+-]+")
                        && !name.equals("translate"))) {
            throw Invalid.unsupported(name + " of citext", "Cast it to text; use lower(…) to ignore its case.");
        }
    }

    public static Value call(Casts casts, String name, List<Value> arguments) {
        requireCaseSensitive(name, arguments);

        if (name.equals("split_part")
                && arguments.size() == 3
                && arguments.get(0).kind() == Kind.CITEXT
                && arguments.get(1).kind() != Kind.TEXT) {
            // That of the extension gives NULL for a missing part.
            return Value.kernel(
                    "arrayElement",
                    Type.TEXT,
                    call(casts, "string_to_array", arguments.subList(0, 2)),
                    casts.to(arguments.get(2), Type.INT4));
        }
        return Overload.call(overloads(name), casts, arguments)
                .orElseThrow(() -> noSuchForm(name, arguments, overloads(name)));
    }

    public static Invalid noSuchForm(String name, List<Value> arguments, List<Overload> overloads) {
        return new Invalid(
                        "Function " + name + "("
                                + FlinkText.list(arguments.stream()
                                        .map(each -> each.type().toString()))
                                + ") does not exist, or is not supported",
                        overloads.isEmpty()
                                ? null
                                : "Cast the arguments for one of: "
                                        + FlinkText.list(overloads.stream().map(Overload::toString)) + ".")
                .lacking(Refusal.Missing.OVERLOAD);
    }

    static Value operator(Casts casts, String symbol, List<Value> operands) {
        String left = operands.size() > 1 ? operands.get(0).type() + " " : "";
        boolean isAmbiguous = operands.stream().allMatch(each -> each.kind() == Kind.UNKNOWN)
                && !(symbol.contains("~") && operands.size() > 1);
        return Overload.call(isAmbiguous ? List.of() : overloads(symbol), casts, operands)
                .orElseThrow(() -> new Invalid(
                                "The operator " + left + symbol + " "
                                        + operands.get(operands.size() - 1).type()
                                        + " does not exist, or is not supported",
                                "Cast the operands to the types that you mean.")
                        .lacking(Refusal.Missing.OVERLOAD));
    }
}
