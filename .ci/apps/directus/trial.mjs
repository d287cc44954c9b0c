import { postgres } from 'petrel/testing'

const run = './node_modules/@directus/api/dist/cli/run.js'
const env = {
  DB_CLIENT: 'pg',
  DB_CONNECTION_STRING: 'postgres://postgres@db/postgres',
  SECRET: 'only-for-this-test-0123456789-abcdefghijkl',
  TELEMETRY: 'false',
  PORT: '3000',
  ADMIN_EMAIL: 'admin@example.com',
  ADMIN_PASSWORD: 'test-password',
  ADMIN_TOKEN: 'test-token',
  SERVE_APP: 'false',
}
// Without install scripts, this addon is not compiled.
const modules = { 'isolated-vm': false }
export const services = {
  db: postgres({ migrate: { run, arguments: ['bootstrap'], env, modules } }),
  app: { run, arguments: ['start'], env, modules },
}
export const logIn = () => ({ authorization: 'Bearer test-token' })
export const write = (call, name) => call('/folders', { name })
export const read = (call) => call('/folders')
