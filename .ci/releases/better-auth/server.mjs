import { createServer } from 'node:http'
import { betterAuth } from 'better-auth'
import { getMigrations } from 'better-auth/db/migration'
import { toNodeHandler } from 'better-auth/node'
import { magicLink, organization } from 'better-auth/plugins'
import pg from 'pg'

const database = new pg.Pool({ connectionString: process.env.DATABASE_URL })
database.on('error', console.error).on('connect', (client) => client.on('error', console.error))

const options = {
  database,
  telemetry: { enabled: false },
  emailAndPassword: { enabled: true },
  plugins: [organization(), magicLink({ sendMagicLink: () => {} })],
}

if (process.argv[2] === 'migrate') {
  await (await getMigrations(options)).runMigrations()
  await database.end()
} else createServer(toNodeHandler(betterAuth(options))).listen(process.env.PORT, '127.0.0.1')
