const admin = { email: 'admin@example.com', password: 'test-password' }

export const port = 4102
export const env = (DB_CONNECTION_STRING) => ({
  DB_CLIENT: 'pg',
  DB_CONNECTION_STRING,
  HOST: '127.0.0.1',
  PORT: String(port),
  KEY: 'only-for-this-test',
  SECRET: 'only-for-this-test-0123456789-abcdefghijkl',
  TELEMETRY: 'false',
  SERVE_APP: 'false',
  LOG_LEVEL: 'warn',
  PRESSURE_LIMITER_ENABLED: 'false',
  ADMIN_EMAIL: admin.email,
  ADMIN_PASSWORD: admin.password,
})
export const migrate = { run: './server.mjs', arguments: ['bootstrap'] }
export const server = { run: './server.mjs', arguments: ['start'] }

export async function script(client) {
  const call = client()
  await call('POST', '/auth/login', { ...admin, mode: 'session' })
  const { data: folder } = await call('POST', '/folders', { name: 'Drafts' })
  await call('PATCH', `/folders/${folder.id}`, { name: 'Archive' })
  await call('DELETE', `/folders/${folder.id}`)
  await call('PATCH', '/users/me', { title: 'Editor' })
  await call('POST', '/auth/refresh', { mode: 'session' })
  await call('POST', '/auth/logout', { mode: 'session' })
}

export const bugs = {
  'pull 22503, a refreshed token is not stored': /^race: (POST \/auth\/refresh) \|\| \1/,
}
