-- One query a line, over the table typed of PostgresTables.
SELECT * FROM typed
-- Enums and domains
SELECT id, status < 'on the way' AS a, status BETWEEN 'cooking' AND 'delivered'::public.stage AS b, status IN ('placed', 'cooking') AS c, status::text < 'e' AS d, greatest(status, 'cooking'), coalesce(status, 'placed'), status || '!' AS e, status IS DISTINCT FROM 'placed' AS f, nullif(status, 'placed') FROM typed
SELECT k, min(status), max(status), count(DISTINCT status), array_agg(DISTINCT status) AS a, array_agg(id ORDER BY status DESC, id) AS b, percentile_disc(0.5) WITHIN GROUP (ORDER BY status), mode() WITHIN GROUP (ORDER BY status) FROM typed GROUP BY k
SELECT id, status = ANY (steps) AS a, status > ALL (steps) AS b, steps @> '{placed}' AS c, steps < '{cooking}' AS d, array_position(steps, status), array_remove(steps, 'placed'), steps || status AS e, steps::text[] AS f, to_jsonb(steps), steps[1] < status AS g FROM typed
SELECT id, s, rank() OVER (ORDER BY s), max(s) OVER (PARTITION BY k), s > ANY (SELECT status FROM typed WHERE k = 1) AS later FROM typed, unnest(steps) s
SELECT DISTINCT ON (status) status, id FROM typed ORDER BY status, id DESC LIMIT 3
SELECT id, (k / 3.0)::amount AS share, CASE WHEN name = 'placed' THEN name::stage END AS s FROM typed
-- citext
SELECT id, email = 'ANN@x.org' AS a, email = name AS b, email = name::citext AS c, email < 'C' AS d, email LIKE '%@x.ORG' AS e, email ~ '^a' AS f, email IN ('A', 'BO@x.org') AS g, email || name AS h, upper(email), split_part(email, '@', 2), email = ANY (ARRAY[name]::citext[]) AS i, email IS NOT DISTINCT FROM 'A' AS j FROM typed
SELECT lower(email), count(*), grouping(email) FROM typed GROUP BY ROLLUP (email)
SELECT count(DISTINCT email), lower(min(email)) AS least, lower(max(email)) AS most, lower(array_agg(DISTINCT email)::text) AS every FROM typed
SELECT lower(email) FROM (SELECT DISTINCT email FROM typed UNION SELECT 'BO@X.ORG') x
SELECT a.id, b.id AS other, count(*) OVER (PARTITION BY a.email) FROM typed a JOIN typed b USING (email) WHERE a.email IN (SELECT upper(email)::citext FROM typed WHERE k > 1)
-- char(n)
SELECT id, code = 'ab' AS a, code = name AS b, code = name::varchar(9) AS c, code < 'ab' AS d, code LIKE 'a' AS e, code || '|' AS f, concat(code, '|'), length(code), octet_length(code), name::char(2) AS g, code::char AS h, coalesce(code, 'none'), code IN ('a', 'abcd') AS i, to_json(code), code = 'a'::bpchar AS j, code::char(5) = code AS l, CASE WHEN k = 1 THEN name ELSE code END AS m, code = ANY ('{a,ab}') AS n FROM typed
SELECT code, count(*), string_agg(code, ',' ORDER BY id), max(code) FROM typed GROUP BY code
SELECT code::text FROM (SELECT code FROM typed UNION SELECT 'a'::char(2)) x
-- inet
SELECT id, rank() OVER (ORDER BY address), address::text AS a, address << '10.0.0.0/8' AS b, address <<= '10.0.0.0/8'::cidr AS c, address >>= '10.0.0.7' AS d, address && '10.0.0.0/16' AS e, host(address), masklen(address), family(address), network(address), set_masklen(address, 16), address = '0:0::0001/128' AS f, address::cidr AS g, min(address) OVER () FROM typed
-- interval, uuid, and a type that is only carried
SELECT id, took = '1 day' AS a, rank() OVER (ORDER BY took), count(*) OVER (PARTITION BY took), took * 2 AS b, greatest(took, '10 hours'), token = '{0A1B2C3D00004000800000000000000A}' AS c, spot::text, spot IS NULL AS d FROM typed
SELECT extract(epoch FROM took) AS seconds, count(*), sum(took), count(DISTINCT took) AS kinds FROM typed GROUP BY took
SELECT to_jsonb(x) FROM typed x
-- JSON
SELECT id, r.* FROM t, jsonb_to_recordset(jsonb_build_array(coalesce(doc, '{}'), '{"a": "7", "b": null}'::jsonb)) AS r(a int, b jsonb, tags text[])
SELECT id, r.a, s.b, q.tags FROM t, jsonb_to_record(doc) r(a numeric(5, 1)), json_to_record(doc::json) AS s(b text), json_to_recordset(json_build_array(coalesce(doc, '{}'))) AS q(tags json)
SELECT id, jsonb_path_query(doc, '$.tags[*] ? (@ != "y")') FROM t
SELECT id, (SELECT coalesce(jsonb_agg(x), '[]') FROM (SELECT u.id, u.name FROM u WHERE u.k = t.k ORDER BY u.id DESC LIMIT 2) x) FROM t WHERE id < 8
SELECT id, pg_typeof(status)::text AS a, pg_typeof(email)::text AS b, pg_typeof(ARRAY['2026-01-01'::timestamptz])::text AS c, array_position(enum_range(NULL::stage), status) FROM typed
-- char(n) among other types of text
SELECT concat(code, '|') FROM (SELECT code FROM typed UNION SELECT code FROM typed WHERE k > 1) x
SELECT concat(code, '|') FROM (SELECT code FROM typed UNION SELECT 'other '::text UNION SELECT 'z'::char(2)) x
SELECT concat(name, '|') FROM (SELECT name FROM typed UNION SELECT code FROM typed) x
SELECT concat(code, '|') FROM (SELECT code FROM typed EXCEPT SELECT name FROM typed) x
SELECT id, concat(coalesce(code, name), '|', coalesce(name, code), '|', CASE WHEN k = 1 THEN code ELSE name END, '|', CASE WHEN k = 1 THEN name ELSE code END, '|') FROM typed
-- Bits and subscripts
SELECT k, bit_or(id), bit_and(id) FILTER (WHERE id > 2), bit_or(k::smallint) AS small FROM typed GROUP BY k
SELECT id, bit_or(k) OVER (ORDER BY id), array_replace(steps, 'placed', status), array_positions(steps, status) FROM typed
SELECT id, i, steps[i] FROM typed, generate_subscripts(steps, 1) i
SELECT code FROM typed UNION SELECT 'z'::char(2) UNION SELECT NULL
SELECT code, k FROM typed UNION ALL SELECT 'z', 0 UNION ALL SELECT name::char(9), k FROM typed
SELECT code FROM typed WHERE id IN (SELECT min(id) FROM typed GROUP BY code) UNION SELECT 'other'
