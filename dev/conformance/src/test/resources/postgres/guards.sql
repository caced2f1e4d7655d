-- Queries in which an expression would fail for rows that it is not evaluated for, or that never existed.
SELECT id, CASE WHEN n <> 0 THEN (SELECT u.name FROM u WHERE u.id = 10 / t.n) END AS v FROM t
SELECT id, CASE WHEN ref ~ '^[0-9]+$' THEN (SELECT u.name FROM u WHERE u.id = q.ref::int) END AS v FROM (SELECT id, coalesce(nullif(k, 2)::text, 'none') AS ref FROM t) q
SELECT id, CASE WHEN k = 2 THEN -1 WHEN k = 1 THEN 0 ELSE (SELECT count(*) / (t.k - 2) / (t.k - 1) FROM u WHERE u.k = t.k) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN (SELECT sum(12 / (u.k - 2)) FROM u WHERE u.k = t.k) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN (SELECT max(u.id) FROM u WHERE u.k = 2 / (t.k - 2)) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN (SELECT u.id FROM u JOIN e ON e.k = u.k AND e.id > 4 / (t.k - 2) ORDER BY u.id LIMIT 1) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN (SELECT (SELECT count(*) FROM e WHERE e.id = u.id / (t.k - 2)) FROM u WHERE u.id = t.id) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN 4 / (k - 2) IN (SELECT id FROM u) END AS v, CASE WHEN id <> 3 THEN 12 / (id - 3) NOT IN (SELECT id FROM e) END AS w FROM t
SELECT id, CASE WHEN k <> 2 THEN 4 / (k - 2) > ALL (SELECT k FROM u WHERE k < 3) END AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN ARRAY(SELECT g FROM generate_series(1, 4 / (t.k - 2)) g ORDER BY g) END AS v FROM t
SELECT id, CASE WHEN jsonb_typeof(v) = 'array' THEN (SELECT count(*) FROM jsonb_array_elements(v)) END AS n FROM (SELECT id, coalesce(doc -> 'tags', doc) AS v FROM t) q
SELECT id, coalesce(CASE WHEN k = 2 THEN 0 END, (SELECT 4 / (t.k - 2))) AS v FROM t
SELECT id FROM t WHERE k = 2 OR EXISTS (SELECT FROM u WHERE u.id > 20 / (t.k - 2))
SELECT id, k <> 2 AND EXISTS (SELECT FROM u WHERE u.id > 20 / (t.k - 2)) AS v FROM t
SELECT id, CASE WHEN k <> 2 THEN greatest(n, (SELECT u.n FROM u WHERE u.id = 4 / (t.k - 2)), big) END AS v FROM t
SELECT id, CASE WHEN EXISTS (SELECT FROM u WHERE u.k = t.k AND u.k <> 2) THEN (SELECT u.n FROM u WHERE u.id = 4 / (t.k - 2)) END AS v FROM t
SELECT sum((SELECT u.id FROM u WHERE u.id = 4 / (t.k - 2))) FILTER (WHERE k <> 2) AS v FROM t
SELECT k, CASE WHEN count(*) <> 2 THEN (SELECT max(id) FROM u WHERE id < 12 / (count(t.id) - 2)) END AS v FROM t GROUP BY k
SELECT t.id, e.id AS other FROM t LEFT JOIN e ON e.k = CASE WHEN t.k <> 2 THEN (SELECT u.k FROM u WHERE u.id = 4 / (t.k - 2)) END
SELECT k, 100 * count(*) / (SELECT count(*) FROM t) AS percent FROM t GROUP BY k
SELECT k, 100 * count(*) / (SELECT count(*) FROM e) AS percent FROM e GROUP BY k
SELECT k FROM u GROUP BY k HAVING 100 * count(*) / (SELECT count(*) FROM u) > 20
SELECT id, 100 / (SELECT count(*) FROM e other WHERE other.id = e.id) AS v FROM e
SELECT DISTINCT ON ((SELECT u.k FROM u WHERE u.id = t.id)) id FROM t ORDER BY (SELECT u.k FROM u WHERE u.id = t.id), id
SELECT id, (doc - 'a')::text AS rest FROM t
