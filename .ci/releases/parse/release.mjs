import { randomUUID } from 'node:crypto'

const MAX_FAILED_LOGINS = 3

export const store = 'mongodb'
export const port = 4105
export const env = (PARSE_SERVER_DATABASE_URI) => ({
  PARSE_SERVER_DATABASE_URI,
  PORT: String(port),
  PARSE_SERVER_HOST: '127.0.0.1',
  PARSE_SERVER_APPLICATION_ID: 'notes',
  PARSE_SERVER_MASTER_KEY: 'only-for-this-test',
  PARSE_SERVER_ALLOW_CLIENT_CLASS_CREATION: 'true',
  PARSE_SERVER_LOGS_FOLDER: 'null',
  PARSE_SERVER_ACCOUNT_LOCKOUT: JSON.stringify({ threshold: MAX_FAILED_LOGINS, duration: 5 }),
})
export const server = { run: './node_modules/parse-server/bin/parse-server' }

export async function script(client) {
  const application = { 'x-parse-application-id': 'notes' }
  const guest = client(application)
  const user = { username: 'user', password: 'test-password' }
  await guest('POST', '/parse/users', user)
  const { sessionToken } = await guest('POST', '/parse/login', user)
  const call = client({ ...application, 'x-parse-session-token': sessionToken })
  const { objectId } = await call('POST', '/parse/classes/Note', { title: 'Draft' })
  await call('PUT', `/parse/classes/Note/${objectId}`, { title: 'Final' })
  await call('DELETE', `/parse/classes/Note/${objectId}`)
  await call('POST', '/parse/logout', {})
  await guest('POST', '/parse/users', { authData: { anonymous: { id: randomUUID() } } })
  for (let attempt = 0; attempt <= MAX_FAILED_LOGINS; attempt++)
    await guest('POST', '/parse/login', { ...user, password: 'wrong-password' }, 404)
}

// A world with MongoDB takes seconds to start, so the budget does not last for all routes.
export const routes = ['POST /parse/users', 'POST /parse/login']

export const bugs = {
  'pull 10149, one authData makes two users': /^race: (POST \/parse\/users) \|\| \1 in _User$/,
  'pull 10266, wrong logins pass the threshold': /^race: (POST \/parse\/login) \|\| \1/,
}
