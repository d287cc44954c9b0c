/** The server of the probes. It runs on a loopback port for Chromium, and as a simulated service for tabs. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { PROBES, SCRIPTS } from './probes.mjs'

const HTML = { 'content-type': 'text/html; charset=utf-8' }

const counts = {}
const listMetadata = ({ headers }) => ['site', 'mode', 'dest'].map((name) => headers[`sec-fetch-${name}`])

async function describe(request) {
  const { method, url, headers } = request
  const boundary = /boundary=(.*)/.exec(headers['content-type'] ?? '')?.[1]
  const plain = (value) => (boundary === undefined ? value : value.replaceAll(boundary, 'B'))
  const body = await text(request)
  return {
    request: `${method} ${url}`,
    cookie: headers.cookie,
    ...(method === 'POST' && { type: plain(headers['content-type']), body: plain(body) }),
    ...(headers.origin === `http://${headers.host}` && { hasOrigin: true }),
  }
}

const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://server')
  const [, folder, name] = pathname.split('/')
  const send = (status, headers, body) => response.writeHead(status, headers).end(body)
  const sendScript = (path) => send(200, { 'content-type': 'text/javascript' }, SCRIPTS[path])
  if (pathname in SCRIPTS) sendScript(pathname)
  else if (folder === 'slow') setTimeout(() => sendScript(`/${name}`), 200)
  else if (folder === 'probe') send(200, HTML, `<!doctype html>${PROBES[decodeURIComponent(name)].html}`)
  else if (folder === 'status') send(Number(name), {})
  else if (folder === 'style.css') send(200, { 'content-type': 'text/css' }, 'p { color: teal }')
  else if (folder === 'slow.css') setTimeout(() => send(200, { 'content-type': 'text/css' }, 'p { color: teal }'), 200)
  else if (folder === 'headers') send(200, HTML, JSON.stringify(request.headers))
  else if (folder === 'metadata') send(200, HTML, `<script>result = ${JSON.stringify(listMetadata(request))}</script>`)
  else if (folder === 'count') {
    counts[name] = (counts[name] ?? 0) + 1
    send(200, { ...HTML, ...Object.fromEntries(searchParams) }, String(counts[name]))
  } else if (folder === 'download') send(200, { ...HTML, 'content-disposition': 'attachment' }, 'file')
  else if (folder === 'redirect')
    send(Number(name), { location: `http://${request.headers.host}/echo`, 'set-cookie': `redirected=${name}; Path=/` })
  else if (folder === 'echo') {
    const seen = JSON.stringify(await describe(request))
    const script = `result = { ...${seen}, ...(location.hash && { hash: location.hash }) }`
    send(Number(searchParams.get('status') ?? 200), HTML, `<script>${script}</script>`)
  } else send(404, {})
})
server.listen(Number(process.env.PORT ?? 80), process.env.HOST, () => process.send?.(server.address().port))
