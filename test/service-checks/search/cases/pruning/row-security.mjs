// A policy hides the bookings of a closed room. No statement of the booking names the room's table. There is no fix.
export default {
  schema: `CREATE TABLE rooms (id int PRIMARY KEY, open bool); INSERT INTO rooms VALUES (1, true);
    CREATE TABLE bookings (id int PRIMARY KEY, room int); CREATE ROLE guest; GRANT ALL ON rooms, bookings TO guest;
    ALTER TABLE bookings ENABLE ROW LEVEL SECURITY; CREATE POLICY is_open ON bookings USING ((SELECT open FROM rooms WHERE id = room))`,
  routes: ({ tx, fail }) => ({
    'POST /book': () =>
      tx(async (q) => {
        await q('SET LOCAL ROLE guest')
        await q('INSERT INTO bookings VALUES (1, 1)').catch((error) =>
          ['42501', '23505'].includes(error.code) ? fail(409) : Promise.reject(error),
        )
      }),
    'POST /close': () =>
      tx(async (q) => {
        if ((await q('SELECT 1 FROM bookings WHERE id = $1', 1))[0]) fail(409)
        await q('UPDATE rooms SET open = false WHERE id = $1', 1)
      }),
  }),
  test: ({ post }) => ({ operations: { book: () => post('/book'), close: () => post('/close') } }),
}
