import express from 'express'
import { transaction } from '../db.ts'

const SERIALIZATION_FAILURE = '40001'
const app = express()

app.post('/admins/:name/resign', async ({ params: { name } }, response) => {
  // Fix: SERIALIZABLE aborts one of the two transactions. 503 tells its client to retry, and it then sees the
  // other's delete.
  const status = await transaction(async (db) => {
    const others = await db.query('SELECT name FROM admins WHERE name <> $1', [name])
    if (others.rowCount === 0) return 409
    await db.query('DELETE FROM admins WHERE name = $1', [name])
    return 200
  }, 'SERIALIZABLE').catch((error: { code?: string }) =>
    error.code === SERIALIZATION_FAILURE ? 503 : Promise.reject(error),
  )
  response.sendStatus(status)
})

app.listen(3000)
