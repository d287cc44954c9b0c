// A lost update through a view, on a partitioned table of 20,000 rows in another schema. Fix: increment in SQL.
export default {
  schema: `CREATE SCHEMA shop; CREATE TABLE shop.stock (id int PRIMARY KEY, units int) PARTITION BY HASH (id);
    CREATE TABLE shop.s0 PARTITION OF shop.stock FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE shop.s1 PARTITION OF shop.stock FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    INSERT INTO shop.stock SELECT n, 9 FROM generate_series(1, 20000) n; CREATE VIEW stock AS SELECT * FROM shop.stock`,
  routes: ({ q, fixed }) => ({
    'POST /sell': async () =>
      fixed
        ? q('UPDATE stock SET units=units-1 WHERE id=19999')
        : q(
            'UPDATE stock SET units=$1 WHERE id=19999',
            (await q('SELECT units FROM stock WHERE id=19999'))[0].units - 1,
          ),
  }),
  test: ({ post }) => ({ operations: { sell: () => post('/sell') } }),
}
