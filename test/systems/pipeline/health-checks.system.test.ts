import { createSocket } from 'node:dgram'
import { expect, onTestFinished, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { peersOf, readDeployment, writeDeployment } from '../../../systems/pipeline/deployment.ts'
import { monitorTimings } from '../../../systems/pipeline/node.ts'
import { placed } from '../../../systems/pipeline/placement.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'

/** The gateway, the broker, a worker, a monitor and the supervisor. */
const PORTS = 5

async function setUp(...flags: string[]) {
  const folder = temporaryFolder()
  const args = ['setup', 'coffee-shop', '--directory', '.', '--workers', '1', '--monitors', '1', ...flags]
  expect(await petrelInProcess(folder, args)).toMatchObject({ status: 0 })
  const start = (words: string[], environment = {}) =>
    running(['node', 'coffee-shop', ...words, '--directory', '.'], folder, environment)
  return { folder, start }
}

async function setUpOnFreePorts() {
  const { folder, start } = await setUp()
  const ports = await reservePorts(PORTS)
  const deployment = readDeployment(layoutOf(folder), 'coffee-shop')!
  const addresses = Object.keys(peersOf(deployment)).map(
    (id, index) => [id, { host: '127.0.0.1', port: ports[index]! }] as const,
  )
  writeDeployment(layoutOf(folder), 'coffee-shop', placed(deployment, addresses))
  return { start, addresses: Object.fromEntries(addresses) }
}

test.each(['gateway', 'broker', 'worker-1', 'monitor-1'])('%s answers PING with OK', async (node) => {
  const { start, addresses } = await setUpOnFreePorts()
  await start([node]).says(/"started"/)
  const socket = createSocket('udp4')
  onTestFinished(() => void socket.close())
  const replies: string[] = []
  socket.on('message', (bytes) => replies.push(bytes.toString()))
  const { host, port } = addresses[node]!
  for (const text of ['PING', 'PING\n']) socket.send(text, port, host)
  await expect.poll(() => replies, { timeout: 20_000 }).toEqual(['OK', 'OK'])
})

test('a gateway is unhealthy until its broker runs, and then shows its sessions and queues', async () => {
  const { start } = await setUpOnFreePorts()
  const [port] = await reservePorts(1)
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`)
  const problemAt = async (path: string) => ((await (await get(path)).json()) as { problem?: string }).problem
  await start(['gateway', '--metrics', String(port)]).says(/"started"/)
  await expect.poll(() => problemAt('/healthz'), { timeout: 20_000 }).toBe('not connected to the broker')
  start(['broker'])
  const metrics = async () => (await get('/metrics')).text()
  await expect.poll(metrics, { timeout: 20_000 }).toMatch(/^petrel_pipeline_queue_messages\{queue="[^"]+".*\} \d+$/m)
  expect(await metrics()).toMatch(/^petrel_pipeline_sessions\S* 0$/m)
  expect([await problemAt('/healthz'), await problemAt('/readyz')]).toEqual([undefined, undefined])
})

test('MONITOR_ID selects the monitor', async () => {
  const monitor = (await setUpOnFreePorts()).start([], { MONITOR_ID: '1' })
  await monitor.says(/"leads"/)
  expect(monitor.text()).toContain('"monitor-1"')
})

test('--ping-timeout sets how long a monitor waits for a reply', async () => {
  const { folder } = await setUp('--ping-timeout', '700ms')
  expect(monitorTimings(readDeployment(layoutOf(folder), 'coffee-shop')!)).toMatchObject({ pingTimeoutMs: 700 })
})

test.each([
  ['', 'or set MONITOR_ID'],
  ['two', "must be a monitor's number"],
  ['7', 'There is no node monitor-7'],
])('MONITOR_ID=%s is refused', async (id, message) => {
  const node = (await setUp()).start([], { MONITOR_ID: id })
  expect([await node.closed, node.text()]).toEqual([64, expect.stringContaining(message)])
})
