-- Patterns of logins in the raw lines of a host's auth.log: millrace demo security

CREATE TABLE auth_log (
  number    bigint,
  logged_at timestamp(3),
  line      text,
  WATERMARK FOR logged_at AS logged_at - interval '1 second'
) WITH (connector = 'kafka', topic = 'auth-log', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

-- Whoever logs in chooses the account's name, so the rest is taken from the two ends of the line. One line can stand for
-- several attempts: "message repeated 5 times: [ Failed password …]".
CREATE VIEW logins AS
SELECT number, logged_at,
       line ~ '^\S+ sshd\S+ Accepted ' AS accepted,
       substring(line FROM ' for (?:invalid user )?(.*) from \S+ port \d+') AS account,
       substring(line FROM '^.* from (\S+) port \d+') AS address,
       coalesce(substring(line FROM '^\S+ \S+ message repeated (\d+)')::int, 1) AS attempts
FROM auth_log
WHERE line ~ '^\S+ sshd\S+ (Accepted|(message repeated \d+ times: \[ )?Failed password) ';

CREATE VIEW counted_logins AS
SELECT *, sum(attempts) OVER (PARTITION BY address ORDER BY logged_at ROWS UNBOUNDED PRECEDING) - attempts AS attempts_before FROM logins;

-- Five wrong passwords or more from one address, and then it is let in.
CREATE MATERIALIZED VIEW break_ins WITH (
  alert = 'true',
  alert.title = '{{address}} logged in as {{account}} after {{failures}} wrong passwords',
  alert.text = 'The login succeeded at {{let_in_at}}.'
) AS
SELECT * FROM counted_logins MATCH_RECOGNIZE (
  PARTITION BY address
  ORDER BY logged_at, number
  MEASURES success.account AS account, (success.attempts_before - first(failure.attempts_before))::int AS failures,
           success.logged_at AS let_in_at
  AFTER MATCH SKIP PAST LAST ROW
  PATTERN (failure+ success) WITHIN interval '10 minutes'
  DEFINE failure AS NOT accepted, success AS accepted AND success.attempts_before - first(failure.attempts_before) >= 5
);

-- One address fails with three different accounts, one after the other.
CREATE MATERIALIZED VIEW account_scans WITH (
  alert = 'true',
  alert.title = '{{address}} is trying one account after another',
  alert.text = 'It tried {{accounts}}, most recently at {{seen_at}}.'
) AS
SELECT * FROM logins MATCH_RECOGNIZE (
  PARTITION BY address
  ORDER BY logged_at, number
  MEASURES concat_ws(', ', x.account, last(y.account), z.account) AS accounts, z.logged_at AS seen_at
  AFTER MATCH SKIP PAST LAST ROW
  PATTERN (x y+ z) WITHIN interval '10 minutes'
  DEFINE x AS NOT accepted,
         y AS NOT accepted AND y.account <> x.account AND y.account = first(y.account),
         z AS NOT accepted AND z.account <> x.account AND z.account <> last(y.account)
);

CREATE MATERIALIZED VIEW addresses AS
SELECT address, sum(CASE WHEN accepted THEN 0 ELSE attempts END)::int AS failures,
       count(*) FILTER (WHERE accepted) AS logins, count(DISTINCT account) AS accounts
FROM logins GROUP BY address;
