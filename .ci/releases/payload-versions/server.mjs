import { createServer } from 'node:http'
import { postgresAdapter } from '@payloadcms/db-postgres'
import { buildConfig, getPayload } from 'payload'

const isMigration = process.argv[2] === 'migrate'
const title = { name: 'title', type: 'text' }
const config = buildConfig({
  secret: process.env.PAYLOAD_SECRET,
  telemetry: false,
  typescript: { autoGenerate: false },
  admin: { importMap: { autoGenerate: false } },
  db: postgresAdapter({ pool: { connectionString: process.env.DATABASE_URL }, push: isMigration }),
  collections: [
    { slug: 'posts', versions: { drafts: true }, fields: [title] },
    { slug: 'tags', fields: [title] },
  ],
})
const payload = await getPayload({ config })
if (isMigration) process.exit(0)

// The REST API of this version needs Next.js. These routes call the same operations.
const OPERATIONS = { POST: 'create', PATCH: 'update', DELETE: 'delete' }
createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://localhost')
  const [, , collection, id] = pathname.split('/')
  const draft = searchParams.has('draft')
  try {
    const data = JSON.parse(String(Buffer.concat(await request.toArray())) || '{}')
    response.end(JSON.stringify({ doc: await payload[OPERATIONS[request.method]]({ collection, id, data, draft }) }))
  } catch (error) {
    response.writeHead(error.status ?? 500).end(JSON.stringify({ message: error.message }))
  }
}).listen(process.env.PORT, '127.0.0.1')
