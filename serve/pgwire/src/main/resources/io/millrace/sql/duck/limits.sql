-- DuckDB's memory limit does not count the values that functions return. These macros hide the functions whose result is as large as an
-- argument says, and check that size first. ValueSizes chooses the limit for each query, and knows these names.
CREATE MACRO within_value_limit(amount, bytes_each) AS
  CASE WHEN amount::DOUBLE * bytes_each > getvariable('value_bytes') THEN error('millrace: value too large') ELSE amount END;
CREATE MACRO bytes_of(given) AS strlen(given::TEXT) * CASE WHEN typeof(given) LIKE '%]' THEN 4 ELSE 1 END;
CREATE MACRO fits_result(given, most) AS CASE WHEN bytes_of(given) > most THEN error('millrace: result too large') ELSE true END;

CREATE MACRO repeat(given, times) AS system.main.repeat(given, within_value_limit(times::BIGINT, bytes_of(given)));
CREATE MACRO lpad(given, size, fill := ' ') AS system.main.lpad(given, within_value_limit(size::INT, 1), fill);
CREATE MACRO rpad(given, size, fill := ' ') AS system.main.rpad(given, within_value_limit(size::INT, 1), fill);
CREATE MACRO format_template(template, items) AS
  millrace_format([
    CASE WHEN strlen(request) > getvariable('value_bytes') THEN raise_error('OUT_OF_MEMORY', 'millrace: value too large') ELSE request END
    FOR request IN [to_json(list_prepend(template::TEXT, items::TEXT[]))::TEXT]][1], getvariable('value_bytes')::BIGINT);
CREATE MACRO bitstring(given, size) AS system.main.bitstring(given, within_value_limit(size::INT, 0.125));
CREATE MACRO list_resize
  (items, size) AS system.main.list_resize(items, within_value_limit(size, 16)),
  (items, size, fill) AS system.main.list_resize(items, within_value_limit(size, 16 + coalesce(bytes_of(fill), 0)), fill);
CREATE MACRO array_resize
  (items, size) AS millrace_catalog.list_resize(items, size),
  (items, size, fill) AS millrace_catalog.list_resize(items, size, fill);

-- The check is part of an argument: DuckDB computes constant branches of a CASE even if they are not taken.
CREATE MACRO checked_step
  (low, high, step BIGINT) AS CASE WHEN within_value_limit((high::DOUBLE - low::DOUBLE) / nullif(step, 0)::DOUBLE, 8) IS DISTINCT FROM 'NaN' THEN step END,
  (low, high, step INTERVAL) AS
    CASE WHEN within_value_limit((epoch(high::TIMESTAMP) - epoch(low::TIMESTAMP)) / nullif(epoch(step), 0), 8) IS DISTINCT FROM 'NaN' THEN step END;
CREATE MACRO range
  (high BIGINT) AS system.main.range(within_value_limit(high, 8)),
  (low, high) AS system.main.range(low, high, checked_step(low, high, 1)),
  (low, high, step BIGINT) AS system.main.range(low, high, checked_step(low, high, step)),
  (low, high, step INTERVAL) AS system.main.range(low, high, checked_step(low, high, step)),
  (low, high, step TEXT) AS system.main.range(low, high, checked_step(low, high, step::INTERVAL));
CREATE MACRO generate_series
  (high BIGINT) AS system.main.generate_series(within_value_limit(high, 8)),
  (low, high) AS system.main.generate_series(low, high, checked_step(low, high, 1)),
  (low, high, step BIGINT) AS system.main.generate_series(low, high, checked_step(low, high, step)),
  (low, high, step INTERVAL) AS system.main.generate_series(low, high, checked_step(low, high, step)),
  (low, high, step TEXT) AS system.main.generate_series(low, high, checked_step(low, high, step::INTERVAL));

-- For printed plans.
CREATE MACRO within_result_limit(given, most) AS
  [CASE WHEN strlen(whole) > most THEN error('millrace: result too large') ELSE whole END FOR whole IN [given]][1];
CREATE MACRO only_value(found) AS
  found[CASE WHEN len(found) > 1 THEN raise_error('CARDINALITY_VIOLATION', 'more than one row returned by a subquery used as an expression')::BIGINT ELSE 1 END];
CREATE MACRO discrete_percentile(sorted, fraction) AS sorted[greatest(1, ceil(fraction::DOUBLE * list_count(sorted))::BIGINT)];
CREATE MACRO continuous_percentile(sorted, fraction) AS
  [CASE WHEN place = floor(place) THEN sorted[1 + place::BIGINT]
        ELSE sorted[1 + floor(place)::BIGINT] + (place - floor(place)) * (sorted[1 + ceil(place)::BIGINT] - sorted[1 + floor(place)::BIGINT]) END
   FOR place IN [fraction::DOUBLE * (list_count(sorted) - 1)]][1];
