import pg from 'pg'

export const port = 4101
export const env = (DATABASE_URL) => ({
  DATABASE_URL,
  PORT: String(port),
  BETTER_AUTH_URL: `http://127.0.0.1:${port}`,
  BETTER_AUTH_SECRET: 'only-for-this-test-0123456789-abcdefghijkl',
})
export const migrate = { run: './server.mjs', arguments: ['migrate'] }
export const server = { run: './server.mjs' }

export async function script(client, origin) {
  const call = client({ origin })
  const user = { email: 'user@example.com', password: 'test-password' }
  await call('POST', '/api/auth/sign-up/email', { ...user, name: 'User' })
  await call('POST', '/api/auth/update-user', { name: 'Owner' })
  const { id: organizationId } = await call('POST', '/api/auth/organization/create', { name: 'Team', slug: 'team' })
  await call('POST', '/api/auth/organization/update', { organizationId, data: { name: 'Crew' } })
  await call('POST', '/api/auth/organization/delete', { organizationId })
  await call('POST', '/api/auth/sign-out', {})

  const guest = client({ origin })
  await guest('POST', '/api/auth/sign-in/magic-link', { email: user.email })
  const database = new pg.Pool({ connectionString: process.env.DATABASE_URL })
  const { rows } = await database.query('SELECT identifier FROM verification').finally(() => database.end())
  await guest('GET', `/api/auth/magic-link/verify?token=${rows[0].identifier}`)
}

export const bugs = {
  'pull 9572, a magic link opens two sessions': /^race: (GET \S+magic-link\/verify) \|\| \1 in .*session/,
  'pull 9630, an organization without members': /^half done: POST \S+organization\/delete/,
}
