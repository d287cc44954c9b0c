import { postgres } from 'petrel/testing'

const env = { DATABASE_URL: 'postgres://postgres@db/postgres', VENDURE_DISABLE_TELEMETRY: 'true' }
export const services = {
  db: postgres({ migrate: { run: './main.cjs', arguments: ['migrate'], env } }),
  app: { run: './main.cjs', env },
}
export async function logIn(call) {
  const query = 'mutation { login(username: "admin", password: "test-password") { __typename } }'
  return { authorization: `Bearer ${(await call('/admin-api', { query })).headers.get('vendure-auth-token')}` }
}
export function write(call, name) {
  const translation = `{ languageCode: en, name: "${name}", slug: "${name}", description: "" }`
  return call('/admin-api', { query: `mutation { createProduct(input: { translations: [${translation}] }) { id } }` })
}
export const read = (call) => call('/admin-api', { query: '{ products { items { name } } }' })
