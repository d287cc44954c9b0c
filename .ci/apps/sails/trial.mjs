import { postgres } from 'petrel/testing'

export const services = {
  db: postgres({ schema: 'CREATE TABLE note (id serial PRIMARY KEY, name text)' }),
  app: { run: './app.js', env: { DATABASE_URL: 'postgres://postgres@db/postgres' } },
}
export const write = (call, name) => call('/note', { name })
export const read = (call) => call('/note')
