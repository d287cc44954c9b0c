// Responds with the result of the JavaScript expression in the request's body, which can use `db` and `Database`.
const { createServer } = require('node:http')
const { text } = require('node:stream/consumers')

const { DRIVER, JOURNAL = 'WAL', SYNC = 'FULL' } = process.env
const Database = DRIVER === 'node:sqlite' ? require('node:sqlite').DatabaseSync : require('better-sqlite3')
const db = new Database('visits.db')
db.exec(`PRAGMA journal_mode = ${JOURNAL}; PRAGMA synchronous = ${SYNC}`)
db.exec('CREATE TABLE IF NOT EXISTS visits (id INTEGER PRIMARY KEY)')

createServer(async (request, response) => {
  try {
    const value = await new Function('db', 'Database', `return ${await text(request)}`)(db, Database)
    response.end(JSON.stringify({ value }))
  } catch (error) {
    response.end(JSON.stringify({ error: error.message }))
  }
}).listen(3000)
