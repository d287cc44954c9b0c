export const port = 4106
export const env = (DATABASE_URL) => ({
  DATABASE_URL,
  DATABASE_SSL: 'false',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: String(port),
  AUTH_TYPE: 'none',
  CHECK_VERSION: 'false',
  SEND_TELEMETRY: 'false',
})
export const migrate = { run: './server.js', arguments: ['migrate'] }
export const server = { run: './server.js' }

export async function script(client) {
  const call = client()
  const features = '/api/admin/projects/default/features'
  await call('POST', features, { name: 'search' })
  await call('POST', `${features}/search/environments/development/on`, {})
  await call('POST', '/api/admin/tag-types', { name: 'team' })
  await call('POST', '/api/admin/context', { name: 'region' })
  await call('PUT', '/api/admin/context/region', { description: 'Where the user is' })
  await call('DELETE', '/api/admin/context/region')
}

export const bugs = {
  'pull 9063, a context field without its event': /^half done: \w+ \/api\/admin\/context/,
}
