-- What each bus reports every few minutes. To run on a live feed, change only this table.
CREATE TABLE positions (
  vehicle  int,
  route    int,
  headsign text,
  speed    float8, -- metres per second
  seen_at  timestamp(3),
  WATERMARK FOR seen_at AS seen_at - interval '1 minute'
) WITH (
  connector = 'filesystem',
  path = '${DATA}/positions.csv.gz',
  format = 'csv',
  csv.ignore-first-line = 'true'
);
