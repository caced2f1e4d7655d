CREATE MATERIALIZED VIEW route_speeds AS
SELECT route, count(*) AS reports, round(avg(kmh)::numeric, 1)::float8 AS mean_kmh
FROM moving_buses
GROUP BY route;
