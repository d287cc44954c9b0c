// Deposits into one account in MySQL or MongoDB. BUG is lost-update, lost-commit or none.
import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'

const { DATABASE_URL, BUG } = process.env

async function mysqlBank() {
  const { createPool } = await import('mysql2/promise')
  const pool = createPool({ uri: DATABASE_URL, ssl: { rejectUnauthorized: false } })
  return async (key) => {
    const connection = await pool.getConnection()
    try {
      await connection.beginTransaction()
      const [[{ balance }]] = await connection.execute(
        `SELECT balance FROM accounts WHERE id = ?${BUG === 'lost-update' ? '' : ' FOR UPDATE'}`,
        [1],
      )
      const [{ affectedRows }] = await connection.query('INSERT IGNORE INTO deposits VALUES (?)', [key])
      await connection.execute('UPDATE accounts SET balance = ?', [balance + 5 * affectedRows])
      await connection.commit()
      connection.release()
    } catch (error) {
      connection.destroy()
      throw error
    }
  }
}

async function mongodbBank() {
  const { MongoClient } = await import('mongodb')
  // The driver's own retry would be safe.
  const client = new MongoClient(DATABASE_URL, { tls: true, retryWrites: BUG !== 'lost-commit' })
  const [accounts, deposits] = ['accounts', 'deposits'].map((name) => client.db().collection(name))
  const deposit = async (_id, session) => {
    const { balance } = await accounts.findOne({ _id: 1 }, { session })
    const { upsertedCount } = await deposits.updateOne({ _id }, { $set: {} }, { upsert: true, session })
    await accounts.updateOne({ _id: 1 }, { $set: { balance: balance + 5 * upsertedCount } }, { session })
  }
  if (BUG === 'lost-update') return deposit
  if (BUG === 'lost-commit') return () => accounts.updateOne({ _id: 1 }, { $inc: { balance: 5 } })
  return (key) => client.withSession((session) => session.withTransaction(() => deposit(key, session)))
}

const deposit = await (DATABASE_URL.startsWith('mysql') ? mysqlBank() : mongodbBank())

if (process.argv[2] === 'once') {
  await deposit('migration')
  process.exit(0)
}

createServer((_request, response) => {
  const key = randomUUID()
  deposit(key)
    .catch(() => deposit(BUG === 'lost-commit' ? randomUUID() : key))
    .then(
      () => response.end('ok'),
      (error) => response.writeHead(500).end(error.message),
    )
}).listen(3000)
