-- One query a line, over the tables of PostgresTables.

-- Names
SELECT ID, T.Name AS "Full Name", timestamp, day, n value, k AS select FROM public.T
SELECT n + 1, n::text, 'a'::text, upper(name), CASE WHEN flag THEN 1 END, (SELECT max(k) FROM u), EXISTS (SELECT FROM e), ARRAY[k], tags[1], extract(year FROM day), trim(name), 1.5::real FROM t
SELECT x.*, 'text' AS a, NULL AS b, true FROM t AS x (key, kind)
TABLE u
SELECT 1 AS one, 'a' AS a
VALUES (1, 'a'), (2.5, NULL)
SELECT v.label, count(*) FROM t JOIN (VALUES (1, 'one'), (2, 'two')) AS v (k, label) USING (k) GROUP BY 1

-- Groups
SELECT date_trunc('day', timestamp) AS day, count(*), sum(n) FROM t GROUP BY 1 ORDER BY 1
SELECT upper(name) AS town, round(avg(n)::numeric, 2) AS mean, var_samp(id) AS spread FROM t GROUP BY town
SELECT k + 1 AS next, (k + 1) * 2 AS twice, sum(big), avg(big), sum(price) AS total, avg(ratio) AS mean, min(name), max(day) FROM u GROUP BY k + 1 HAVING count(*) > 1
SELECT t.id, t.name, count(u.id) FROM t LEFT JOIN u ON u.k = t.k GROUP BY t.id
SELECT count(*), sum(n), avg(price), max(name) FROM t WHERE id < 0
SELECT 1 AS one FROM t HAVING count(*) > 3
SELECT 'all' AS label, count(*) FROM t GROUP BY 1
SELECT k, flag, grouping(k, flag), count(*) FROM t GROUP BY CUBE (k, flag)
SELECT k, upper(name), sum(price) FROM t GROUP BY GROUPING SETS ((k), (2), ())
SELECT k, count(DISTINCT name) AS a, sum(DISTINCT n), avg(DISTINCT n), count(*) FILTER (WHERE flag), bool_and(flag), bool_or(n > 1), every(n < 9) FROM t GROUP BY k
SELECT count(DISTINCT (CASE WHEN flag THEN n ELSE n * 1.0 END, k)) AS kinds, count(DISTINCT (n / 2.0, k)) AS halves FROM t
SELECT k, variance(n), var_pop(price), stddev(price), stddev_samp(ratio), stddev_pop(n), var_samp(ratio) FROM t GROUP BY k
SELECT corr(n, id), covar_pop(n, id), covar_samp(price, id), regr_slope(n, id), regr_intercept(n, id), regr_count(n, id), regr_r2(n, id), regr_avgx(n, id), regr_avgy(n, id), regr_sxx(n, id), regr_sxy(n, id), regr_syy(n, id) FROM t
SELECT k, percentile_cont(0.5) WITHIN GROUP (ORDER BY price), percentile_disc(0.25) WITHIN GROUP (ORDER BY name DESC), mode() WITHIN GROUP (ORDER BY n) FROM t GROUP BY k
SELECT k, string_agg(name, ',' ORDER BY id DESC), array_agg(n ORDER BY price, id), string_agg(DISTINCT name, '/') AS names, array_agg(DISTINCT n) AS numbers, array_agg(id ORDER BY id) FILTER (WHERE n > 2) AS some_ids FROM t GROUP BY k
SELECT k, cardinality(array_agg(n)), length(string_agg(name, ', ')) FROM t GROUP BY k
SELECT k, json_agg(n ORDER BY id), jsonb_agg(doc ORDER BY id), json_object_agg(id, name ORDER BY id), jsonb_object_agg(id, price) FROM t GROUP BY k
SELECT k, (max(timestamp) - min(timestamp))::text AS span, sum(timestamp - day)::text, avg(timestamp - day)::text, max(timestamp - day)::text FROM t GROUP BY k
SELECT doc -> 'b' AS b, doc ->> 'a' AS a, count(*) FROM t GROUP BY 1, 2
SELECT tags, count(*) FROM t GROUP BY tags
SELECT CASE WHEN n IN (1, 2) THEN 'low' WHEN n BETWEEN 3 AND 10 THEN 'mid' ELSE 'other' END AS size, coalesce(name, '?') AS name, count(*) FROM t GROUP BY size, 2
SELECT k, (SELECT count(*) FROM u WHERE u.k = t.k) AS others FROM t GROUP BY k HAVING sum(n) > (SELECT min(n) FROM e)

-- Order, limits and DISTINCT
SELECT id FROM t ORDER BY price, id LIMIT 4
SELECT id, name FROM t ORDER BY name DESC, 1 OFFSET 2 FETCH FIRST 3 ROWS ONLY
SELECT k, count(*) AS n FROM t GROUP BY k ORDER BY sum(price) DESC NULLS LAST, n, k LIMIT 2
SELECT id FROM t ORDER BY timestamp - day DESC, id LIMIT 3
SELECT DISTINCT k, flag FROM t ORDER BY flag, k LIMIT 5
SELECT DISTINCT ON (k) k, id FROM t ORDER BY k, timestamp DESC, id
SELECT DISTINCT ON (upper(name), flag) id FROM u ORDER BY flag, upper(name), price, id LIMIT 5
SELECT DISTINCT ON (k) k FROM e
SELECT * FROM (SELECT id, row_number() OVER (PARTITION BY k ORDER BY price DESC, id) AS place FROM t) ranked WHERE place <= 2
SELECT count(*) FROM (SELECT id FROM t LIMIT 3) some_rows

-- Windows
SELECT id, price / nullif(sum(price) OVER (PARTITION BY k), 0) AS share, ntile(2) OVER (ORDER BY id) AS half FROM t
SELECT id, avg(price) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING), sum(n) OVER (ORDER BY id ROWS 2 PRECEDING) FROM t
SELECT id, rank() OVER w, dense_rank() OVER w, percent_rank() OVER w, cume_dist() OVER w, count(*) OVER w FROM t WINDOW w AS (PARTITION BY flag ORDER BY n)
SELECT id, lag(name) OVER w, lead(n, 2, 0) OVER w, lag(price, -1, 1) OVER w AS next, lag(n, 1, k) OVER w AS fallback FROM t WINDOW p AS (PARTITION BY k), w AS (p ORDER BY id)
SELECT id, first_value(n) OVER w, last_value(n) OVER w, nth_value(name, 2) OVER w, last_value(name) OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) AS final FROM t WINDOW w AS (PARTITION BY k ORDER BY id)
SELECT id, sum(n) OVER (ORDER BY timestamp RANGE BETWEEN interval '1 day' PRECEDING AND CURRENT ROW), count(*) OVER (ORDER BY n RANGE BETWEEN 2 PRECEDING AND 3 FOLLOWING), max(n) OVER (ORDER BY day RANGE '40 days' PRECEDING) FROM t
SELECT k, sum(count(*)) OVER (), rank() OVER (ORDER BY max(price) DESC) FROM t GROUP BY k
SELECT id, count(*) FILTER (WHERE flag) OVER (PARTITION BY k), stddev(n) OVER (), array_agg(n) OVER (ORDER BY id), string_agg(name, ',') OVER (ORDER BY id) FROM t
SELECT row_number() OVER () FROM t
SELECT id, extract(epoch FROM timestamp - lag(timestamp) OVER (ORDER BY id)) AS gap FROM e

-- Joins and subqueries
SELECT k, t.id, u.id AS other FROM t FULL JOIN u USING (k)
SELECT * FROM (SELECT id, k FROM t) a NATURAL LEFT JOIN (SELECT id::bigint, name FROM u) b
SELECT a.id, b.id AS b, c.id AS c FROM e a, t b RIGHT JOIN u c ON b.id = c.id WHERE a.id = 1
SELECT a.id, c.name FROM t a LEFT JOIN (u b JOIN e c ON b.k = c.id) ON a.id = b.id
SELECT t.id, u.id AS other FROM t JOIN u ON t.name IS NOT DISTINCT FROM u.name AND t.price = u.price
SELECT id FROM t WHERE (k, n) IN (SELECT k, n FROM u) OR n > ALL (SELECT n FROM e WHERE n < 5)
SELECT id, n = ANY (SELECT big FROM u) AS a, n < ALL (SELECT n FROM u) AS b, n >= ANY (SELECT n FROM u WHERE id < 0) AS c FROM t
SELECT id FROM t WHERE k <= ALL (SELECT k FROM e WHERE flag)
SELECT id FROM t WHERE n NOT IN (SELECT price FROM u WHERE price IS NOT NULL)
SELECT id, (SELECT avg(price) FROM u WHERE u.k = t.k), ARRAY(SELECT e.id FROM e WHERE e.k = t.k ORDER BY e.id DESC) FROM t
SELECT id, price / (SELECT sum(price) FROM u) AS share, round((SELECT avg(n) FROM u WHERE u.k = t.k), 1) FROM t
SELECT id, upper((SELECT max(name) FROM u WHERE u.k = t.k)), (EXISTS (SELECT FROM e WHERE e.n = t.n))::text, to_json(k IN (SELECT id FROM u)) FROM t
SELECT k, sum(price) / (SELECT sum(price) FROM t) AS share FROM t GROUP BY k
SELECT k, sum((SELECT count(*) FROM u WHERE u.k = t.n)), jsonb_object_agg(id, (SELECT array_agg(e.id ORDER BY e.id) FROM e WHERE e.k = t.k)) FROM t GROUP BY k
SELECT (SELECT max(n) FROM u WHERE u.k = t.k) AS top, count(*) FROM t GROUP BY 1
SELECT id, coalesce((SELECT max(price) FROM u WHERE u.k = t.k), 0), greatest(n, (SELECT min(n) FROM e)) FROM t WHERE day >= (SELECT max(timestamp) FROM e) - interval '2 months'
SELECT id, (SELECT count(*) + 1 FROM u WHERE u.k = t.n) AS a, (SELECT coalesce(sum(n), 0) FROM u WHERE u.k = t.n) AS b, (SELECT count(*) FROM u WHERE u.k = t.n HAVING count(*) < 2) FROM t
SELECT t.id, c.* FROM t LEFT JOIN LATERAL (SELECT count(*), max(name) FROM u WHERE u.k = t.n) c ON true
SELECT id, EXISTS (SELECT max(n) FROM u WHERE u.k = t.n), 0 IN (SELECT count(*) FROM u WHERE u.k = t.n) AS empty, k > ALL (SELECT n FROM u WHERE u.k = t.n) AS above FROM t
SELECT id FROM t WHERE k IN (SELECT k FROM u WHERE flag) AND NOT EXISTS (SELECT FROM e WHERE e.flag AND e.n = t.n AND NOT t.flag)
SELECT t.id, x FROM t, LATERAL (SELECT n * 2 AS x) doubled, LATERAL upper(name) WHERE upper <> ''
SELECT t.id, c.n FROM t, LATERAL (SELECT count(*) AS n FROM u WHERE u.k = t.k) c
SELECT s.id, b.id AS best FROM t s, LATERAL (SELECT id FROM u WHERE u.id >= s.id ORDER BY n DESC, id LIMIT 1) b
SELECT s.id, b.name FROM t s LEFT JOIN LATERAL (SELECT name FROM u WHERE u.k = s.k ORDER BY price, id LIMIT 2) b ON true
SELECT id, (SELECT name FROM u WHERE u.k = t.k ORDER BY timestamp DESC, id LIMIT 1) FROM t

-- Set operations and WITH
SELECT k, NULL AS a, 'x' AS b FROM t UNION SELECT price, day, name FROM u
SELECT k FROM t UNION ALL SELECT n FROM u INTERSECT SELECT id FROM e ORDER BY 1 DESC LIMIT 7
SELECT name FROM t EXCEPT ALL SELECT name FROM e
WITH t AS (SELECT k, n FROM u), sums (k, total) AS MATERIALIZED (SELECT k, sum(n) FROM t GROUP BY k) SELECT * FROM sums JOIN t USING (k)
WITH RECURSIVE below AS (SELECT id, 0 AS depth FROM t WHERE id < 3 UNION ALL SELECT s.id, depth + 1 FROM t s JOIN below b ON s.k = b.id AND s.id > b.id) SELECT name, depth FROM below JOIN t USING (id)
WITH RECURSIVE reach (id) AS (SELECT 1 UNION SELECT t.k FROM t JOIN reach ON t.id = reach.id) SELECT * FROM reach

-- Functions that return rows
SELECT id, unnest(tags) FROM t
SELECT tag, count(*) FROM t, unnest(tags) AS tag GROUP BY tag
SELECT id, x.* FROM t LEFT JOIN LATERAL unnest(tags) WITH ORDINALITY AS x (tag, place) ON true
SELECT * FROM generate_series(1, 5) AS n
SELECT id, generate_series(1, k) FROM t
SELECT s, count(t.id) FROM generate_series(0.5, 3, 0.75) s LEFT JOIN t ON t.price > s GROUP BY s
SELECT d::date, count(t.id) FROM generate_series(date '2026-03-07', date '2026-03-10', interval '1 day') d LEFT JOIN t ON t.timestamp::date = d GROUP BY 1
SELECT id, value, jsonb_array_elements_text(doc -> 'tags') FROM t, jsonb_array_elements(doc -> 'tags')
SELECT id, x, y FROM t, json_array_elements(doc::json -> 'tags') x, json_array_elements_text(doc::json -> 'tags') y
SELECT id, a.key, a.value, b.value AS text FROM t, jsonb_each(doc) a JOIN jsonb_each_text(doc) b USING (key)
SELECT id, a.value::text, b.key FROM t CROSS JOIN json_each(doc::json) a, json_each_text(doc::json) b
SELECT id, jsonb_object_keys(doc), key FROM t, json_object_keys(doc::json) key
SELECT id, word, regexp_matches(name, '([a-z])(.)', 'g') FROM t, regexp_split_to_table(name, '\s+') word
SELECT id, unnest(regexp_matches(name, '(.)(.)', 'g')) FROM t
SELECT id, string_to_table(name, 'o') FROM t
SELECT k, unnest(array_agg(n)) FROM t GROUP BY k

-- XML, money, and functions that return rows side by side
SELECT id, xpath('/a/b/text()', ('<a><b>' || name || ' &lt;</b><b/><b>2</b></a>')::xml)::text[] AS texts, (xpath('count(//b) * 1.5', ('<a><b>' || k || '</b></a>')::xml))[1]::text AS count FROM t
SELECT id, (xpath('/p:a/p:b', ('<?xml version="1.0"?><a xmlns="urn:x" xmlns:q="urn:q" xmlns:z="urn:z"><b c="&quot;' || id || '" q:d="1"><q:e/><!-- f --><![CDATA[<]]></b></a>')::xml, '{{p,urn:x},{"o", "urn:o"}}'))[1]::text AS node FROM t
SELECT id, unnest(xpath('//@n:v | //c', ('<a xmlns:m="urn:m" m:v="' || id || '&amp;"><c>é</c></a>')::xml, ARRAY[ARRAY['n', 'urn:m']]))::varchar(20) AS found, (xpath('string(/a) = "x"', '<a>x</a>'))[1]::text AS test FROM t
SELECT id, xpath('b', ('<a><b>' || id || '</b></a>')::xml)::text AS relative, ('a <b/> ' || id)::xml::text AS fragment FROM t
SELECT id, (id || '.255')::money::numeric AS amount FROM t
SELECT id, unnest(tags) AS tag, generate_series(1, k) AS step, upper(unnest(tags)) FROM t
SELECT id, (SELECT array_agg(u.name ORDER BY u.id) FROM u WHERE u.k = t.k GROUP BY u.k) AS names FROM t

-- Windows whose keys the planner reduces, and windows over subqueries
SELECT count(*) OVER () FROM t
SELECT id, rank() OVER (ORDER BY one), sum(n) OVER (PARTITION BY one ORDER BY coalesce(2.5, price)) FROM (SELECT id, n, price, 1 AS one FROM t) x
SELECT DISTINCT ON (one) one, CASE WHEN false THEN n ELSE 2 END AS two FROM (SELECT n, 1 AS one FROM u) x ORDER BY one, two
SELECT id, sum((SELECT count(*) FROM e WHERE e.k = t.k)) OVER (ORDER BY id), rank() OVER (ORDER BY (SELECT max(n) FROM u WHERE u.k = t.k)) FROM t ORDER BY 2, id LIMIT 5
SELECT sum(big) AS total FROM t UNION SELECT price FROM u
SELECT id, (SELECT x FROM unnest(ARRAY[n, k, id]) x LIMIT 1) AS first, ARRAY(SELECT x FROM unnest(ARRAY[n, k, id]) x OFFSET 1) AS rest FROM t
SELECT id, x, row_number() OVER (PARTITION BY id), sum(x) OVER (PARTITION BY id ROWS UNBOUNDED PRECEDING) FROM t, unnest(ARRAY[n, k, id]) x WHERE id = 1
SELECT id, y.* FROM t, LATERAL (SELECT x, lag(x) OVER (), array_agg(x) OVER () FROM unnest(ARRAY[n, k, id]) x) y
SELECT id, y.x FROM t, LATERAL (SELECT DISTINCT ON (x > 2) x FROM unnest(ARRAY[n, k, id]) x) y
SELECT id, (SELECT string_agg(x::text, ',') FROM unnest(ARRAY[n, k, id]) x), ARRAY(SELECT x FROM unnest(ARRAY[n, k, id]) x WHERE x > k) FROM t
SELECT id, (SELECT -g FROM generate_series(1, k) g LIMIT 1) AS first FROM t, unnest(ARRAY[n, k, id]) x

-- Rows as values
SELECT to_jsonb(r1), row_to_json(r1.*)::text AS written, r1::text, (r1).n, r1 IS NOT NULL AS complete FROM t r1
SELECT k, jsonb_agg(to_jsonb(r1) ORDER BY id)::text AS notes, jsonb_object_agg(id, r1) FROM u r1 GROUP BY k
SELECT t.id, to_jsonb(r1) AS a, to_jsonb(e) AS b, e IS NULL AS missing FROM t LEFT JOIN u r1 ON r1.id = t.n LEFT JOIN e ON e.id = t.n
SELECT to_json(r1)::text AS a, r2::text, r1 IS NULL AS empty FROM (SELECT k FROM t) r1 FULL JOIN (SELECT n FROM e) r2 ON k = n
SELECT t.k, count(r1), count(DISTINCT r1.*) AS kinds, jsonb_agg(r1 ORDER BY r1.n, t.id), sum((SELECT max(k) FROM u)) FROM t LEFT JOIN (SELECT n, flag FROM e WHERE flag) r1 ON r1.n = t.n GROUP BY 1
SELECT id, to_jsonb(r1) FROM t LEFT JOIN LATERAL (SELECT name FROM u WHERE u.k = t.k ORDER BY id LIMIT 1) r1 ON true
SELECT row_to_json(ROW(1, r1, r1.*, NULL))::text, ROW(name, (k, 'a\"b'))::text, jsonb_build_object('r', r1), to_jsonb(k), (k, name) IS NULL AS empty FROM (SELECT k, name FROM t) r1, (SELECT 1) k
SELECT id, (SELECT jsonb_agg(r1 ORDER BY r1.id) FROM (SELECT id, name FROM u WHERE u.k = t.k) r1) AS others FROM t
SELECT x.* FROM (SELECT id, name FROM t) r1, LATERAL (SELECT r1.*) x
SELECT x.* FROM (SELECT id, k FROM t) r1, LATERAL (SELECT r1.*, count(*), to_jsonb(r1) FROM u WHERE u.k = r1.k) x

-- Aliases of joins
SELECT r1.* FROM ((SELECT id, k FROM t) a FULL JOIN (SELECT n, k FROM u) b USING (k)) r1 (key, one)
SELECT t.id, r1.k, r1.m FROM t LEFT JOIN ((SELECT k FROM u) t JOIN (SELECT n AS m FROM e) b ON t.k = b.m) AS r1 ON r1.k = t.id
SELECT r1.k, t.id, to_jsonb(r1) FROM t JOIN u USING (k) AS r1

-- Repeated grouping sets
SELECT k, flag, grouping(flag, k), count(*) FROM t r1 GROUP BY GROUPING SETS ((flag), (k, flag), (flag, k), (), (k), (), (flag), ()) HAVING count(*) > 1
SELECT k, sum(n) FROM u r1 GROUP BY k, ROLLUP (k)
SELECT count(*) FROM t r1 WHERE n > 5000 GROUP BY GROUPING SETS ((), ())

-- Correlated windows and limits
SELECT id, x.t, x.n FROM u r1, LATERAL (SELECT t, row_number() OVER (ORDER BY t) AS n FROM unnest(tags) t) x
SELECT r1.id, (SELECT 1 FROM u s WHERE s.k = r1.id LIMIT 1) AS has FROM t r1
SELECT k, (SELECT count(*) FROM u WHERE u.n < max(t.n)) FROM t GROUP BY k
SELECT (SELECT max((SELECT u.n FROM u WHERE u.id = t.id))) FROM t
SELECT k IN (SELECT n FROM u) AS found, count(*) FROM t GROUP BY k IN (SELECT n FROM u)
SELECT id, n = ALL (SELECT n FROM u WHERE u.k = t.k) AS a, (k, n) < ANY (SELECT k, n FROM e) AS b, name LIKE ANY (SELECT name || '%' FROM u WHERE k = 1) AS c FROM t
SELECT id, k FROM t ORDER BY k FETCH FIRST 2 ROWS WITH TIES
SELECT k, flag, count(*) FROM t GROUP BY DISTINCT ROLLUP (k, flag), ROLLUP (k)
SELECT a, b, count(*) FROM (SELECT k AS a, k AS b FROM t) x GROUP BY GROUPING SETS (a, b)
SELECT id, row_number() OVER (PARTITION BY k), lag(n, k, -1) OVER (PARTITION BY k) FROM (SELECT * FROM t ORDER BY k, id DESC) x
SELECT name FROM (SELECT * FROM t ORDER BY id DESC) x WHERE k > 1 LIMIT 3
SELECT k, percentile_disc(ARRAY[0.25, 0.5]) WITHIN GROUP (ORDER BY n), float8(count(*)), float4(k), int2(k), int4(k), int8(k), text(k) FROM t GROUP BY k
SELECT id, unnest(tags), rank() OVER (ORDER BY k), (k, n) IS DISTINCT FROM (1, NULL) AS differs FROM t
WITH RECURSIVE a AS (SELECT k FROM b), b AS (SELECT k FROM t) SELECT k FROM a
SELECT id, (r).k, r IS NULL AS empty, r IS NOT NULL AS filled, num_nulls(r) FROM (SELECT t.id, x AS r FROM t LEFT JOIN (SELECT k, n FROM u) x ON x.n IS NOT DISTINCT FROM t.n) y
SELECT k, ((array_agg(t ORDER BY id DESC))[1]).name FROM t GROUP BY k
SELECT x::text, count(*) OVER (ORDER BY x RANGE BETWEEN 'inf' PRECEDING AND 'inf' PRECEDING) AS a, count(*) OVER (ORDER BY x DESC RANGE BETWEEN 'inf' PRECEDING AND 'inf' FOLLOWING) AS b FROM (SELECT ratio * 'inf' FROM t UNION ALL SELECT ratio FROM u) v (x)
SELECT u.id, z1.* FROM u, LATERAL (SELECT u.flag, count(*) FROM t GROUP BY ROLLUP (u.flag)) z1
SELECT u.id, z1.* FROM u LEFT JOIN LATERAL (SELECT NOT u.flag AS f, u.k + 1 AS k, count(*) FROM t WHERE u.k = 1 GROUP BY ROLLUP (u.flag, u.k + 1)) z1 ON true
SELECT 1 AS z1 FROM (SELECT n FROM t ORDER BY id LIMIT 4) r ORDER BY 1 LIMIT 2 OFFSET 1
SELECT z1.* FROM (SELECT DISTINCT k, flag FROM u) o, LATERAL (SELECT o.*, max(o.k + t.id), (SELECT o.k) AS inner_k FROM t GROUP BY CUBE (o.k, o.flag) HAVING o.flag IS NULL) z1

-- Fields of documents above joins
SELECT t.id, u.id AS other, t.doc ->> 'a' AS a, coalesce(u.doc -> 'b' ->> 'c', 'none') AS c FROM t JOIN u ON u.id = t.k JOIN e ON e.n = t.n
SELECT t.id, t.doc #>> '{tags,0}' AS tag, coalesce(u.doc ->> 'a', 'none') AS a FROM t LEFT JOIN u ON u.id = t.k
SELECT t.doc ->> 'a' AS a, count(u.doc -> 'tags' -> 0), max(t.doc ->> u.name) FROM t RIGHT JOIN u ON u.k = t.k GROUP BY 1
SELECT id, doc -> 'tags' AS tags FROM t WHERE k NOT IN (SELECT id FROM u WHERE flag) AND n > 0.5 * (SELECT avg(n) FROM u)

-- Texts that are PostgreSQL's to the character
SELECT k, json_agg(s ORDER BY id)::text AS lines FROM (SELECT id, k FROM t) s GROUP BY k
SELECT id, xpath('/a/b', ('<a><b z="' || id || '" a="2"><c y="" x=""/></b></a>')::xml)::text AS node FROM t
SELECT k, avg(id)::text AS mean, (sum(id::money) / 7)::numeric AS share FROM t GROUP BY k
