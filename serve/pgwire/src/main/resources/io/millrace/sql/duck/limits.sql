-- DuckDB's memory limit does not count the values that functions return, so these check their size. ValueSizes knows their names.
CREATE MACRO fits_result(given, most) AS
  CASE WHEN strlen(given::TEXT) * if(typeof(given) LIKE '%]', 4, 1) > most THEN error('millrace: result too large') ELSE true END;
CREATE MACRO format_template(template, items) AS millrace_format(to_json(list_prepend(template::TEXT, items::TEXT[]))::TEXT);

-- The check is part of an argument: DuckDB computes constant branches of a CASE even if they are not taken.
CREATE MACRO short_series(low, high, step := 1) AS generate_series(low::BIGINT, CASE WHEN abs(high::BIGINT - low::BIGINT) >= 1600
  THEN error('millrace LIMIT_EXCEEDED: a series of more than 1,600 numbers must be in FROM') ELSE high::BIGINT END, step::BIGINT);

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
