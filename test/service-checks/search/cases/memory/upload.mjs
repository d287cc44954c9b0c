// One route writes a file and the other does not. Both lose an update. Fix: append, and count in the database.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'

const uploaded = () => (existsSync('uploads.txt') ? readFileSync('uploads.txt', 'utf8') : '')

export default {
  replicas: 1,
  schema: 'CREATE TABLE pages (id int PRIMARY KEY, views int); INSERT INTO pages VALUES (1, 0)',
  routes: ({ q, fixed }) => ({
    'POST /uploads': async () => {
      const before = uploaded()
      await q('SELECT 1')
      if (fixed) appendFileSync('uploads.txt', 'x')
      else writeFileSync('uploads.txt', `${before}x`)
    },
    'GET /uploads': () => ({ count: uploaded().length }),
    'POST /views': async () => {
      const [{ views }] = await q('SELECT views FROM pages WHERE id = 1')
      await q(`UPDATE pages SET views = ${fixed ? 'views' : views} + 1 WHERE id = 1`)
    },
  }),
  test: ({ get, post }) => ({
    operations: { upload: () => post('/uploads'), view: () => post('/views') },
    observe: async () => (await get('/uploads')).json(),
  }),
}
