import { postgres } from 'petrel/testing'

const env = {
  DATABASE_URL: 'postgres://postgres@db/postgres',
  NODE_ENV: 'production',
  STRAPI_TELEMETRY_DISABLED: 'true',
}
export const services = {
  db: postgres({ migrate: { run: './migrate.js', env } }),
  app: { run: './node_modules/.bin/strapi', arguments: ['start'], env },
}
export const write = (call, name) => call('/api/notes', { data: { name } })
export const read = (call) => call('/api/notes')
