export const port = 3000
export const env = (DATABASE_URL) => ({ DATABASE_URL, NODE_ENV: 'production', STRAPI_TELEMETRY_DISABLED: 'true' })
export const migrate = { run: './migrate.js' }
export const server = { run: './node_modules/.bin/strapi', arguments: ['start'] }

export async function script(client) {
  const guest = client()
  const { data: note } = await guest('POST', '/api/notes', { data: { name: 'Draft' } })
  await guest('PUT', `/api/notes/${note.documentId}`, { data: { name: 'Final' } })
  await guest('DELETE', `/api/notes/${note.documentId}`)
  const admin = { email: 'admin@example.com', password: 'Test-password-1' }
  await guest('POST', '/admin/register-admin', { ...admin, firstname: 'Admin' })
  const { data: session } = await guest('POST', '/admin/login', admin)
  await client({ authorization: `Bearer ${session.token}` })('PUT', '/admin/users/me', { firstname: 'Editor' })
}

export const bugs = {
  'pull 26576, two first admins': /^race: (POST \/admin\/register-admin) \|\| \1/,
}
