-- Calls of the functions in sql-functions.sql, and of what applications' views need besides.
SELECT id, total(k), newest(k) FROM t
SELECT id FROM t WHERE total(k) > total(1) OR doubled(n) > 5
SELECT total(k) AS sum, count(*) FROM t GROUP BY total(k)
SELECT k, total(max(n)) AS a, sum(total(n)) AS b, weighted(k) FROM t GROUP BY k
SELECT id, total((SELECT min(k) FROM e)) AS a, total(total(k)::int % 4) AS b FROM t
SELECT label(id) AS a, label(name) AS b, label(price) AS c, label(big % 100) AS d, label('x') AS e FROM t
SELECT label(day) AS a, label(day, '-') AS b, label(day, n => 1) AS c, label(sep => name, x => day) AS d FROM t
SELECT round(ratio * 8, 1) AS own, round(price, 1) AS built_in FROM t
SELECT * FROM ids(2)
SELECT t.id, x FROM t, ids(t.k) x
SELECT t.id, ids(k) FROM t
SELECT id FROM t WHERE id IN (SELECT ids(1))
SELECT * FROM ids(1) WITH ORDINALITY
SELECT * FROM ids(1) LIMIT 1
SELECT t.id AS own, x.* FROM t LEFT JOIN top(t.k, 2) x ON true
SELECT id, name, tags FROM rows_of(3)
SELECT t.id, x.* FROM t, extremes(t.k) x
SELECT id, (extremes(k)).most_n FROM t
SELECT * FROM pairs() AS p (key int, n bigint)
SELECT id, heading(t) FROM t
SELECT either(n, k) AS a, either(name, 'none'::text) AS b, listed(k, n, 3) AS c, listed(VARIADIC ARRAY[n, 1]) AS d FROM t
SELECT ratio_of(n, 0) AS a, ratio_of(1, 0) AS b, ratio_of(100, n) AS c FROM t
SELECT s.high, s.low FROM spans(3) s
SELECT id, timestamp AT TIME ZONE (SELECT current_setting('TIMEZONE')) AS at FROM t
SELECT id, rank() OVER (ORDER BY tags) AS a, rank() OVER (ORDER BY ARRAY[n, k] DESC) AS b, rank() OVER (ORDER BY ARRAY[price, 1]) AS c, rank() OVER (ORDER BY ARRAY[name] || tags) AS d, rank() OVER (ORDER BY ARRAY[ratio]) AS e FROM t
SELECT k, m[1][2] AS a, m[2][1] AS b, cardinality(m) AS c, array_length(m, 2) AS d, m::text AS e, to_jsonb(m) AS f FROM (SELECT k, array_agg(ARRAY[name, id::text] ORDER BY id) AS m FROM t GROUP BY k) x
SELECT id, unnest(ARRAY[ARRAY[n, k], ARRAY[1, 2]]) AS x FROM t
SELECT id, width_bucket(n, ARRAY[0, 2, 10]) AS a, width_bucket(price, ARRAY[0.25, 10]) AS b FROM t
SELECT id, to_date(to_char(day, 'IYYY-IW-ID'), 'iyyy-iw-ID') AS a, to_date('2026-' || k * 13, 'IYYY-IW') AS b, to_date('2024-' || k * 60, 'YYYY-DDD') AS c FROM t
SELECT DISTINCT ON (t.id) t.id, x.n FROM t LEFT JOIN (SELECT DISTINCT ON (k) k, n FROM u ORDER BY k, id) x ON x.k = t.k
SELECT id, U&'a\00A0\\''\+01F600' AS v FROM t
SELECT id, "position"('abc' || id, 'c') AS v FROM t
