-- Pairs of lines over the tables of InputTables: a query in PostgreSQL's dialect, and one with the same rows in Flink's.

-- Windows
SELECT window_start, window_end, count(*) AS c FROM CUMULATE(events, ts, '5 seconds', interval '20 seconds', '2 seconds') GROUP BY window_start, window_end
SELECT window_start, window_end, count(*) AS c FROM CUMULATE(TABLE events, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '20' SECOND, INTERVAL '2' SECOND) GROUP BY window_start, window_end

WITH untimed AS (SELECT g, n, ts::timestamp(6) AS ts FROM events) SELECT window_start, window_end, count(*) AS c FROM CUMULATE(untimed, ts, '5 seconds', interval '20 seconds', '2 seconds') GROUP BY window_start, window_end
SELECT window_start, window_end, count(*) AS c FROM CUMULATE(TABLE events, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '20' SECOND, INTERVAL '2' SECOND) GROUP BY window_start, window_end

SELECT window_start, window_end, count(*) AS c FROM SESSION(events, ts, interval '5 seconds') GROUP BY window_start, window_end
SELECT window_start, window_end, count(*) AS c FROM SESSION(TABLE events, DESCRIPTOR(ts), INTERVAL '5' SECOND) GROUP BY window_start, window_end

WITH untimed AS (SELECT g, n, ts::timestamp(6) AS ts FROM events) SELECT window_start, window_end, count(*) AS c FROM SESSION(untimed, ts, interval '5 seconds') GROUP BY window_start, window_end
SELECT window_start, window_end, count(*) AS c FROM SESSION(TABLE events, DESCRIPTOR(ts), INTERVAL '5' SECOND) GROUP BY window_start, window_end

SELECT g, n, window_start, window_end, count(*) AS c FROM SESSION(events PARTITION BY (g, n), ts, '30 seconds') GROUP BY g, n, window_start, window_end
SELECT g, n, window_start, window_end, count(*) AS c FROM SESSION(TABLE events PARTITION BY (g, n), DESCRIPTOR(ts), INTERVAL '30' SECOND) GROUP BY g, n, window_start, window_end

WITH untimed AS (SELECT g, n, ts::timestamp(6) AS ts FROM events) SELECT g, n, window_start, window_end, count(*) AS c FROM SESSION(untimed PARTITION BY (g, n), ts, '30 seconds') GROUP BY g, n, window_start, window_end
SELECT g, n, window_start, window_end, count(*) AS c FROM SESSION(TABLE events PARTITION BY (g, n), DESCRIPTOR(ts), INTERVAL '30' SECOND) GROUP BY g, n, window_start, window_end

WITH own AS (SELECT g, ts FROM events) SELECT g, window_start, window_end, count(*) AS c FROM SESSION(own PARTITION BY g, ts, '11 seconds') s GROUP BY g, window_start, window_end
SELECT g, window_start, window_end, count(*) AS c FROM SESSION(TABLE events PARTITION BY g, DESCRIPTOR(ts), INTERVAL '11' SECOND) GROUP BY g, window_start, window_end

-- Patterns
SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES a.n AS n, b.ts AS ts PATTERN (a b) DEFINE b AS b.n < a.n * 0.9)
SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES a.n AS n, b.ts AS ts AFTER MATCH SKIP PAST LAST ROW PATTERN (a b) DEFINE b AS b.n < a.n * 0.9)

SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES first(a.n) AS f, FINAL last(a.n, 1) AS l, RUNNING sum(a.n) AS s, count(*) AS c, id AS i ONE ROW PER MATCH AFTER MATCH SKIP PAST LAST ROW PATTERN (a{1,3} b+?) WITHIN INTERVAL '40' SECOND DEFINE a AS id < 3 AND count(a.id) < 3, b AS b.id >= 3)
SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES first(a.n) AS f, FINAL last(a.n, 1) AS l, RUNNING sum(a.n) AS s, count(*) AS c, id AS i ONE ROW PER MATCH AFTER MATCH SKIP PAST LAST ROW PATTERN (a{1,3} b+?) WITHIN INTERVAL '40' SECOND DEFINE a AS id < 3 AND count(a.id) < 3, b AS b.id >= 3)

SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES count(a.*) AS c, last(coalesce(a.n, 9)::bigint, 1) AS l, avg(a.id)::numeric(5, 2) AS v, string_agg(a.id::text, ',') AS s, split_part(b.id || '-', '-', 1) AS p AFTER MATCH SKIP TO FIRST b PATTERN (a+ b) DEFINE a AS a.id < 3, b AS b.id >= 3)
SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES COUNT(a.id) AS c, CASE WHEN COUNT(a.id) > 1 THEN COALESCE(LAST(a.n, 1), 9) END AS l, CAST(AVG(CAST(a.id AS DECIMAL(9, 2))) AS DECIMAL(5, 2)) AS v, LISTAGG(CAST(a.id AS STRING)) AS s, CAST(b.id AS STRING) AS p AFTER MATCH SKIP TO FIRST b PATTERN (a+ b) DEFINE a AS a.id < 3, b AS b.id >= 3)

SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES b.id AS i PATTERN (a{,2} {- b -}) DEFINE a AS a.id IN (0, 1, 2), b AS b.ts - first(ts) < interval '20 seconds' AND b.n IS DISTINCT FROM 1 AND (ARRAY[b.id])[1] > 2)
SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES b.id AS i AFTER MATCH SKIP PAST LAST ROW PATTERN (a{0,2} b) DEFINE a AS a.id < 3, b AS b.ts < FIRST(ts) + INTERVAL '20' SECOND AND (b.n IS NULL OR b.n <> 1) AND b.id > 2)

SELECT m.* FROM (SELECT ts, n FROM events) e (at, value) MATCH_RECOGNIZE (ORDER BY e.at, value MEASURES start.value AS a, "End".value AS b PATTERN (start "End") DEFINE start AS true) m (x, y)
SELECT * FROM (SELECT ts, n, COALESCE(n, 99) AS k FROM events) MATCH_RECOGNIZE (ORDER BY ts, k MEASURES a.n AS x, b.n AS y AFTER MATCH SKIP PAST LAST ROW PATTERN (a b) DEFINE a AS TRUE)

WITH m AS (SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES match_rowtime() AS rt PATTERN (a+ b) DEFINE a AS a.id < 3, b AS b.id >= 3)) SELECT window_start, window_end, count(*) AS c FROM TUMBLE(m, rt, '30 seconds') GROUP BY window_start, window_end
WITH m AS (SELECT * FROM events MATCH_RECOGNIZE (PARTITION BY g ORDER BY ts, id MEASURES match_rowtime() AS rt AFTER MATCH SKIP PAST LAST ROW PATTERN (a+ b) DEFINE a AS a.id < 3, b AS b.id >= 3)) SELECT window_start, window_end, count(*) AS c FROM TUMBLE(TABLE m, DESCRIPTOR(rt), INTERVAL '30' SECOND) GROUP BY window_start, window_end

SELECT * FROM events MATCH_RECOGNIZE (ORDER BY ts, id MEASURES coalesce(a.id, -1) AS i PATTERN (a* b) DEFINE a AS a.id < 3 AND (last(a.id, 1) IS NULL OR a.id > last(a.id, 1)), b AS b.id >= 3)
SELECT * FROM events MATCH_RECOGNIZE (ORDER BY ts, id MEASURES CASE WHEN COUNT(*) > 1 THEN a.id ELSE -1 END AS i AFTER MATCH SKIP PAST LAST ROW PATTERN (a* b) DEFINE a AS a.id < 3 AND (COUNT(*) = 1 OR a.id > last(a.id, 1)), b AS b.id >= 3)
SELECT match_recognize.a, n final FROM notes match_recognize (a, b)
SELECT id, n FROM notes

-- Table functions
SELECT id, c FROM items, count_to(id) c
SELECT id, c FROM items, LATERAL TABLE(count_to(id)) AS t (c)

SELECT * FROM count_to(3)
VALUES (1), (2), (3)

SELECT id, l.* FROM items LEFT JOIN LATERAL letters(g) l ON true
SELECT id, l.* FROM items LEFT JOIN LATERAL TABLE(letters(g)) AS l ON TRUE

SELECT id, x, place FROM items JOIN letters(g || 'xy') l (x) ON place = n
SELECT id, letter, place FROM items, LATERAL TABLE(letters(g || 'xy')) WHERE place = n

-- ASOF JOIN breaks ties by the primary key, and its word is not reserved
SELECT l.n, i.id FROM lines l ASOF JOIN items i USING (n)
SELECT l.n, i.id FROM lines l, LATERAL (SELECT id FROM items WHERE items.n <= l.n ORDER BY n DESC, id DESC LIMIT 1) i
SELECT asof.n FROM lines asof INNER JOIN items USING (n)
SELECT l.n FROM lines l JOIN items i ON l.n = i.n
