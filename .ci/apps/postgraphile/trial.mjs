import { postgres } from 'petrel/testing'

const flags = '--preset postgraphile/presets/amber --connection postgres://postgres@db/postgres --port 3000'
export const services = {
  db: postgres({ schema: 'CREATE TABLE notes (id serial PRIMARY KEY, name text)' }),
  app: { run: './node_modules/.bin/postgraphile', arguments: flags.split(' '), env: { GRAPHILE_ENV: 'production' } },
}
export const write = (call, name) =>
  call('/graphql', { query: `mutation { createNote(input: { note: { name: "${name}" } }) { note { name } } }` })
export const read = (call) => call('/graphql', { query: '{ allNotes { nodes { name } } }' })
