-- moving_buses keeps the event time of its source, so it can be windowed.
CREATE MATERIALIZED VIEW buses_per_hour AS
SELECT window_start AS hour_start, count(DISTINCT vehicle) AS buses
FROM TUMBLE(moving_buses, seen_at, interval '1 hour')
GROUP BY window_start, window_end;
