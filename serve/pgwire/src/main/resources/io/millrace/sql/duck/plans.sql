-- The macros that printed plans call.

-- Fails with the SQLSTATE of that name, by a cast that DuckErrors recognizes. DuckDB's own error() is volatile, so two equal calls of a macro
-- that had it would not count as the same expression.
CREATE MACRO raise_error(state, message) AS ('millrace ' || state || ': ' || message)::BOOL::TEXT;

-- DuckDB's memory limit does not count the values that functions return.
CREATE MACRO within_result_limit(given, most) AS
  [CASE WHEN strlen(whole) > most THEN error('millrace OUT_OF_MEMORY: a value of the result may have ' || most || ' bytes') ELSE whole END FOR whole IN [given]][1];
CREATE MACRO only_value(found) AS
  found[CASE WHEN len(found) > 1 THEN raise_error('CARDINALITY_VIOLATION', 'more than one row returned by a subquery used as an expression')::BIGINT ELSE 1 END];
CREATE MACRO discrete_percentile(sorted, fraction) AS sorted[greatest(1, ceil(fraction::DOUBLE * list_count(sorted))::BIGINT)];
CREATE MACRO continuous_percentile(sorted, fraction) AS
  [CASE WHEN place = floor(place) THEN sorted[1 + place::BIGINT]
        ELSE sorted[1 + floor(place)::BIGINT] + (place - floor(place)) * (sorted[1 + ceil(place)::BIGINT] - sorted[1 + floor(place)::BIGINT]) END
   FOR place IN [fraction::DOUBLE * (list_count(sorted) - 1)]][1];
