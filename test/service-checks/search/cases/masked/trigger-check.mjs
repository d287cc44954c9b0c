// Triggers refuse a booking for a closed room, and closing a booked room, without a lock: both can succeed. Fix: lock the room.
export default {
  schema: (
    fixed,
  ) => `CREATE TABLE rooms (id int PRIMARY KEY, open bool); INSERT INTO rooms VALUES (1, true); CREATE TABLE bookings (id serial, room int);
    CREATE FUNCTION is_open() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      PERFORM 1 FROM rooms WHERE id=NEW.room AND open ${fixed ? 'FOR SHARE' : ''}; IF NOT FOUND THEN RAISE 'closed'; END IF; RETURN NEW; END $$;
    CREATE FUNCTION is_empty() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF EXISTS (SELECT 1 FROM bookings WHERE room=NEW.id) THEN RAISE 'booked'; END IF; RETURN NEW; END $$;
    CREATE TRIGGER a AFTER INSERT ON bookings FOR EACH ROW EXECUTE FUNCTION is_open();
    CREATE TRIGGER b AFTER UPDATE ON rooms FOR EACH ROW EXECUTE FUNCTION is_empty()`,
  routes: ({ tx, fail }) => {
    const run = (sql) =>
      tx((q) => q(sql)).catch((error) => (error.code === 'P0001' ? fail(409) : Promise.reject(error)))
    return {
      'POST /bookings': () => run('INSERT INTO bookings (room) VALUES (1)'),
      'POST /close': () => run('UPDATE rooms SET open=false WHERE id=1'),
    }
  },
  test: ({ post }) => ({ operations: { book: () => post('/bookings'), close: () => post('/close') } }),
}
