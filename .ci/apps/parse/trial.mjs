import { mongodb } from 'petrel/testing'

const env = {
  PORT: '3000',
  PARSE_SERVER_APPLICATION_ID: 'notes',
  PARSE_SERVER_MASTER_KEY: 'test-key',
  PARSE_SERVER_DATABASE_URI: 'mongodb://db/test',
  PARSE_SERVER_ALLOW_CLIENT_CLASS_CREATION: 'true',
}
export const services = { db: mongodb(), app: { run: './node_modules/.bin/parse-server', env } }
export const logIn = () => ({ 'x-parse-application-id': 'notes' })
export const write = (call, name) => call('/parse/classes/Note', { name })
export const read = (call) => call('/parse/classes/Note')
