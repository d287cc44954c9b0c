import { expect, test } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { processesIn, running } from './support/running.ts'

const [NO, UNKNOWN, NO_EFFECT] = [1, 2, 69]
const TIMEOUT_MS = 2_000
/** Generous for a busy host, and still below the fixed waits of 30 s and more that a command could fall back on. */
const MAX_WAIT_MS = 25_000
const POLL = { timeout: 90_000, interval: 300 }

/** A command and its exit code. Some need no quorum, or are refused at once, and so do not wait. */
type Row = readonly [command: string, status: number, wait?: 'may not wait']

interface Cluster {
  readonly system: string
  readonly options: string
  /** Commands that must succeed before the nodes are killed. */
  readonly prepare: readonly string[]
  readonly killed: readonly string[]
  readonly waitsFor: RegExp
  readonly rows: readonly Row[]
}

const THREE_NODES = { options: '--nodes 3', killed: ['n2', 'n3'], waitsFor: /Waiting: .*n2, n3.* do not respond/ }

const pipeline = (system: string, size: string): Cluster => ({
  system,
  options: '--workers 1 --monitors 0',
  prepare: [`data ${system} ${size} --out input`],
  killed: ['gateway'],
  waitsFor: /Waiting: the gateway at \S+ does not respond/,
  rows: [
    ['status', NO_EFFECT],
    ['--data input --results out', NO_EFFECT],
  ],
})

const CLUSTERS: readonly Cluster[] = [
  {
    ...THREE_NODES,
    system: 'raft-kv',
    prepare: ['client raft-kv set x 1'],
    rows: [
      ['get x', NO_EFFECT],
      ['set x 2', NO_EFFECT],
      ['add y 2', NO_EFFECT],
      ['cas x 1 2', NO_EFFECT],
      ['delete x', NO_EFFECT],
      ['backup saved', NO_EFFECT],
      ['transfer n2', UNKNOWN],
      ['leader', NO, 'may not wait'],
      ['status', NO, 'may not wait'],
      ['add n4', NO_EFFECT],
      ['remove n2', NO_EFFECT],
      ['replace n2', NO_EFFECT],
    ],
  },
  {
    ...THREE_NODES,
    system: 'dht-kv',
    prepare: [],
    rows: [
      ['backup saved', NO_EFFECT],
      ['status', NO, 'may not wait'],
      ['remove n1', NO_EFFECT, 'may not wait'],
      ['add', UNKNOWN],
      ['replace n2', UNKNOWN],
    ],
  },
  {
    ...THREE_NODES,
    system: 'distrisearch',
    prepare: ['put bird.txt', 'put bird.txt lost.txt', 'checkpoint saved', 'delete uploads/lost.txt'].map(
      (line) => `client distrisearch ${line}`,
    ),
    rows: [
      // An upload first reads whether its path is taken.
      ['put bird.txt new.txt', NO_EFFECT],
      ['get uploads/bird.txt copy.txt consistency=strong', NO_EFFECT],
      ['search petrel consistency=strong', NO_EFFECT, 'may not wait'],
      ['delete uploads/bird.txt', UNKNOWN],
      ['checkpoint next', NO_EFFECT],
      ['restore saved uploads/lost.txt', NO_EFFECT],
      ['publish uploads', UNKNOWN],
      ['unpublish uploads', UNKNOWN],
      ['users', NO_EFFECT, 'may not wait'],
      // These have time for the node's answer that its first read has failed.
      ['add-user reader', NO_EFFECT],
      ['password reader', NO_EFFECT],
      ['login reader', NO_EFFECT],
      ['remove-user reader', UNKNOWN],
      ['logout', NO_EFFECT, 'may not wait'],
      ['problems', NO_EFFECT, 'may not wait'],
      ['nodes', 0, 'may not wait'],
      ['status', NO, 'may not wait'],
      ['remove n1', NO_EFFECT, 'may not wait'],
      ['add', UNKNOWN],
      ['replace n2', UNKNOWN],
    ],
  },
  pipeline('bike-rides', '--trips 10'),
  pipeline('coffee-shop', '--transactions 10'),
  {
    system: 'register',
    options: '--nodes 1',
    prepare: [],
    killed: ['n1'],
    waitsFor: /Waiting: n1 does not respond/,
    rows: [['{"action":"write","value":"1"}', UNKNOWN]],
  },
]

/** Starts a cluster and kills its majority. `petrel up` is paused, so that it starts no other node. */
async function loseQuorum({ system, options, prepare, killed }: Cluster) {
  const folder = temporaryFolder({ 'bird.txt': 'a petrel' })
  const petrel = (line: string) => petrelInProcess(folder, line.split(' '))
  if (system === 'register') await petrel('init')
  const [port] = await reservePorts(8)
  const up = running(`up ${system} ${options} --base-port ${port}`.split(' '), folder)
  for (const node of killed) await up.says(new RegExp(`${node} +is up.*\\n`))
  const isRing = system === 'dht-kv' || system === 'distrisearch'
  const status = async () => (await petrel(`client ${system} status --timeout 2s`)).stdout
  if (isRing) await expect.poll(async () => (await status()).match(/ up /g)?.length, POLL).toBe(3)
  for (const line of prepare) await expect.poll(() => petrel(line), POLL).toMatchObject({ status: 0 })
  up.signal('SIGSTOP')
  for (const node of killed) process.kill(processesIn(up.text()).get(node)!, 'SIGKILL')
  if (isRing) await expect.poll(async () => (await status()).match(/  silent  /g)?.length, POLL).toBe(2)
  if (system === 'raft-kv') await expect.poll(status, POLL).not.toContain('leader')
  return folder
}

async function runClient(folder: string, args: readonly string[]) {
  if (!['add-user', 'password', 'login'].includes(args[2]!)) return petrelInProcess(folder, args)
  // These read standard input. A new process needs longer to connect.
  const client = running([...args, '--timeout', '8s'], folder)
  client.write('a long enough password\n')
  return { status: await client.closed, stderr: client.text() }
}

test.each(CLUSTERS)(
  'without a quorum, each command of $system ends in time and says why',
  { timeout: 280_000 },
  async (cluster) => {
    const folder = await loseQuorum(cluster)
    for (const [command, expected, wait] of cluster.rows) {
      const startedMs = performance.now()
      const { status, stderr } = await runClient(
        folder,
        `client ${cluster.system} ${command} --timeout ${TIMEOUT_MS}ms`.split(' '),
      )
      expect.soft(status, `${command}: ${stderr}`).toBe(expected)
      expect.soft(performance.now() - startedMs, command).toBeLessThan(MAX_WAIT_MS)
      if (wait === undefined) expect.soft(stderr, command).toMatch(cluster.waitsFor)
    }
  },
)

test('a DHT node that cannot finish leaving names the missing member, and a slow node gets the whole timeout', async () => {
  const ports = await reservePorts(2)
  const folder = temporaryFolder({
    addresses: ports.map((port, index) => `n${index + 1} 127.0.0.1:${port}`).join('\n'),
  })
  await petrelInProcess(folder, 'setup dht-kv --addresses addresses'.split(' '))
  const [first, second] = ['n1', 'n2'].map((node) => running(['node', 'dht-kv', node], folder))
  const status = async () => (await petrelInProcess(folder, 'client dht-kv status --timeout 60s'.split(' '))).stdout
  await expect.poll(async () => (await status()).match(/ up /g)?.length, POLL).toBe(2)

  const signalBoth = (signal: NodeJS.Signals) => [first!, second!].map((node) => node.signal(signal))
  signalBoth('SIGSTOP')
  const client = running('client dht-kv status --timeout 60s'.split(' '), folder)
  await client.says(/Waiting: n1, n2 do not respond/).finally(() => signalBoth('SIGCONT'))
  await client.says(/n1 .* up /)
  await expect.poll(async () => (await status()).match(/ up /g)?.length, POLL).toBe(2)

  // A node that already suspects the other member would refuse to leave.
  second!.signal('SIGKILL')
  await fetch(`http://127.0.0.1:${ports[0]}/shutdown`, { method: 'POST' })
  await first!.says(new RegExp(`Waiting to leave: http://127.0.0.1:${ports[1]} does not respond`))
})
