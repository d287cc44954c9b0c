import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { betterAuth } from 'better-auth'
import { getMigrations } from 'better-auth/db/migration'
import { toNodeHandler } from 'better-auth/node'
import { organization } from 'better-auth/plugins/organization'
import pg from 'pg'

const database = new pg.Pool({ connectionString: process.env.DATABASE_URL })
database.on('error', console.error).on('connect', (client) => client.on('error', console.error))

// Real password hashing would take most of the test's time.
const password = { hash: async (text) => text, verify: async (given) => given.hash === given.password }
const options = {
  database,
  baseURL: 'http://api:3000',
  secret: process.env.AUTH_SECRET ?? randomUUID(),
  telemetry: { enabled: false },
  emailAndPassword: { enabled: true, password },
  plugins: [organization()],
}

if (process.argv[2] === 'migrate') {
  await (await getMigrations(options)).runMigrations()
  await database.end()
} else createServer(toNodeHandler(betterAuth(options))).listen(3000, '127.0.0.1')
