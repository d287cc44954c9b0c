import { postgres } from 'petrel/testing'

const run = './node_modules/.bin/medusa'
const env = {
  DATABASE_URL: 'postgres://postgres@db/postgres',
  PORT: '3000',
  NODE_ENV: 'production',
  MEDUSA_DISABLE_TELEMETRY: 'true',
}
export const services = {
  db: postgres({ migrate: { run, arguments: ['db:migrate'], env } }),
  app: { run, arguments: ['start'], env },
}
export async function logIn(call) {
  const { text } = await call('/auth/user/emailpass', { email: 'admin@example.com', password: 'test-password' })
  return { authorization: `Bearer ${JSON.parse(text).token}` }
}
export const write = (call, name) => call('/admin/sales-channels', { name })
export const read = (call) => call('/admin/sales-channels')
