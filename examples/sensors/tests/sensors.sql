TEST 'the first readings only teach';
INSERT INTO readings (sensor, reading) VALUES ('boiler', 20), ('boiler', 21), ('boiler', 900);
EXPECT anomalies EMPTY;
EXPECT sensors VALUES ('boiler', 3, 0, 900);

TEST 'after 150 readings, one that leaves their range by more than a twentieth is unusual';
INSERT INTO readings (sensor, reading) VALUES
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20),
  ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20), ('boiler', 40), ('boiler', 20);
INSERT INTO readings (sensor, reading) VALUES ('boiler', 41), ('boiler', 43), ('pump', 900);
EXPECT anomalies (sensor, number, reading, lowest, highest) VALUES ('boiler', 152, 43, 20, 41);
