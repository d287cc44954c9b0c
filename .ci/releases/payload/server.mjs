import { createServer } from 'node:http'
import { postgresAdapter } from '@payloadcms/db-postgres'
import { buildConfig, getPayload, handleEndpoints } from 'payload'

const isMigration = process.argv[2] === 'migrate'
const config = buildConfig({
  secret: process.env.PAYLOAD_SECRET,
  telemetry: false,
  typescript: { autoGenerate: false },
  admin: { importMap: { autoGenerate: false } },
  db: postgresAdapter({ pool: { connectionString: process.env.DATABASE_URL }, push: isMigration }),
  collections: [
    { slug: 'users', auth: true, fields: [] },
    { slug: 'posts', fields: [{ name: 'title', type: 'text' }] },
  ],
})
await getPayload({ config })
if (isMigration) process.exit(0)

// In a project, Next.js does this.
createServer(async (incoming, outgoing) => {
  const { method, headers, url } = incoming
  const bytes = Buffer.concat(await incoming.toArray())
  const request = new Request(`http://${headers.host}${url}`, {
    method,
    headers,
    ...(bytes.length > 0 && { body: bytes }),
  })
  const response = await handleEndpoints({ config, request })
  outgoing.writeHead(response.status, [...response.headers].flat()).end(await response.text())
}).listen(process.env.PORT, '127.0.0.1')
