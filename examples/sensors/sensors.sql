-- Readings that a sensor has never come near before: millrace demo sensors

-- Clocks of sensors repeat and jump back, so readings count in the order in which they arrive.
CREATE TABLE readings (
  sensor      text NOT NULL,
  measured_at timestamp(0),
  reading     float8,
  arrived AS proctime()
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE VIEW with_previous AS
SELECT *, lag(reading) OVER (PARTITION BY sensor ORDER BY arrived) AS previous FROM readings;

-- A reading is unusual if it leaves the range of all before it by a twentieth of that range. The first 150 only teach.
CREATE VIEW judged AS
SELECT *, number > 150 AND greatest(reading - highest, lowest - reading) > (highest - lowest) / 20 AS is_unusual
FROM (
  SELECT sensor, measured_at, reading, count(*) OVER so_far AS number, min(previous) OVER so_far AS lowest, max(previous) OVER so_far AS highest
  FROM with_previous
  WINDOW so_far AS (PARTITION BY sensor ORDER BY arrived ROWS UNBOUNDED PRECEDING)) AS ranges;

CREATE MATERIALIZED VIEW anomalies WITH (
  alert = 'true',
  alert.title = '{{sensor}} has an unusual reading',
  alert.text = 'It read {{reading}} at {{measured_at}}. Earlier readings were between {{lowest}} and {{highest}}.'
) AS
SELECT sensor, number, measured_at, reading, lowest, highest FROM judged WHERE is_unusual;

CREATE VIEW newest_readings AS
SELECT DISTINCT ON (sensor) sensor, reading AS newest
FROM readings WHERE reading IS NOT NULL ORDER BY sensor, arrived DESC;

CREATE MATERIALIZED VIEW sensors AS
SELECT counts.*, newest
FROM (SELECT sensor, count(*) AS readings, count(*) FILTER (WHERE is_unusual) AS anomalies FROM judged GROUP BY sensor) AS counts
LEFT JOIN newest_readings USING (sensor);
