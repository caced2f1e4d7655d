package io.millrace.planner.postgres.value;

/** A listed difference from PostgreSQL that a query is likely to meet. */
public enum Difference {
    FREE_SCALE_AS_TEXT(
            "a numeric without a scale becomes text, which has no trailing zeros here: 19.90 is '19.9'. So a label, or a key such as an md5, can differ",
            "Give it a scale first, as with round(x, 2)."),
    ONE_SCALE_AS_TEXT(
            "numerics of different scales become text, and all have the largest scale here: 0 is '0.00'. So a label, or a key such as an md5, can differ",
            "Give them one scale first, as with round(x, 2)."),
    FREE_SCALE_IN_JSON(
            "a numeric without a scale goes into JSON, where it has no trailing zeros here: 19.90 is 19.9. The number is equal, but the text of the document differs",
            "Give it a scale first, as with round(x, 2)."),
    ONE_SCALE_IN_JSON(
            "numerics of different scales go into JSON, and all have the largest scale here: 0 is 0.00. The number is equal, but the text of the document differs",
            "Give them one scale first, as with round(x, 2)."),
    ROUNDED_QUOTIENT(
            "a quotient is multiplied and then cut off. It has 18 places here, so the result can be less by one",
            "Multiply before you divide."),
    LARGE_VARIANCE(
            "the variance of a numeric without a scale overflows for values of about ten billion",
            "Cast it to a numeric with a scale, or to double precision."),
    FLOAT_AS_TEXT(
            "a sum or a transcendental function of floating-point numbers becomes text, and its last digit can differ",
            "Round it first, as with round(x::numeric, 6)."),
    LIBC_ORDER(
            "text is ordered by a locale of the C library, for which Millrace uses ICU's rules. They can differ for punctuation, symbols and some scripts",
            "Compare it with 'millrace verify', or choose an order that both have, as with COLLATE \"en-x-icu\" or COLLATE \"C\"."),
    ALTERNATIVES(
            "a regular expression has alternatives that can match at the same place. The first one is taken here, and not the longest",
            "Write the longer alternative first."),
    TIME_PRECISION("a timestamp becomes a time, which has only milliseconds here", "Cast it to timestamp(3) first."),
    JSON_LINE_BREAKS(
            "the result of json_agg becomes text, which has no line breaks between rows here", "Use jsonb_agg."),
    XML_ATTRIBUTES(
            "xpath returns elements, whose attributes are in alphabetical order here",
            "Select text() or an attribute."),
    MONEY(
            "money becomes text or JSON, is divided, or is multiplied by a fraction. It is a numeric here, without a currency sign, and a result keeps fractions of a cent",
            "Use to_char for its text, and trunc(x, 2) or round(x, 2) for a result in cents.");

    private final String reason;
    private final String hint;

    Difference(String reason, String hint) {
        this.reason = reason;
        this.hint = hint;
    }

    /** It follows a colon, and has no full stop. */
    public String reason() {
        return reason;
    }

    public String hint() {
        return hint;
    }
}
