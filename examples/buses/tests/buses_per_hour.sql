TEST 'an hour is counted when it is over, and a later report of it is a dead letter';
INSERT INTO positions (vehicle, headsign, speed, seen_at) VALUES
  (1, '7-Duval', 5, '2016-11-25 12:10:00'),
  (1, '7-Duval', 5, '2016-11-25 12:20:00'),
  (2, '7-Duval', 5, '2016-11-25 12:30:00');
EXPECT buses_per_hour EMPTY;
ADVANCE WATERMARK TO '2016-11-25 13:00:00';
EXPECT buses_per_hour VALUES ('2016-11-25 12:00:00', 2);
INSERT INTO positions (vehicle, headsign, speed, seen_at) VALUES
  (3, '7-Duval', 5, '2016-11-25 12:40:00');
EXPECT DEAD LETTERS 'late';
EXPECT CHANGES IN buses_per_hour EMPTY;
