import { randomBytes } from 'node:crypto'
import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { describe, expect, test } from 'vitest'
import { keyIn } from '../../../runtime/tls/key-file.ts'
import type { HostedMachine } from '../../../runtime/host/host-machine.ts'
import { HttpEdge } from '../../../runtime/http/http-edge.ts'
import { sharedPort } from '../../../runtime/http/shared-port.ts'
import type { Log } from '../../../runtime/log/log.ts'
import { reservePorts } from '../../support/ports.ts'
import { addressOfUrl } from '../../../runtime/net/addresses/node-url.ts'
import { authorityOf, certify } from '../../../runtime/tls/authority.ts'
import { clusterFetch } from '../../../runtime/tls/node-fetch.ts'
import type { CertificateFiles } from '../../../runtime/tls/node-certificates.ts'
import { nodeTransport } from '../../../runtime/tls/node-transport.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { heard, hosted, until } from '../host/support/hosted.ts'
import { saidToStream } from './support/said-to-stream.ts'

interface NodeOptions {
  readonly keyFile?: string
  /** The peer to send a message to on start. */
  readonly greets?: string
  /** `name` overrides the node id, and `certified` the name in its certificate. The id defaults to its URL. */
  readonly name?: string
  readonly certified?: string
  readonly forClients?: CertificateFiles
}

interface Node {
  readonly url: string
  readonly port: number
  readonly keyFile: string
  readonly node: HostedMachine
  readonly warnings: readonly string[]
}

async function nodeWith(options: NodeOptions = {}): Promise<Node> {
  const [port] = (await reservePorts(1)) as [number]
  const url = `https://127.0.0.1:${port}`
  const { keyFile = join(temporaryFolder(), 'access.key'), greets, name = url, certified = name, forClients } = options
  const warnings: string[] = []
  const warn = (_fields: object, message: string): void => void warnings.push(message)
  const log: Log = { info: () => undefined, warn, error: warn }
  const page = { contentType: 'text/plain', content: 'a page' }
  const http = new HttpEdge({ routes: [], pages: { '/': page }, answer: () => undefined })
  const transport = nodeTransport({ url: certified, keyFile, forClients, log })
  const greet = {
    start: (ctx: { send: (to: string, word: { type: 'stream'; n: number }) => void }) => {
      if (greets !== undefined) ctx.send(greets, { type: 'stream', n: 1 })
    },
  }
  const node = await hosted(name.replaceAll(/\W/g, '-'), greet, {
    self: name,
    listen: [{ host: '127.0.0.1', port }],
    peers: greets === undefined ? {} : { [greets]: addressOfUrl(greets)! },
    services: { http },
    streams: sharedPort((socket) => http.accept(socket), undefined, transport),
  })
  return { url, port, keyFile, node, warnings }
}

const NO_STREAM = expect.stringContaining('malformed HTTP request')

describe('nodes with TLS', () => {
  test('identify each other by certificate and open no UDP socket', async () => {
    const one = await nodeWith()
    const two = await nodeWith({ keyFile: one.keyFile, greets: one.url })
    await until(() => heard(one.node).includes(`stream 1 from ${two.url}`))
    expect(one.node.listening.datagrams).toEqual([])
    expect(statSync(one.keyFile).mode & 0o777).toBe(0o600)
  })

  test('reject a node from another cluster', async () => {
    const one = await nodeWith()
    const stranger = await nodeWith({ greets: one.url })
    await until(() => heard(stranger.node).includes(`down ${one.url}`))
    expect(heard(one.node)).toEqual([])
  })

  test('reject a node whose id does not match its certificate', async () => {
    const one = await nodeWith()
    const two = await nodeWith({ keyFile: one.keyFile })
    const other = await nodeWith({
      keyFile: one.keyFile,
      greets: one.url,
      name: 'https://127.0.0.1:1',
      certified: two.url,
    })
    await until(() => heard(other.node).includes(`down ${one.url}`))
    expect(heard(one.node)).toEqual([])
    expect([...one.node.figures.drops.keys()]).toEqual(['not the sender it claims to be'])
  })

  test('reject a node whose address does not match its certificate', async () => {
    const one = await nodeWith()
    const other = await nodeWith({ keyFile: one.keyFile, greets: one.url, name: 'https://127.0.0.9:8080' })
    await until(() => heard(other.node).includes(`down ${one.url}`))
    expect(heard(one.node)).toEqual([])
    expect(one.warnings[0]).toBe('rejected a node whose address does not match its certificate')
  })

  test('treat a connection with a missing, expired or foreign certificate as a client', async () => {
    const { port, url, keyFile } = await nodeWith()
    const authority = await authorityOf(keyIn(keyFile))
    const stranger = await authorityOf(randomBytes(32))
    expect(await saidToStream(port, await certify(authority, url, ['localhost']))).toBe('')
    expect(await saidToStream(port)).toEqual(NO_STREAM)
    expect(await saidToStream(port, await certify(authority, url, ['localhost'], -1_000))).toEqual(NO_STREAM)
    expect(await saidToStream(port, await certify(stranger, url, ['localhost']))).toEqual(NO_STREAM)
  })

  test('treat a resumed TLS session as a client', async () => {
    const { port } = await nodeWith()
    const first = connect({ port, host: '127.0.0.1', rejectUnauthorized: false })
    const session = await new Promise<Buffer>((resolve) => first.once('session', resolve))
    first.destroy()
    expect(await saidToStream(port, { session })).toEqual(NO_STREAM)
  })

  test('tell plain HTTP clients to use HTTPS', async () => {
    const { port } = await nodeWith()
    const response = await fetch(`http://127.0.0.1:${port}/`)
    expect([response.status, await response.json()]).toEqual([
      400,
      { error: 'this port requires TLS: use https:// instead of http://' },
    ])
  })

  test('present a separate certificate to clients if configured, and the cluster certificate to members', async () => {
    const folder = temporaryFolder()
    const forClients = { cert: join(folder, 'cert.pem'), key: join(folder, 'key.pem') }
    const public_ = await authorityOf(randomBytes(32))
    const { cert, key } = await certify(public_, 'search.example', ['search.example'])
    writeFileSync(forClients.cert, cert)
    writeFileSync(forClients.key, key)
    const one = await nodeWith({ forClients })
    const options = { port: one.port, host: '127.0.0.1', servername: 'search.example', ca: public_.certificate }
    const client = connect(options)
    await new Promise<void>((resolve, reject) => client.once('secureConnect', resolve).once('error', reject))
    client.destroy()
    const two = await nodeWith({ keyFile: one.keyFile, greets: one.url })
    await until(() => heard(one.node).includes(`stream 1 from ${two.url}`))
    expect(await (await clusterFetch(one.keyFile)(one.url)).text()).toBe('a page')
    await expect(clusterFetch(join(folder, 'no.key'))(one.url)).rejects.toThrow('fetch failed')
  })
})
