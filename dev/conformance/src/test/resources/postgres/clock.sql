-- Views that follow the clock. It runs through March 2026, when New York's day has 23 hours once.
SELECT id, timestamp < now() AS is_past FROM t
SELECT id, timestamp < localtimestamp AS is_past, day = current_date AS is_today, day <> current_date - 1 AS other FROM u
SELECT k, timestamp BETWEEN now() - interval '1 day' AND now() AS is_recent FROM e
SELECT id, CASE WHEN day < now() THEN 'overdue' WHEN day < now() + interval '1 mon' THEN 'soon' END AS state FROM t
SELECT id FROM t WHERE coalesce(timestamp::timestamptz, now()) >= now()
SELECT id FROM t WHERE coalesce(timestamp::timestamptz, now() + interval '1 day') > now()
SELECT id, least(timestamp::timestamptz, now()) > '2026-03-08 12:00' AS late FROM t
SELECT id, CASE WHEN flag THEN now() ELSE timestamp END < now() - interval '2 hours' AS old FROM t
SELECT id, now() IS NULL AS never, now() - timestamp > interval '30 days' AS old FROM t
SELECT id FROM t WHERE day = current_date OR timestamp > now() OR timestamp < now() - interval '1 year'
SELECT id FROM t WHERE extract(dow FROM now()) % 4 + 1 = k
SELECT id, now()::time BETWEEN '09:00' AND '17:00' AS is_open, now() - date_trunc('day', now()) > n * interval '1 hour' AS begun FROM t
SELECT id, age(day) AS age, age(timestamp) AS exact, date_part('year', age(day)) AS years FROM t
SELECT id, extract(year FROM age(now(), timestamp)) AS y, extract(month FROM age(now(), timestamp)) AS m, extract(day FROM age(localtimestamp, timestamp)) AS d FROM u
SELECT id, current_date - day AS days, greatest(0, date_part('day', now() - timestamp)) AS overdue, extract(hour FROM now() - timestamp) AS hours FROM t
SELECT id, floor(extract(epoch FROM now() - timestamp) / 3600) AS hours, (date_part('epoch', now() - timestamp) / 86400)::int AS days FROM e
SELECT id, extract(day FROM coalesce(timestamp::timestamptz, now()) - '2026-01-01') AS days FROM t
SELECT current_date AS today, date_trunc('hour', localtimestamp) AS hour, to_char(now(), 'YYYY-MM-DD HH24') AS text, extract(week FROM now()) AS week
SELECT date_trunc('week', now())::date AS week, count(*) AS n FROM t GROUP BY 1
SELECT current_date - day > 30 AS old, count(*) FILTER (WHERE timestamp < now()) AS past, sum(current_date - day) AS days FROM t GROUP BY 1
SELECT d::date AS day FROM generate_series('2026-02-20'::date, current_date, '1 day') d
SELECT d::date AS day, count(t.id) AS n FROM generate_series('2026-03-01'::timestamptz, now(), '1 day') d LEFT JOIN t ON t.day = d::date GROUP BY 1
SELECT t.id, d FROM t, generate_series(0, least(3, current_date - day)) d
WITH RECURSIVE c (day) AS (SELECT date '2026-03-01' UNION ALL SELECT day + 1 FROM c WHERE day < current_date) SELECT * FROM c
SELECT t.id, u.id AS other FROM t LEFT JOIN u ON t.k = u.k AND t.timestamp > now()
SELECT t.id, u.id AS other FROM t FULL JOIN u ON t.k = u.k AND (u.day IS NULL OR u.day > now())
SELECT t.id, u.id AS other FROM t LEFT JOIN u ON t.k = u.k AND t.timestamp + u.n * interval '1 day' > now()
SELECT t.id, e.id AS other FROM t RIGHT JOIN e ON t.k = e.k AND greatest(t.timestamp, e.timestamp) < now()
SELECT t.id, u.id AS other FROM t FULL JOIN u ON t.k = u.k AND coalesce(t.timestamp, u.timestamp) < now()
SELECT t.id, u.id AS other FROM t JOIN u ON t.k = extract(day FROM current_date)::int % 4 + u.n
SELECT id FROM t WHERE NOT EXISTS (SELECT FROM u WHERE u.k = t.k AND u.timestamp + t.n * interval '1 day' > now())
SELECT id, (SELECT count(*) FROM u WHERE u.k = t.k AND coalesce(u.day, t.day) < current_date) AS n FROM t
SELECT id, sum(current_date - day) OVER (PARTITION BY k) AS days, rank() OVER (ORDER BY timestamp < now()) AS place FROM t
SELECT id FROM t ORDER BY abs(current_date - day), id LIMIT 3
SELECT DISTINCT timestamp < now() AS is_past FROM e
WITH p AS (SELECT now() - interval '1 day' AS cutoff) SELECT t.id, t.timestamp > p.cutoff AS is_recent FROM t, p
SELECT id FROM t WHERE timestamp < (SELECT now())
SELECT id, CASE WHEN n <> 0 THEN timestamp + 12 / n * interval '1 hour' < now() END AS due FROM t
SELECT id, is_due(timestamp) AS due FROM t
SELECT id, ('now'::text)::date - 7 AS v FROM t
SELECT id, timestamp < 'now' AS is_past, day = 'today' AS is_today, timestamp >= 'tomorrow' AS is_later FROM t
