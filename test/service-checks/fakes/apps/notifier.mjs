// Tells outside systems about an order.
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'

const { MAIL_HEADER = 'X-Priority', BEACON, BEACON_MS, TARGET } = process.env
const ignore = () => {}

async function sendMail(token) {
  const socket = connect(2587, 'mail').on('error', ignore)
  const replies = createInterface({ input: socket }).on('error', ignore)[Symbol.asyncIterator]()
  const boundary = crypto.randomUUID()
  const content = [
    `Subject: =?UTF-8?Q?Best=C3=A4tigung?=\r\nMessage-ID: <${token}@shop>\r\n${MAIL_HEADER}: ${token}`,
    `Content-Type: multipart/mixed; boundary="${boundary}"\r\n\r\n--${boundary}`,
    `Content-Transfer-Encoding: base64\r\n\r\n${btoa('Thank you')}\r\n--${boundary}--\r\n.`,
  ].join('\r\n')
  for (const line of [
    'EHLO api',
    'MAIL FROM:<shop@example.com>',
    'RCPT TO:<ada@example.com>',
    'DATA',
    content,
    'QUIT',
  ]) {
    while ((await replies.next()).value[3] === '-');
    socket.write(`${line}\r\n`)
  }
  socket.end()
}

async function post(url) {
  const response = await fetch(url, { method: 'POST' })
  await response.text()
  if ([429, 503].includes(response.status)) throw new Error(`${url} is busy`)
}

const routes = {
  '/mail': () => sendMail(crypto.randomUUID()),
  '/mail-with-retry': (token = crypto.randomUUID()) => sendMail(token).catch(() => sendMail(token)),
  '/call': () => post(TARGET),
  '/call-and-log': async () => {
    await post('http://bank/charges')
    if (TARGET) await routes['/call']().catch(ignore)
  },
  '/call-and-exit': () => post('http://bank/charges').then(() => void setTimeout(() => process.exit(1), 500)),
  '/udp': async () => createSocket('udp4').send('charge', 9000, 'bank'),
  '/raw': () => once(connect(9000, 'bank').end('\u0001charge').resume(), 'close'),
}
createServer((request, response) =>
  routes[request.url]().then(
    () => response.end(),
    () => response.writeHead(500).end(),
  ),
).listen(80)

if (BEACON) fetch(BEACON).catch(ignore)
if (BEACON_MS) setInterval(() => fetch(BEACON).catch(ignore), Number(BEACON_MS))
