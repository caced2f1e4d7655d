CREATE MATERIALIZED VIEW route_speeds AS
SELECT route, COUNT(*) AS reports, ROUND(AVG(kmh), 1) AS mean_kmh
FROM moving_buses
GROUP BY route;
