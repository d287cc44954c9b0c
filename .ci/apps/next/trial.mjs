import { postgres } from 'petrel/testing'

const env = { DATABASE_URL: 'postgres://postgres@db/postgres', NEXT_TELEMETRY_DISABLED: '1' }
export const services = {
  db: postgres({ schema: 'CREATE TABLE notes (name text)' }),
  app: { run: './.next/standalone/server.js', env },
}
export const write = (call, name) => call('/api/notes', { name })
export const read = (call) => call('/')
