# The examples that need a server with logins. `production` sources this file when its server has one order.

example operations/security.md 'Security'
run 'millrace secure' # the users exist, so this only renews the certificate
already_ran 'millrace up'

example operations/security.md 'Users'
millrace secure shop --add ann --add grafana >> users.txt
await '"revenue":8.00}' revenue_as grafana
via=$office run curl HOST stream PASSWORD "$(password grafana)"
printed '"name":"revenue"'
PGPASSWORD=$(password grafana) via=$office run psql HOST stream <<< "SELECT 'sum is ' || sum(revenue) FROM revenue"
printed 'sum is 8.00'
psql --quiet postgresql://127.0.0.1:5432/millrace -c 'GRANT SELECT, HISTORY ON orders TO reader'
via=$office start kafka-console-consumer.sh HOST stream > consumer.log
consumed() { # the consumer starts at the end of the topic
  http http://localhost:8080/api/topics/orders -d '{"id": 0, "status": "cancelled"}' > order.log
  cat consumer.log
}
await '"cancelled"' consumed
crash $!

example operations/security.md 'Rights on tables and topics'
psql --quiet postgresql://127.0.0.1:5432/millrace -c 'REVOKE SELECT ON revenue FROM PUBLIC' # the project of `init` grants it
run psql
await 'HTTP/1.1 403' revenue_as reader
await '"revenue":8.00}' revenue_as ann
await '"revenue":8.00}' revenue_as grafana

example reference/mcp.md 'Logging in'
run 'millrace secure'
cat output.log >> users.txt
password assistant > assistant.password
await 'HTTP/1.1 403' revenue_as assistant
mkfifo requests
exec 3<> requests
start 'millrace mcp' < requests > mcp.log
cat >&3 <<'JSON'
{"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}}}
JSON
await serverInfo cat mcp.log
cat >&3 <<'JSON'
{"jsonrpc": "2.0", "method": "notifications/initialized"}
{"jsonrpc": "2.0", "id": 2, "method": "tools/call", "params": {"name": "list_tables", "arguments": {}}}
JSON
await paid_orders cat mcp.log
! grep -q revenue mcp.log || fail "the assistant sees a table that it may not read"
crash $!
psql --quiet postgresql://127.0.0.1:5432/millrace -c 'GRANT SELECT ON revenue TO PUBLIC'
await '"revenue":8.00}' revenue_as reader

# The server's broker is the provider's cluster for another project, on the second machine.
example operations/security.md 'Logging in to a broker'
mkdir -p office/shop
cp shop/sources.sql office/shop
cp reader.properties office
cp operator.properties office/confluent.properties
cd office
echo 'CREATE MATERIALIZED VIEW statuses AS SELECT status, COUNT(*) AS orders FROM orders GROUP BY status;' > shop/statuses.sql
via=$office run 'millrace read'
printed '"status": "paid"'
via=$office start 'millrace up' > up.log
via=$office await '"orders":1}' http http://localhost:8080/api/tables/statuses/paid
kill $!
wait $! || true
cd ..
