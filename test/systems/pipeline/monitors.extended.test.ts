import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { reservePorts } from '../../support/ports.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { isAlive, processesIn, running } from '../cluster/support/running.ts'
import { sized } from '../../support/extended.ts'

/** With production timeouts a hung node is restarted within 25 s, but a busy host takes longer. */
const WAIT = { timeout: 120_000, interval: 50 }

test('monitors restart a hung worker and killed monitors', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '300', '--out', 'sales'])
  const [port] = await reservePorts(1)
  const timeouts = sized(['--check-interval', '1s', '--leader-timeout', '3s'], [])
  const shop = running(
    ['up', 'coffee-shop', '--base-port', String(port), '--workers', '1', '--monitors', '2', ...timeouts],
    folder,
  )
  const pidOf = (node: string): number | undefined => processesIn(shop.text()).get(node)
  await vi.waitUntil(() => processesIn(shop.text()).size === 5, WAIT)
  const monitors = ['monitor-1', 'monitor-2'].map(pidOf)
  for (const pid of monitors) process.kill(pid!, 'SIGKILL')
  const worker = pidOf('worker-1')!
  process.kill(worker, 'SIGSTOP')

  const client = running(['client', 'coffee-shop', '--data', 'sales', '--results', join(folder, 'answers')], folder)
  await vi.waitUntil(() => pidOf('worker-1') !== worker, WAIT)
  expect(isAlive(worker)).toBe(false)
  expect([await client.closed, client.text()]).toEqual([0, expect.stringContaining('query_4.csv')])
  expect(['monitor-1', 'monitor-2'].map(pidOf)).not.toEqual(monitors)
  expect(shop.text()).toMatch(
    /^monitor-\d +is stopping worker-1, which does not respond\nmonitor-\d +is restarting worker-1$/m,
  )

  shop.signal('SIGINT')
  expect(await shop.closed).toBe(0)
  expect([...processesIn(shop.text()).values()].filter(isAlive)).toEqual([])
}, 300_000)

test('monitors and --no-restart contradict each other', () => {
  expect(petrel(temporaryFolder(), ['up', 'coffee-shop', '--no-restart', '--monitors', '1'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('--monitors cannot be combined with --no-restart'),
  })
})
