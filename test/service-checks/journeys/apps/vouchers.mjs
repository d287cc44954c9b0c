// Only redeeming a voucher has a bug. The rest is what has made checks slow: a job, a timer's file and generated aliases.
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const first = async (sql) => (await pool.query(sql)).rows[0]

setTimeout(() => writeFileSync('started.txt', 'yes'), 10_000)
if (process.env.JOB) setInterval(() => first('SELECT count(*) FROM notes').catch(() => {}), 30_000)

const routes = {
  '/notes': () => first(`INSERT INTO notes VALUES ('hello') RETURNING true`),
  '/uploads': () => {
    writeFileSync('started.txt', 'again')
    return routes['/notes']()
  },
  '/views': async () => {
    const alias = `"${randomUUID().replaceAll('-', '_')}"`
    const { id } = await first(`SELECT ${alias}.id FROM pages ${alias} WHERE ${alias}.id = 1`)
    return first(`UPDATE pages SET views = views + 1 WHERE id = ${id} RETURNING true`)
  },
  '/redemptions': async () =>
    !(await first('SELECT FROM redemptions')) && first(`INSERT INTO redemptions VALUES ('gift') RETURNING true`),
}

createServer(({ url }, response) => {
  routes[url]().then(
    (isDone) => response.writeHead(isDone ? 200 : 409).end(),
    () => response.writeHead(500).end(),
  )
}).listen(3000)
