// The same few queries for PostgreSQL, MySQL and MongoDB.
export async function openStore(url) {
  if (url.startsWith('mongodb')) {
    const client = new (await import('mongodb')).MongoClient(url)
    const accounts = client.db().collection('accounts')
    return {
      find: (name) => accounts.findOne({ name }),
      insert: (account) => accounts.insertOne(account),
      setCredits: (name, credits) => accounts.updateOne({ name }, { $set: { credits } }),
      clear: () => accounts.deleteMany({}),
      close: () => client.close(),
    }
  }
  const isPostgres = url.startsWith('postgres')
  const pool = isPostgres
    ? new (await import('pg')).default.Pool({ connectionString: url }).on('error', () => {})
    : (await import('mysql2/promise')).createPool({ uri: url, timezone: 'Z' })
  const query = async (sql, ...values) =>
    isPostgres ? (await pool.query(sql, values)).rows : (await pool.query(sql.replaceAll(/\$\d/g, '?'), values))[0]
  return {
    query,
    find: async (name) => (await query('SELECT * FROM accounts WHERE name = $1', name))[0],
    insert: (account) =>
      query(`INSERT INTO accounts (${Object.keys(account)}) VALUES ($1, $2, $3, $4, $5)`, ...Object.values(account)),
    setCredits: (name, credits) => query('UPDATE accounts SET credits = $1 WHERE name = $2', credits, name),
    clear: () => query('DELETE FROM accounts'),
    close: () => pool.end(),
  }
}
