-- When each vehicle will arrive, from its positions and its timetable: millrace demo deliveries

CREATE TABLE positions (
  vehicle   int,
  trip      int NOT NULL,
  route     text NOT NULL,
  latitude  float8,
  longitude float8,
  seen_at   timestamp(0)
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

-- The stops of each trip of the day.
CREATE TABLE timetable (
  trip               int,
  stop               text,
  latitude           float8,
  longitude          float8,
  due_at             timestamp(0),
  destination        text,
  due_at_destination timestamp(0)
) WITH (connector = 'filesystem', path = '${DATA}/timetable.csv.gz', format = 'csv');

-- Within a city the earth is flat enough: a degree is 111,195 m, and less from east to west.
-- The hint that limits the join's state needs Flink's dialect.
SET 'table.sql-dialect' = 'flink';
CREATE VIEW distances AS
SELECT /*+ STATE_TTL('p' = '1h') */ p.trip, route, vehicle, seen_at, stop, due_at, destination, due_at_destination,
       111195 * SQRT(POWER(p.latitude - t.latitude, 2) + POWER((p.longitude - t.longitude) * COS(RADIANS(p.latitude)), 2)) AS metres
FROM positions AS p JOIN timetable AS t ON t.trip = p.trip;
RESET 'table.sql-dialect';

-- The stop that each trip was last seen at, and how late it was there. A vehicle that is early will wait. The destination
-- does not count, since vehicles stand there until their next trip.
CREATE VIEW progress AS
SELECT DISTINCT ON (trip) trip, route, vehicle, seen_at, stop, destination, due_at_destination,
       greatest(extract(epoch FROM seen_at - due_at), 0)::int AS seconds_late
FROM distances
WHERE metres <= 300 AND due_at < due_at_destination - interval '5 minutes'
ORDER BY trip, seen_at DESC NULLS LAST, metres, due_at;

CREATE MATERIALIZED VIEW arrivals AS
SELECT trip, route, stop AS last_seen_at, destination, seconds_late,
       (due_at_destination + seconds_late * interval '1 second')::timestamp(0) AS expected_at
FROM progress;

-- Grouped, so that a trip which stays late changes its row and remains the same alert.
CREATE MATERIALIZED VIEW late_trips WITH (
  alert = 'true',
  alert.title = 'A bus on route {{route}} is {{minutes_late}} minutes late',
  alert.text = 'Vehicle {{vehicle}} on trip {{trip}} was last seen at {{stop}}.'
) AS
SELECT trip, max(route) AS route, max(vehicle) AS vehicle, max(stop) AS stop, max(seconds_late) / 60 AS minutes_late
FROM progress WHERE seconds_late >= 600 GROUP BY trip;

CREATE MATERIALIZED VIEW punctuality AS
SELECT route, count(*) AS trips, count(*) FILTER (WHERE seconds_late < 300) AS on_time,
       (sum(seconds_late) / count(*))::int AS mean_seconds_late
FROM progress GROUP BY route;
