export const port = 4103
export const env = (DATABASE_URL) => ({ DATABASE_URL, PORT: String(port), PAYLOAD_SECRET: 'only-for-this-test' })
export const migrate = { run: './server.mjs', arguments: ['migrate'] }
export const server = { run: './server.mjs' }

export async function script(client) {
  const call = client()
  const user = { email: 'admin@example.com', password: 'test-password' }
  await call('POST', '/api/users/first-register', user)
  const { doc } = await call('POST', '/api/posts', { title: 'Draft' })
  await call('PATCH', `/api/posts/${doc.id}`, { title: 'Final' })
  await call('DELETE', `/api/posts/${doc.id}`)
  await call('POST', '/api/users/logout', {})
  await call('POST', '/api/users/login', { ...user, password: 'wrong-password' }, 401)
  await call('POST', '/api/users/login', user)
}

export const bugs = {
  'pull 13204, two wrong logins count as one': /^race: (POST \S+login) \|\| \1 in .*login_attempts/,
}
