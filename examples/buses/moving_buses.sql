-- Cleaned reports: the bus is on a scheduled trip, it moves, and its speed is plausible.
CREATE MATERIALIZED VIEW moving_buses AS
SELECT vehicle, route, speed * 3.6 AS kmh, seen_at
FROM positions
WHERE headsign <> '' AND speed > 0 AND speed <= 35;
