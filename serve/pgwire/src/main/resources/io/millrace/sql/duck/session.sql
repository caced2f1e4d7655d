-- The functions that act on the session: see SessionFunctions.
CREATE MACRO postgres_nextval(of_name) AS millrace_session('nextval', json_array(of_name::TEXT)::TEXT)::BIGINT;
CREATE MACRO postgres_currval(of_name) AS millrace_session('currval', json_array(of_name::TEXT)::TEXT)::BIGINT;
CREATE MACRO lastval() AS millrace_session('lastval', json_array()::TEXT)::BIGINT;
CREATE MACRO pg_get_serial_sequence(of_table, of_column) AS millrace_session('pg_get_serial_sequence', json_array(of_table::TEXT, of_column::TEXT)::TEXT);
CREATE MACRO statement_timestamp() AS millrace_session('statement_timestamp', json_array()::TEXT)::TIMESTAMPTZ;
CREATE MACRO clock_timestamp() AS millrace_session('clock_timestamp', json_array()::TEXT)::TIMESTAMPTZ;
CREATE MACRO pg_terminate_backend(process) AS millrace_session('pg_terminate_backend', json_array(process::INT)::TEXT)::BOOL;
CREATE MACRO pg_cancel_backend(process) AS millrace_session('pg_cancel_backend', json_array(process::INT)::TEXT)::BOOL;
CREATE MACRO set_config(setting, wanted, is_local) AS millrace_session('set_config', json_array(setting::TEXT, wanted::TEXT, is_local::BOOL)::TEXT);
CREATE MACRO pg_stat_statements_reset() AS millrace_session('pg_stat_statements_reset', json_array()::TEXT);
CREATE MACRO pg_advisory_unlock_all() AS millrace_session('pg_advisory_unlock_all', json_array()::TEXT);
CREATE MACRO postgres_setval(of_name, wanted) AS millrace_session('setval', json_array(of_name::TEXT, wanted::BIGINT, true)::TEXT)::BIGINT,
  (of_name, wanted, is_used) AS millrace_session('setval', json_array(of_name::TEXT, wanted::BIGINT, is_used::BOOL)::TEXT)::BIGINT;
CREATE MACRO pg_advisory_lock(id) AS millrace_session('pg_advisory_lock', json_array(id::BIGINT)::TEXT),
  (high, low) AS millrace_session('pg_advisory_lock', json_array(high::INT, low::INT)::TEXT);
CREATE MACRO pg_advisory_xact_lock(id) AS millrace_session('pg_advisory_xact_lock', json_array(id::BIGINT)::TEXT),
  (high, low) AS millrace_session('pg_advisory_xact_lock', json_array(high::INT, low::INT)::TEXT);
CREATE MACRO pg_try_advisory_lock(id) AS millrace_session('pg_try_advisory_lock', json_array(id::BIGINT)::TEXT)::BOOL,
  (high, low) AS millrace_session('pg_try_advisory_lock', json_array(high::INT, low::INT)::TEXT)::BOOL;
CREATE MACRO pg_try_advisory_xact_lock(id) AS millrace_session('pg_try_advisory_xact_lock', json_array(id::BIGINT)::TEXT)::BOOL,
  (high, low) AS millrace_session('pg_try_advisory_xact_lock', json_array(high::INT, low::INT)::TEXT)::BOOL;
CREATE MACRO pg_advisory_unlock(id) AS millrace_session('pg_advisory_unlock', json_array(id::BIGINT)::TEXT)::BOOL,
  (high, low) AS millrace_session('pg_advisory_unlock', json_array(high::INT, low::INT)::TEXT)::BOOL;

CREATE VIEW pg_stat_activity_rows AS
SELECT 'millrace' AS datname, 'client backend' AS backend_type,
  entry ->> 'pid' AS pid, entry ->> 'usename' AS usename, entry ->> 'application_name' AS application_name,
  entry ->> 'client_addr' AS client_addr, entry ->> 'client_port' AS client_port, entry ->> 'backend_start' AS backend_start,
  entry ->> 'xact_start' AS xact_start, entry ->> 'query_start' AS query_start, entry ->> 'state_change' AS state_change,
  entry ->> 'wait_event_type' AS wait_event_type, entry ->> 'state' AS state, entry ->> 'query' AS query
FROM (SELECT unnest(millrace_session('pg_stat_activity', '[]')::JSON::JSON[]) AS entry);

CREATE VIEW pg_stat_statements_rows AS
SELECT 10 AS userid, 1 AS dbid, true AS toplevel, entry ->> 'queryid' AS queryid, entry ->> 'query' AS query, (entry ->> 'calls')::BIGINT AS calls,
  (entry ->> 'total')::DOUBLE AS total_exec_time, entry ->> 'min' AS min_exec_time, entry ->> 'max' AS max_exec_time, total_exec_time / calls AS mean_exec_time,
  entry ->> 'rows' AS "rows", entry ->> 'examined' AS rows_examined, entry ->> 'usename' AS usename
FROM (SELECT unnest(millrace_session('pg_stat_statements', '[]')::JSON::JSON[]) AS entry);
