-- A trip with two stops on its way, about 1.1 km apart.
INSERT INTO timetable (trip, stop, latitude, longitude, due_at, destination, due_at_destination) VALUES
  (1, 'Oak', 30.00, -97.0, '2016-11-26 08:00:00', 'Airport', '2016-11-26 09:00:00'),
  (1, 'Elm', 30.01, -97.0, '2016-11-26 08:20:00', 'Airport', '2016-11-26 09:00:00');

TEST 'a delay is carried on to the destination';
INSERT INTO positions (vehicle, trip, route, latitude, longitude, seen_at) VALUES
  (7, 1, '801', 30.0001, -97.0, '2016-11-26 08:02:00');
EXPECT arrivals (trip, last_seen_at, seconds_late, expected_at) VALUES
  (1, 'Oak', 120, '2016-11-26 09:02:00');
EXPECT punctuality (route, trips, on_time) VALUES ('801', 1, 1);

TEST 'a position between stops says nothing';
INSERT INTO positions (vehicle, trip, route, latitude, longitude, seen_at) VALUES
  (7, 1, '801', 30.005, -97.0, '2016-11-26 08:10:00');
EXPECT arrivals EMPTY;

TEST 'a late trip is an alert until it has caught up';
INSERT INTO positions (vehicle, trip, route, latitude, longitude, seen_at) VALUES
  (7, 1, '801', 30.00, -97.0, '2016-11-26 08:12:00');
EXPECT late_trips (trip, stop, minutes_late) VALUES (1, 'Oak', 12);
INSERT INTO positions (vehicle, trip, route, latitude, longitude, seen_at) VALUES
  (7, 1, '801', 30.01, -97.0, '2016-11-26 08:21:00');
EXPECT CHANGES IN late_trips (trip) VALUES -(1);
