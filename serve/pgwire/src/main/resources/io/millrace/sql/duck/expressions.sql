-- PostgreSQL's functions on values. Calls sends a call of NAME to postgres_NAME where DuckDB has a NAME with another meaning.
-- Types are told apart with typeof, which the optimizer folds: overloads by type fail on aggregates and on columns of an outer query.

-- Text forms. as_text is a cast to text, and as_output is what a client would receive.
CREATE MACRO text_by_type(given, kinds) AS CASE WHEN typeof(given) !~ kinds THEN given::TEXT
  WHEN strlen(given::TEXT) > getvariable('value_bytes') THEN raise_error('OUT_OF_MEMORY', 'millrace: value too large')
  ELSE millrace_text(typeof(given), given::TEXT) END;
CREATE MACRO as_text(given) AS text_by_type(given, '^(DOUBLE|FLOAT|BLOB|INTERVAL|[A-Z ]+(\([\d,]+\))?\[])$');
CREATE MACRO as_output(given) AS text_by_type(given, '^(BOOLEAN|DOUBLE|FLOAT|BLOB|INTERVAL|[A-Z ]+(\([\d,]+\))?\[])$');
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
CREATE MACRO postgres_split_part(given, separator, place) AS
  CASE WHEN place::BIGINT = 0 THEN raise_error('BAD_SETTING', 'field position must not be zero')
    WHEN separator::TEXT = '' THEN left(given, CASE WHEN abs(place::BIGINT) = 1 THEN 2147483647 ELSE place::BIGINT * 0 END)
    ELSE split_part(given, separator::TEXT, place::BIGINT) END;
CREATE MACRO postgres_string_to_array(given, separator) AS
  CASE WHEN given = '' THEN [] WHEN separator = '' AND given IS NOT NULL THEN [given::TEXT] ELSE string_split(given, coalesce(separator, '')) END;
CREATE MACRO postgres_to_hex(given) AS lower(CASE WHEN typeof(given) = 'INTEGER' THEN right(to_hex(given), 8) ELSE to_hex(given) END);
CREATE MACRO postgres_octet_length(given) AS
  CASE WHEN typeof(given) = 'BLOB' THEN octet_length(TRY_CAST(given::TEXT AS BLOB)) ELSE strlen(given::TEXT) END;
CREATE MACRO postgres_encode(given) AS encode(given), (given, form) AS CASE lower(form) WHEN 'hex' THEN lower(hex(given::BLOB))
  WHEN 'base64' THEN regexp_replace(to_base64(given::BLOB), '.{76}', '\0' || chr(10), 'g')
  ELSE raise_error('NOT_SUPPORTED', 'encode supports hex and base64') END;
CREATE MACRO postgres_decode(given) AS decode(given), (given, form) AS CASE lower(form) WHEN 'hex' THEN unhex(given::TEXT)
  WHEN 'base64' THEN from_base64(replace(given::TEXT, chr(10), '')) ELSE raise_error('NOT_SUPPORTED', 'decode supports hex and base64')::BLOB END;
CREATE MACRO convert_from(given, form) AS
  CASE WHEN form ~ '(?i)^utf-?8$' THEN decode(given) ELSE raise_error('NOT_SUPPORTED', 'convert_from supports UTF8') END;
CREATE MACRO convert_to(given, form) AS
  CASE WHEN form ~ '(?i)^utf-?8$' THEN encode(given) ELSE raise_error('NOT_SUPPORTED', 'convert_to supports UTF8')::BLOB END;
CREATE MACRO initcap(given) AS
  array_to_string([upper(part[1]) || lower(part[2:]) FOR part IN regexp_extract_all(given, '[\pL\pN]+|[^\pL\pN]+')], '');
CREATE MACRO quote_literal(given) AS [CASE WHEN contains(plain, '\') THEN 'E''' ELSE '''' END
  || replace(replace(plain, '\', '\\'), '''', '''''') || '''' FOR plain IN [as_text(given)]][1];
CREATE MACRO quote_nullable(given) AS coalesce(quote_literal(given), 'NULL');

-- Numbers
CREATE MACRO postgres_pg_size_pretty(size) AS [[
  round(bytes / 1024 ^ (place - 1))::HUGEINT || ' ' || ['bytes', 'kB', 'MB', 'GB', 'TB', 'PB'][place]
  FOR place IN [1, 2, 3, 4, 5, 6] IF round(abs(bytes) / 1024 ^ (place - 1)) < 10240][1] FOR bytes IN [size::DOUBLE]][1];

-- The sum of bigints is numeric, and dividing it gives a fraction. The branch that is never taken widens only that type.
CREATE MACRO as_summand(given) AS CASE WHEN true THEN given ELSE millrace_sum_type(given) END;

-- Dates and times. PostgreSQL's seconds and milliseconds have a fraction.
CREATE MACRO second_field(given) AS date_part('microseconds', given)::DECIMAL(9, 0) * 0.000001;
CREATE MACRO millisecond_field(given) AS date_part('microseconds', given)::DECIMAL(9, 0) * 0.001;
CREATE MACRO any_field(field, given) AS CASE WHEN field::TEXT ~ '(?i)^s(ec(ond)?s?)?$' THEN second_field(given)
  WHEN field::TEXT ~ '(?i)^(ms|millisec)' THEN millisecond_field(given) ELSE date_part(field::TEXT, given)::DOUBLE END;
CREATE MACRO postgres_date_trunc
  (field, given) AS date_trunc(field::TEXT, given),
  (field, given, zone) AS timezone(zone::TEXT, date_trunc(field::TEXT, timezone(zone::TEXT, given)));
CREATE MACRO make_interval(years := 0, months := 0, weeks := 0, days := 0, hours := 0, mins := 0, secs := 0) AS
  to_months((12 * years + months)::INT) + to_days((7 * weeks + days)::INT) + to_minutes((60 * hours + mins)::BIGINT) + to_seconds(secs::DOUBLE);

-- Arrays
CREATE MACRO postgres_array_length(items) AS len(items), (items, dimension) AS CASE WHEN dimension = 1 THEN nullif(len(items), 0)::INT END;
CREATE MACRO array_lower(items, dimension) AS CASE WHEN dimension = 1 AND len(items) > 0 THEN 1 END;
CREATE MACRO array_upper(items, dimension) AS postgres_array_length(items, dimension);
CREATE MACRO array_ndims(items) AS CASE WHEN len(items) > 0 THEN len(string_split(typeof(items), '[]'))::INT - 1 END;
CREATE MACRO array_remove(items, unwanted) AS list_filter(items, lambda element: element IS DISTINCT FROM unwanted);
CREATE MACRO array_replace(items, unwanted, wanted) AS [if(element IS NOT DISTINCT FROM unwanted, wanted, element) FOR element IN items];
CREATE MACRO array_positions(items, wanted) AS
  list_filter(list_transform(items, lambda element, place: if(element IS NOT DISTINCT FROM wanted, place::INT, NULL)), lambda place: place > 0);

-- JSON
CREATE MACRO json_typeof(given) AS replace(regexp_replace(lower(json_type(given::JSON)), 'u?bigint|double', 'number'), 'varchar', 'string');
CREATE MACRO json_of_kind(given, kind) AS CASE WHEN json_type(given::JSON) <> upper(kind)
  THEN raise_error('BAD_SETTING', 'the JSON value is not an ' || kind)::JSON ELSE given::JSON END;
CREATE MACRO postgres_json_array_length
  (given) AS json_array_length(json_of_kind(given, 'array'))::INT,
  (given, path) AS json_array_length(given, path);
CREATE MACRO json_array_elements(given) AS unnest(json_extract(json_of_kind(given, 'array'), '$[*]'));
CREATE MACRO json_array_elements_text(given) AS unnest(json_extract_string(json_of_kind(given, 'array'), '$[*]'));
CREATE MACRO json_object_keys(given) AS unnest(json_keys(json_of_kind(given, 'object')));
