TEST 'standing buses, unscheduled trips and GPS errors are left out';
INSERT INTO positions (vehicle, headsign, speed, seen_at) VALUES
  (1, '7-Duval', 10, '2016-11-25 12:00:00'),
  (2, '7-Duval', 0, '2016-11-25 12:00:00'),
  (3, '', 10, '2016-11-25 12:00:00'),
  (4, '7-Duval', 80.9, '2016-11-25 12:00:00');
EXPECT moving_buses (vehicle, kmh) VALUES (1, 36);

TEST 'a line without a number for its speed is a dead letter';
INSERT INTO positions EVENTS
  'vehicle,route,headsign,speed,seen_at',
  '1,7,7-Duval,fast,2016-11-25 12:00:00',
  '2,7,7-Duval,5,2016-11-25 12:00:00';
EXPECT DEAD LETTERS 'speed';
EXPECT moving_buses (vehicle, kmh) VALUES (2, 18);
