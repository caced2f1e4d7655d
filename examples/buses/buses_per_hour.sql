-- moving_buses keeps the event time of its source, so it can be windowed.
CREATE MATERIALIZED VIEW buses_per_hour AS
SELECT window_start AS hour_start, COUNT(DISTINCT vehicle) AS buses
FROM TUMBLE(TABLE moving_buses, DESCRIPTOR(seen_at), INTERVAL '1' HOUR)
GROUP BY window_start, window_end;
