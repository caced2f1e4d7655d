-- A route needs three reports to be ranked.
CREATE MATERIALIZED VIEW slowest_routes AS
SELECT place, route, mean_kmh
FROM (
  SELECT route, mean_kmh, row_number() OVER (ORDER BY mean_kmh, route) AS place
  FROM route_speeds
  WHERE reports >= 3) AS ranked
WHERE place <= 5;
