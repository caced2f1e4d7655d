-- For a database whose default collation is en-US. A query has one line, and shows no spelling that a group may choose.
SELECT id, name FROM t ORDER BY name, id LIMIT 5
SELECT id, name FROM t ORDER BY name COLLATE "C" DESC, id LIMIT 5
SELECT min(name) AS a, max(name) AS b, min(name COLLATE "C") AS c, max(name COLLATE "sv-x-icu") AS d FROM t
SELECT id, name < 'B' AS a, name < 'B' COLLATE "C" AS b, name BETWEEN 'A' AND 'f' AS c, name || 'x' > 'S' AS d, doc ->> 'a' < 'B' AS e FROM t
SELECT id, greatest(name, 'B') AS a, least(name, 'B' COLLATE "POSIX") AS b, ARRAY[name] < ARRAY['B'] AS c, 'Y' > ALL (tags) AS d, (name, id) > ('B', 3) AS e FROM t
SELECT id, upper(name || E'\u00DF') AS a, upper(name COLLATE "C") AS b, upper(name || 'i' COLLATE "tr-x-icu") AS c, initcap(name || ' o''neil 1st') AS d, initcap(name || ' o''neil' COLLATE "C") AS e FROM t
SELECT id, name ILIKE E'\u00C9' AS a, name COLLATE "C" ILIKE E'\u00C9' AS b FROM t
SELECT DISTINCT ON (name) name, id FROM t ORDER BY name, id
SELECT k, string_agg(name, ',' ORDER BY name) AS a, string_agg(DISTINCT name, ',') AS b, array_agg(DISTINCT name ORDER BY name DESC) AS c FROM t GROUP BY k
SELECT percentile_disc(0.8) WITHIN GROUP (ORDER BY name) AS a, mode() WITHIN GROUP (ORDER BY name) AS b FROM t
SELECT id, rank() OVER (ORDER BY name) AS a, max(name) OVER (PARTITION BY k) AS b, rank() OVER (ORDER BY name COLLATE "C") AS c FROM t
SELECT id FROM t WHERE name > ALL (SELECT name FROM u WHERE name < 'o')
SELECT id FROM (SELECT id, name COLLATE "C" AS c FROM t) s WHERE upper(c) || 'x' < 'a' AND c::varchar(3) < 'a'
SELECT id FROM (SELECT id, name COLLATE "C" AS c FROM t UNION ALL SELECT id + 100, name FROM u) s WHERE c < 'a'
SELECT id, code < 'B' AS a, email < 'B' AS b, status::text < 'D' AS c, email = 'ANN@X.ORG' AS d FROM typed
SELECT min(code) AS a, max(code) AS b, lower(max(email)) AS c, max(status) AS d FROM typed
SELECT id FROM typed ORDER BY code DESC, status, id LIMIT 4
SELECT id FROM t ORDER BY (n::text || 'a') COLLATE phonebook, id LIMIT 6
SELECT count(DISTINCT name COLLATE any_case) AS a, count(DISTINCT name) AS b, count(DISTINCT (name || '')::caseless) AS c FROM typed
SELECT a.id, b.id AS other FROM typed a JOIN t b ON a.name COLLATE any_case = upper(b.name)
SELECT id, name::caseless = 'A' AS a, name::caseless = 'A' COLLATE "C" AS b, name::caseless IN ('A', 'PLACED') AS c, coalesce(name::caseless, 'x') || '!' = 'A!' AS d, name::caseless IS DISTINCT FROM 'A' COLLATE "default" AS e FROM typed
SELECT id, 'X' COLLATE any_case = ANY (tags) AS a, array_position(tags, 'Y' COLLATE any_case) AS b, array_remove(tags COLLATE any_case, 'X') AS c, nullif(name COLLATE any_case, 'SOUTH') AS d FROM t
SELECT id FROM typed WHERE name COLLATE any_case IN (SELECT upper(name) FROM t)
SELECT id, CASE name::caseless WHEN 'A' THEN 1 ELSE 0 END AS a, (CASE WHEN k = 1 THEN name COLLATE "C" ELSE 'B' END) < 'a' AS b FROM typed
SELECT lower(c) AS c, n FROM (SELECT name::caseless AS c, count(*) AS n FROM typed GROUP BY 1) s
SELECT id, word FROM t, regexp_split_to_table(name COLLATE "C", ' ') word WHERE word < 'a'
WITH RECURSIVE r (n, c) AS (SELECT 1, 'B' COLLATE "C" UNION ALL SELECT n + 1, c || 'a' FROM r WHERE n < 3) SELECT n, c < 'a' AS less FROM r
SELECT id, precedes(name, 'B') AS a, precedes(name, 'B' COLLATE "C") AS b, precedes(name COLLATE "sv-x-icu", 'z') AS c, bytewise(name) < 'B' AS d, label(name COLLATE "C") < 'text B' AS e FROM t
SELECT id, word < 'B' AS a FROM names_before('f')
SELECT id FROM names_before('a' COLLATE "C")
SELECT id, sorts_before(name COLLATE "C", 'B') AS a, sorts_after(name COLLATE "C", 'B') AS b FROM t
