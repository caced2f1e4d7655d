-- A day with ten tweets an hour.
INSERT INTO mentions VALUES
  ('AAPL', 10, '2015-03-01 00:30:00'), ('AAPL', 10, '2015-03-01 01:30:00'), ('AAPL', 10, '2015-03-01 02:30:00'),
  ('AAPL', 10, '2015-03-01 03:30:00'), ('AAPL', 10, '2015-03-01 04:30:00'), ('AAPL', 10, '2015-03-01 05:30:00'),
  ('AAPL', 10, '2015-03-01 06:30:00'), ('AAPL', 10, '2015-03-01 07:30:00'), ('AAPL', 10, '2015-03-01 08:30:00'),
  ('AAPL', 10, '2015-03-01 09:30:00'), ('AAPL', 10, '2015-03-01 10:30:00'), ('AAPL', 10, '2015-03-01 11:30:00'),
  ('AAPL', 10, '2015-03-01 12:30:00'), ('AAPL', 10, '2015-03-01 13:30:00'), ('AAPL', 10, '2015-03-01 14:30:00'),
  ('AAPL', 10, '2015-03-01 15:30:00'), ('AAPL', 10, '2015-03-01 16:30:00'), ('AAPL', 10, '2015-03-01 17:30:00'),
  ('AAPL', 10, '2015-03-01 18:30:00'), ('AAPL', 10, '2015-03-01 19:30:00'), ('AAPL', 10, '2015-03-01 20:30:00'),
  ('AAPL', 10, '2015-03-01 21:30:00'), ('AAPL', 10, '2015-03-01 22:30:00'), ('AAPL', 10, '2015-03-01 23:30:00');

TEST 'five times the usual is a burst';
INSERT INTO mentions VALUES ('AAPL', 200, '2015-03-02 00:10:00'), ('AAPL', 50, '2015-03-02 00:50:00');
EXPECT bursts EMPTY;
ADVANCE WATERMARK TO '2015-03-02 01:00:00';
EXPECT bursts VALUES ('AAPL', '2015-03-02 00:00:00', 250, 10);

TEST 'a topic needs a day of history to trend';
INSERT INTO mentions VALUES ('AAPL', 40, '2015-03-02 00:10:00'), ('IBM', 900, '2015-03-02 00:10:00');
ADVANCE WATERMARK TO '2015-03-02 01:00:00';
EXPECT trending_topics (place, topic, lift) VALUES (1, 'AAPL', 1.5);
EXPECT bursts EMPTY;
