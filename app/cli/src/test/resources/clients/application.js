// What an application sends through four libraries. It prints the values that they decode, or the SQLSTATE.
const url = process.argv[1];
const ann = '0a1b2c3d-0000-4000-8000-00000000000a', bo = '0a1b2c3d-0000-4000-8000-00000000000b';
const since = new Date('2026-01-02T10:00:00.123Z');

async function show(name, query) {
  try {
    const result = await query;
    console.log(name, require('util').inspect([...(result.rows ?? result)], {depth: 9, breakLength: Infinity, compact: true}));
  } catch (error) {
    const cause = error.cause ?? error;
    console.log(name, 'fails', cause.code, name.startsWith('bad') ? '' : cause.message);
  }
}

async function withPg(db) {
  const insert = 'INSERT INTO customers VALUES ($1, $2, $3, $4, $5, $6, $7, $8) RETURNING *';
  await show('insert', db.query(insert, [ann.toUpperCase(), 'Ann@X.org', {lang: 'no', diet: ['vegan']}, since, 'N', '10.0.0.10', '36 hours', ['a', 'b,c']]));
  await show('insert nulls', db.query(insert, [bo, 'bo@x.org', '[7, 8]', new Date(0), null, '10.0.0.9/24', null, []]));
  await show('insert several', db.query("INSERT INTO orders (customer, status, total) VALUES ($1, 'new', 1.5), ($1, 'shipped', $3), ($2, $4, 7) RETURNING *", [ann, bo, 20, 'done']));
  await show('by key', db.query('SELECT * FROM customers WHERE id = $1', [ann.toUpperCase()]));
  await show('array', db.query('SELECT email FROM customers WHERE id = ANY($1) ORDER BY address', [[ann, bo]]));
  await show('citext', db.query('SELECT id FROM customers WHERE email = $1', ['ANN@x.ORG']));
  await show('enum', db.query('SELECT status, count(*), sum(total) FROM orders WHERE status < $1 GROUP BY 1 ORDER BY 1 DESC', ['done']));
  await show('page', db.query('SELECT id FROM customers WHERE (since, id) < ($1, $2) LIMIT $3', [since, ann, 5]));
  await show('jsonb', db.query('SELECT prefs || $1 AS merged, since + patience AS due FROM customers WHERE prefs @> $2', [{a: 1}, {lang: 'no'}]));
  await show('function', db.query('SELECT doubled(id) FROM open_orders ORDER BY 1'));
  await show('sorted subquery', db.query('SELECT json_agg(o) FROM (SELECT id, status FROM orders ORDER BY status DESC) o'));
  await show('update', db.query('UPDATE orders SET total = total * $1 + $2 WHERE status > $3 RETURNING total', [10, 0.25, 'shipped']));
  await show('bad label', db.query('SELECT id FROM orders WHERE status = $1', ['lost']));
  await show('bad uuid', db.query('SELECT id FROM orders WHERE customer = $1', ['x']));
  await show('bad domain', db.query('INSERT INTO orders (id, total) VALUES (99, $1)', [-1]));
}

async function withPostgresJs() {
  const sql = (await import('postgres')).default(url, {max: 1});
  await show('all', sql`SELECT * FROM customers ORDER BY email`);
  await show('list', sql`SELECT ${sql(['id', 'status'])} FROM orders WHERE status IN ${sql(['new', 'done'])} ORDER BY status`);
  await show('object', sql`SELECT id FROM customers WHERE prefs @> ${{diet: ['vegan']}} AND since >= ${since} AND tags && ${['a']}`);
  await show('aggregates', sql`SELECT array_agg(customer ORDER BY id), max(status), jsonb_object_agg(status, total) FROM orders`);
  await show('transaction', sql.begin(tx => tx`UPDATE customers SET prefs = jsonb_set(prefs, ${['lang']}, ${sql.json('se')}) WHERE id = ${ann} RETURNING prefs`));
  await sql.end();
}

async function withDrizzle(pool) {
  const {relations, eq, lt, inArray, desc, count, sum, sql} = require('drizzle-orm');
  const c = require('drizzle-orm/pg-core');
  const status = c.pgEnum('status', ['new', 'shipped', 'done']);
  const customers = c.pgTable('customers', {
    id: c.uuid().primaryKey(), email: c.text(), prefs: c.jsonb(), since: c.timestamp({withTimezone: true}),
    country: c.char({length: 2}), address: c.inet(), patience: c.interval(), tags: c.text().array()});
  const orders = c.pgTable('orders', {id: c.serial().primaryKey(), customer: c.uuid(), status: status(), total: c.numeric()});
  const db = require('drizzle-orm/node-postgres').drizzle(pool, {schema: {
    customers, orders,
    ofCustomers: relations(customers, ({many}) => ({orders: many(orders)})),
    ofOrders: relations(orders, ({one}) => ({buyer: one(customers, {fields: [orders.customer], references: [customers.id]})}))}});
  await show('default', db.insert(orders).values({customer: bo, total: '3'}).returning());
  await show('upsert', db.insert(orders).values({id: 1, total: '2'}).onConflictDoUpdate({target: orders.id, set: {total: sql`orders.total + excluded.total`}}).returning());
  await show('many', db.query.customers.findMany({with: {orders: {orderBy: desc(orders.status), limit: 2}}, orderBy: customers.id}));
  await show('one', db.query.orders.findMany({with: {buyer: true}, where: lt(orders.status, 'done'), orderBy: orders.id, offset: 1}));
  await show('join', db.select({email: customers.email, n: count(), total: sum(orders.total)}).from(customers)
    .leftJoin(orders, eq(orders.customer, customers.id)).where(inArray(customers.id, [ann, bo])).groupBy(customers.id).orderBy(customers.email));
}

async function withKysely(pool) {
  const {Kysely, PostgresDialect} = await import('kysely');
  const {jsonArrayFrom, jsonObjectFrom} = await import('kysely/helpers/postgres');
  const db = new Kysely({dialect: new PostgresDialect({pool})});
  await show('nested array', db.selectFrom('customers as c').orderBy('c.id').select(eb => ['c.id',
    jsonArrayFrom(eb.selectFrom('orders').select(['id', 'status', 'total']).whereRef('customer', '=', 'c.id').orderBy('status', 'desc')).as('orders')]).execute());
  await show('nested object', db.selectFrom('orders as o').orderBy('o.id').limit(1)
    .select(eb => jsonObjectFrom(eb.selectFrom('customers').selectAll().whereRef('id', '=', 'o.customer')).as('buyer')).execute());
  await show('path', db.selectFrom('customers').select(eb => eb.ref('prefs', '->>').key('diet').at(0).as('diet')).where('prefs', '?', 'lang').execute());
  await show('distinct on', db.selectFrom('orders').distinctOn('customer').selectAll().orderBy('customer').orderBy('status', 'desc').execute());
  await show('delete', db.deleteFrom('orders').where('status', '>', 'shipped').returningAll().execute());
}

(async () => {
  const pool = new (require('pg').Pool)({connectionString: url, max: 1, idleTimeoutMillis: 0});
  await pool.query("SET TIME ZONE 'Europe/Oslo'");
  await withPg(pool);
  await withPostgresJs();
  await withDrizzle(pool);
  await withKysely(pool);
  await pool.end();
})();
