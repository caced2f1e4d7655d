-- What each bus reports every few minutes. To run on a live feed, change only this table.
CREATE TABLE positions (
  vehicle  INT,
  route    INT,
  headsign STRING,
  speed    DOUBLE, -- metres per second
  seen_at  TIMESTAMP(3),
  WATERMARK FOR seen_at AS seen_at - INTERVAL '1' MINUTE
) WITH (
  'connector' = 'filesystem',
  'path' = '${DATA}/positions.csv.gz',
  'format' = 'csv',
  'csv.ignore-first-line' = 'true'
);
