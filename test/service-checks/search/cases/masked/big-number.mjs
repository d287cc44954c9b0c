// A lost update on a byte count of 750 MB. Fix: add in SQL.
export default {
  schema:
    'CREATE TABLE drives (id int PRIMARY KEY, used bigint); INSERT INTO drives VALUES (1, 750000000); CREATE TABLE files (id serial, size int)',
  routes: ({ tx, fixed }) => ({
    'POST /files': ({ size }) =>
      tx(async (q) => {
        const [{ used }] = await q(`SELECT used FROM drives ${fixed ? 'FOR UPDATE' : ''}`)
        await q('INSERT INTO files (size) VALUES ($1)', size)
        await q('UPDATE drives SET used=$1', Number(used) + size)
      }),
  }),
  test: ({ post }) => ({ operations: { upload: () => post('/files', { size: 4096 }) } }),
}
