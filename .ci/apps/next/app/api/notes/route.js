import pg from 'pg'
export const dynamic = 'force-dynamic'
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, query_timeout: 5000 }).on('error', () => {})
export const GET = async () => Response.json((await pool.query('select name from notes')).rows)
export const POST = async (request) =>
  Response.json((await pool.query('insert into notes(name) values ($1)', [(await request.json()).name])).rowCount)
