-- Which topics are talked about more than they usually are: millrace demo trending
--
-- The data, tweets about ten companies in each five minutes, is in ../sensors/nab/realTweets; its licence is in ../sensors.

CREATE TABLE mentions (
  topic      text NOT NULL,
  tweets     bigint,
  counted_at timestamp(3),
  WATERMARK FOR counted_at AS counted_at - interval '1 minute'
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE VIEW hourly AS
SELECT topic, window_start, window_time, sum(tweets)::bigint AS tweets
FROM TUMBLE(mentions, counted_at, interval '1 hour')
GROUP BY topic, window_start, window_end, window_time;

-- Each hour against the mean of the 24 before it. 50 is added to both, so that three tweets after one are no trend.
CREATE VIEW lifts AS
SELECT window_start AS hour_start, topic, tweets, (total - tweets) / 24 AS usual,
       (tweets + 50)::float8 / ((total - tweets) / 24 + 50) AS lift
FROM (
  SELECT topic, window_start, tweets, (sum(tweets) OVER last_day)::bigint AS total, count(*) OVER last_day AS hours_seen
  FROM hourly
  WINDOW last_day AS (PARTITION BY topic ORDER BY window_time RANGE interval '24 hours' PRECEDING)) AS days
WHERE hours_seen = 25;

CREATE MATERIALIZED VIEW trending_topics AS
SELECT hour_start, place, topic, tweets, usual, round(lift::numeric, 2)::float8 AS lift
FROM (SELECT *, row_number() OVER (PARTITION BY hour_start ORDER BY lift DESC NULLS LAST, topic) AS place FROM lifts) AS ranked
WHERE place <= 3;

CREATE MATERIALIZED VIEW bursts WITH (
  alert = 'true',
  alert.title = '{{topic}} is mentioned far more than usual',
  alert.text = 'It had {{tweets}} tweets in the hour from {{hour_start}}, against {{usual}} in an average hour.'
) AS
SELECT topic, hour_start, tweets, usual FROM lifts WHERE lift >= 5;
