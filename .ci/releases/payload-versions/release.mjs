export const port = 4104
export const env = (DATABASE_URL) => ({ DATABASE_URL, PORT: String(port), PAYLOAD_SECRET: 'only-for-this-test' })
export const migrate = { run: './server.mjs', arguments: ['migrate'] }
export const server = { run: './server.mjs' }

export async function script(client) {
  const call = client()
  for (const collection of ['tags', 'posts']) {
    const { doc } = await call('POST', `/api/${collection}`, { title: 'Draft' })
    // Unlike a published change, a draft does not lock the document's row.
    await call('PATCH', `/api/${collection}/${doc.id}?draft=true`, { title: 'Final' })
    await call('DELETE', `/api/${collection}/${doc.id}`)
  }
}

export const bugs = {
  'pull 9032, the wrong versions are marked as latest':
    /^race: (PATCH \/api\/posts\/:id) \|\| \1 in .*_posts_v\.latest/,
}
