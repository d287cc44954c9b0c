import { join } from 'node:path'
import { onTestFinished, expect, test } from 'vitest'
import { tlsWishes } from '../../../commands/cluster/tls-options.ts'
import { keyIn } from '../../../runtime/tls/key-file.ts'
import { nodeByItself } from '../../../systems/ring/node-by-itself.ts'
import { hostMachine } from '../../../runtime/host/host-machine.ts'
import { reservePorts } from '../../support/ports.ts'
import { clusterFetch } from '../../../runtime/tls/node-fetch.ts'
import { signToken } from '../../../systems/distrisearch/auth/tokens.ts'
import { searchAccess, SESSION } from '../../../systems/distrisearch/access/operator.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { authorityOf, certify } from '../../../runtime/tls/authority.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { saidToStream } from '../../runtime/tls/support/said-to-stream.ts'

test('the client port serves neither peer streams nor administrative routes, but checkpoints for the key holder', async () => {
  const [port, clientPort] = (await reservePorts(2)) as [number, number]
  const data = join(temporaryFolder(), 'node')
  const clientListen = { host: '127.0.0.1', port: clientPort }
  const node = await hostMachine(nodeByItself(distriSearchSystem, { port, data, clientListen }))
  onTestFinished(async () => {
    await node.kill()
  })
  const keyFile = join(data, 'access.key')
  const ask = searchAccess.fetch(keyFile)
  const statusOf = async (at: number, path: string) => (await ask(`https://127.0.0.1:${at}${path}`)).status
  expect([await statusOf(port, '/api/auth/session'), await statusOf(port, '/ring')]).toEqual([200, 200])
  expect([await statusOf(clientPort, '/api/auth/session'), await statusOf(clientPort, '/ring')]).toEqual([200, 404])
  const checkpoints = `https://127.0.0.1:${clientPort}/api/checkpoints/none/files`
  const login = await signToken(keyIn(keyFile), SESSION, 3_600, { sub: 'ada', username: 'ada', roles: ['admin'] })
  const asAdministrator = await clusterFetch(keyFile)(checkpoints, { headers: { authorization: `Bearer ${login}` } })
  expect(await asAdministrator.text()).toContain('needs the cluster key')
  expect(await (await clusterFetch(keyFile)(checkpoints)).text()).toContain('needs the cluster key')
  expect(await (await ask(checkpoints)).text()).toContain('there is no such checkpoint')
  const member = await certify(await authorityOf(keyIn(keyFile)), `https://127.0.0.1:${port}`, ['localhost'])
  expect(await saidToStream(port, member)).toBe('')
  expect(await saidToStream(clientPort, member)).toContain('malformed HTTP request')
})

test('rejects joining without a key or over plain HTTP, and incomplete certificates', () => {
  const folder = temporaryFolder({ 'cert.pem': 'none' })
  const joining = (seed: string) => () => nodeByItself(distriSearchSystem, { data: folder, seeds: [seed] })
  expect(joining('https://127.0.0.1:1')).toThrow('Copy access.key from another node')
  expect(joining('http://127.0.0.1:1')).toThrow('Use the form https://127.0.0.1:8080')
  const tlsCert = join(folder, 'cert.pem')
  expect(() => tlsWishes({ tlsCert })).toThrow('Give both --tls-cert and --tls-key')
  expect(() => tlsWishes({ tlsCert, tlsKey: tlsCert })).toThrow("can't be used")
})
