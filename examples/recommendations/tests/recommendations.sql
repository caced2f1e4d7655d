INSERT INTO clicks (visitor, page, clicked_at) VALUES
  (1, '/', '1995-08-01 10:00:00'), (1, '/shuttle', '1995-08-01 10:01:00'),
  (2, '/', '1995-08-01 10:00:00'), (2, '/shuttle', '1995-08-01 10:02:00'),
  (3, '/', '1995-08-01 10:00:00'), (3, '/apollo', '1995-08-01 10:03:00');

TEST 'a new visitor is sent where most others went';
INSERT INTO clicks (visitor, page, clicked_at) VALUES (4, '/', '1995-08-01 11:00:00');
EXPECT recommendations (visitor, place, page, points) VALUES
  (1, 1, '/apollo', 4),
  (2, 1, '/apollo', 4),
  (3, 1, '/shuttle', 5),
  (4, 1, '/shuttle', 15),
  (4, 2, '/apollo', 12);

TEST 'a click after more than half an hour does not follow the one before';
INSERT INTO clicks (visitor, page, clicked_at) VALUES (3, '/history', '1995-08-01 10:34:00');
EXPECT next_pages VALUES ('/', 1, '/shuttle', 2), ('/', 2, '/apollo', 1);
