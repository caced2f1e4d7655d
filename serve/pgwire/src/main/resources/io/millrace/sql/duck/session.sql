-- What SessionFunctions knows of all sessions.
CREATE VIEW pg_stat_activity_rows AS
SELECT 'millrace' AS datname, 'client backend' AS backend_type,
  entry ->> 'pid' AS pid, entry ->> 'usename' AS usename, entry ->> 'application_name' AS application_name,
  entry ->> 'client_addr' AS client_addr, entry ->> 'client_port' AS client_port, entry ->> 'backend_start' AS backend_start,
  entry ->> 'xact_start' AS xact_start, entry ->> 'query_start' AS query_start, entry ->> 'state_change' AS state_change,
  entry ->> 'wait_event_type' AS wait_event_type, entry ->> 'state' AS state, entry ->> 'query' AS query
FROM (SELECT unnest((getvariable('session')::JSON ->> 'pg_stat_activity')::JSON::JSON[]) AS entry);

CREATE VIEW pg_stat_statements_rows AS
SELECT 10 AS userid, 1 AS dbid, true AS toplevel, entry ->> 'queryid' AS queryid, entry ->> 'query' AS query, (entry ->> 'calls')::BIGINT AS calls,
  (entry ->> 'total')::DOUBLE AS total_exec_time, entry ->> 'min' AS min_exec_time, entry ->> 'max' AS max_exec_time, total_exec_time / calls AS mean_exec_time,
  entry ->> 'rows' AS "rows", entry ->> 'examined' AS rows_examined, entry ->> 'usename' AS usename
FROM (SELECT unnest((getvariable('session')::JSON ->> 'pg_stat_statements')::JSON::JSON[]) AS entry);
