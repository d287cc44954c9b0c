// Mails a one-time token of which it stores the hash. Two concurrent calls both redeem it.
import { createHash, createHmac, randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const hashOf = (token) => createHash('sha256').update(token).digest('hex')

function mail(content) {
  const lines = [
    'HELO api',
    'MAIL FROM:<a@example.com>',
    'RCPT TO:<b@example.com>',
    'DATA',
    `Subject: Link\r\n\r\n${content}\r\n.`,
    'QUIT',
  ]
  const socket = connect(25, 'mail').on('error', () => {})
  socket.on('data', () => (lines.length > 0 ? socket.write(`${lines.shift()}\r\n`) : socket.end()))
}

async function handle({ url, headers }, body) {
  if (headers.host !== 'blue.shop.test' || headers.origin !== 'http://blue.shop.test') return 403
  if (headers['x-seal'] !== createHmac('sha256', 'seal').update(`${url} ${body}`).digest('hex')) return 401
  if (url === '/archive')
    return await pool.query('DELETE FROM archive').then(
      () => 200,
      () => 400,
    )
  if (url === '/links') {
    const token = randomBytes(16).toString('hex')
    await pool.query('INSERT INTO links VALUES ($1)', [hashOf(token)])
    setTimeout(mail, 1000, `https://blue.shop.test/enter?token=${token}`)
    return 202
  }
  const hash = hashOf(JSON.parse(body).token)
  if ((await pool.query('SELECT FROM links WHERE hash = $1', [hash])).rowCount === 0) return 400
  await pool.query('WITH used AS (DELETE FROM links WHERE hash = $1) INSERT INTO visits DEFAULT VALUES', [hash])
  return 200
}

createServer(async (request, response) => {
  response.writeHead(await handle(request, await text(request)).catch(() => 503)).end()
}).listen(3000)
