-- The functions on values that clients use in queries of the catalog.
-- Calls sends a call of NAME to postgres_NAME where DuckDB has a NAME with another meaning.
-- Types are told apart with typeof, which the optimizer folds: overloads by type fail on aggregates and on columns of an outer query.

-- Text forms. as_text is a cast to text, and as_output is what a client would receive.
CREATE MACRO as_text(given) AS CASE WHEN typeof(given) NOT LIKE '%]' THEN given::TEXT ELSE '{' || array_to_string([
  CASE WHEN item IS NULL THEN 'NULL' WHEN item ~ '(?i)^(null)?$|[\s"\\,{}]' THEN '"' || regexp_replace(item, '["\\]', '\\\0', 'g') || '"' ELSE item END
  FOR item IN json_extract_string(to_json(given), '$[*]')], ',') || '}' END;
CREATE MACRO as_output(given) AS CASE WHEN typeof(given) = 'BOOLEAN' THEN left(given::TEXT, 1) ELSE as_text(given) END;
CREATE MACRO postgres_pg_typeof(given) AS
  replace(replace(replace(replace(replace(replace(regexp_replace(regexp_replace(lower(typeof(given)), '^(decimal\(.*\)|hugeint)', 'numeric'),
    '^(time(stamp)?)($|\[)', '\1 without time zone\3'), 'varchar', 'text'), 'double', 'double precision'), 'float', 'real'), 'blob', 'bytea'),
    'uinteger', 'oid'), '"null"', 'unknown');

-- Text
CREATE MACRO postgres_substr
  (given, first) AS substr(given, CASE WHEN first::BIGINT < 1 THEN 1 ELSE first::BIGINT END),
  (given, first, size) AS CASE WHEN size::BIGINT < 0 THEN raise_error('DATA', 'negative substring length not allowed')
    WHEN first::BIGINT < 1 THEN left(given, greatest(size::BIGINT + first::BIGINT - 1, size::BIGINT * 0))
    ELSE substr(given, first::BIGINT, size::BIGINT) END;
CREATE MACRO matching_substring(given, pattern) AS CASE WHEN regexp_matches(given, pattern, 's')
  THEN regexp_extract(given, CASE WHEN pattern ~ '(^|[^\\])\([^?]' THEN pattern ELSE '(' || pattern || ')' END, 1, 's') END;
CREATE MACRO postgres_string_to_array(given, separator) AS
  CASE WHEN given = '' THEN [] WHEN separator = '' AND given IS NOT NULL THEN [given::TEXT] ELSE string_split(given, coalesce(separator, '')) END;
CREATE MACRO initcap(given) AS
  array_to_string([upper(part[1]) || lower(part[2:]) FOR part IN regexp_extract_all(given, '[\pL\pN]+|[^\pL\pN]+')], '');
CREATE MACRO quote_literal(given) AS [CASE WHEN contains(plain, '\') THEN 'E''' ELSE '''' END
  || replace(replace(plain, '\', '\\'), '''', '''''') || '''' FOR plain IN [as_text(given)]][1];
CREATE MACRO quote_nullable(given) AS coalesce(quote_literal(given), 'NULL');

-- Numbers
CREATE MACRO postgres_pg_size_pretty(size) AS [[
  round(bytes / 1024 ^ (place - 1))::HUGEINT || ' ' || ['bytes', 'kB', 'MB', 'GB', 'TB', 'PB'][place]
  FOR place IN [1, 2, 3, 4, 5, 6] IF round(abs(bytes) / 1024 ^ (place - 1)) < 10240][1] FOR bytes IN [size::DOUBLE]][1];

-- Arrays
CREATE MACRO postgres_array_length(items) AS len(items), (items, dimension) AS CASE WHEN dimension = 1 THEN nullif(len(items), 0)::INT END;
CREATE MACRO array_lower(items, dimension) AS CASE WHEN dimension = 1 AND len(items) > 0 THEN 1 END;
CREATE MACRO array_upper(items, dimension) AS postgres_array_length(items, dimension);
CREATE MACRO array_ndims(items) AS CASE WHEN len(items) > 0 THEN len(string_split(typeof(items), '[]'))::INT - 1 END;
CREATE MACRO array_remove(items, unwanted) AS list_filter(items, lambda element: element IS DISTINCT FROM unwanted);
