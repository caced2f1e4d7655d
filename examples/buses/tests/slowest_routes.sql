TEST 'a route is ranked from its third report';
INSERT INTO positions (route, headsign, speed, seen_at) VALUES
  (7, '7-Duval', 5, '2016-11-25 12:00:00'),
  (7, '7-Duval', 10, '2016-11-25 12:04:00');
EXPECT slowest_routes EMPTY;
INSERT INTO positions (route, headsign, speed, seen_at) VALUES
  (7, '7-Duval', 15, '2016-11-25 12:08:00');
EXPECT slowest_routes VALUES (1, 7, 36.0);

-- These rows take the place of route_speeds, so the layers before it do not run.
TEST 'a route that gets faster leaves the list';
INSERT INTO route_speeds (route, reports, mean_kmh) VALUES
  (1, 9, 11), (2, 9, 12), (3, 9, 13), (4, 9, 14), (5, 9, 15), (6, 9, 16);
EXPECT slowest_routes (place, route) VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 5);
UPDATE route_speeds SET mean_kmh = 40 WHERE route = 5;
EXPECT CHANGES IN slowest_routes (place, route) VALUES -(5, 5), +(5, 6);
