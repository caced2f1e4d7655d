-- Roles and privileges in pg_catalog. CatalogPrivileges provides that part of the variable.
CREATE VIEW session_roles AS
SELECT value ->> 'name' AS role_name, (value -> 'canLogIn')::BOOL AS can_log_in, (value -> 'isOperator')::BOOL AS is_operator,
  (value -> 'isReplica')::BOOL AS is_replica, (value -> 'members')::TEXT[] AS role_members
FROM json_each(getvariable('session')::JSON, '$.privileges.roles');

-- The role millrace owns everything, and stands for the operators.
CREATE VIEW pg_roles_rows AS
SELECT if(role_name = 'millrace', 10, role_id(role_name)) AS oid, role_name AS rolname, true AS rolinherit, -1 AS rolconnlimit,
  coalesce(can_log_in, false) AS rolcanlogin, coalesce(is_operator, false) AS rolsuper, coalesce(is_operator, false) AS rolbypassrls,
  coalesce(is_replica, false) AS rolreplication
FROM (SELECT 'millrace' AS role_name UNION SELECT role_name FROM policy_roles UNION SELECT role_name FROM session_roles)
  LEFT JOIN session_roles USING (role_name)
WHERE role_name <> 'public';

CREATE VIEW pg_user_rows AS
SELECT rolname AS usename, oid AS usesysid, rolsuper AS usesuper, rolreplication AS userepl, rolbypassrls AS usebypassrls
FROM pg_roles_rows WHERE rolcanlogin OR oid = 10;

CREATE VIEW pg_auth_members_rows AS
SELECT role_id(value ->> 'role') AS roleid, role_id(value ->> 'member') AS member, 10 AS grantor
FROM json_each(getvariable('session')::JSON, '$.privileges.members');

CREATE VIEW role_table_grants_rows AS
SELECT 'millrace' AS grantor, grantee, 'millrace' AS table_catalog, served_schema AS table_schema, served_name AS table_name,
  unnest(granted) AS privilege_type, 'NO' AS is_grantable, 'NO' AS with_hierarchy
FROM served_tables JOIN session_grants ON granted_object = project_name;
CREATE VIEW table_privileges_rows AS FROM role_table_grants_rows;

-- By user or role, and by relation or by schema with a dot after its name.
CREATE VIEW session_rights AS
SELECT value ->> 'holder' AS holder, value ->> 'object' AS held_object, (value -> 'rights')::TEXT[] AS held_rights
FROM json_each(getvariable('session')::JSON, '$.privileges.held');

