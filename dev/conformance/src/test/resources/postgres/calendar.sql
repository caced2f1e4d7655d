-- Conditions and values that the calendar sets back, at the end of a month or at a change of daylight saving time.
SELECT id FROM times WHERE at > now() - interval '1 month'
SELECT id FROM times WHERE at <= now() - interval '1 day'
SELECT id FROM times WHERE wall <= localtimestamp
SELECT id FROM times WHERE wall BETWEEN localtimestamp - interval '20 minutes' AND localtimestamp
SELECT id FROM times WHERE at BETWEEN now() - interval '1 month' AND now() + interval '1 day'
SELECT id FROM times WHERE wall > now() AT TIME ZONE zone
SELECT id FROM times WHERE at < (localtimestamp + interval '30 minutes')::timestamptz
SELECT id FROM times WHERE at > now() - wait
SELECT id FROM times WHERE age(now(), at) > interval '5 min'
SELECT id FROM times WHERE age(localtimestamp, wall) >= interval '1 month'
SELECT id, at > now() - interval '1 month' AS is_recent, wall < localtimestamp AS is_past, age(wall, localtimestamp) < interval '-29 days' AS is_old FROM times
SELECT id, floor(extract(epoch FROM localtimestamp - wall) / 1800) AS halves FROM times
SELECT id, (now() AT TIME ZONE zone)::time < wall::time AS is_early FROM times
SELECT date_trunc('hour', localtimestamp) AS hour, date_trunc('hour', now() - interval '1 month') AS before, current_date AS today
