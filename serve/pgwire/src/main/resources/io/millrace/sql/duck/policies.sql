-- Row policies in pg_catalog. CatalogPolicies provides that part of the variable.
CREATE VIEW pg_policies_rows AS
SELECT table_id, served_schema AS schemaname, served_name AS tablename, value ->> 'name' AS policyname, value ->> 'permissive' AS permissive,
  (value -> 'roles')::TEXT[] AS roles, value ->> 'command' AS cmd, value ->> 'using' AS qual, nullif(value ->> 'check', '') AS with_check
FROM served_tables JOIN json_each(getvariable('session')::JSON, '$.rowSecurity.policies') ON project_name = (value ->> 'table');

CREATE MACRO role_id(role_name) AS if(role_name = 'public', 0, 1000000000 + hash(role_name) % 1000000000)::UINTEGER;
CREATE VIEW policy_roles AS SELECT DISTINCT unnest(roles) AS role_name FROM pg_policies_rows;

-- The stored form of an expression is its text.
CREATE VIEW pg_policy_rows AS
SELECT 2000000000 + hash(table_id, policyname) % 1000000000 AS oid, policyname AS polname, table_id AS polrelid,
  if(cmd = 'ALL', '*', 'r') AS polcmd, permissive = 'PERMISSIVE' AS polpermissive, [role_id(r) FOR r IN roles] AS polroles,
  qual AS polqual, with_check AS polwithcheck
FROM pg_policies_rows;

