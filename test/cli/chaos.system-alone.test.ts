import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { entriesOf } from '../../runtime/disk/protect-folder.ts'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrelInProcess } from './support/in-process.ts'
import { endedBy, petrel } from './support/petrel.ts'
import { EXTENDED, sample } from '../support/extended.ts'

const SHORT = ['chaos', 'raft-kv', '--nodes', '3', '--clients', '2', '--operations', '40', '--duration', '2s'] as const

test('chaos runs a plan against real processes, and keeps only the history and a recording that detects damage', async () => {
  const folder = temporaryFolder()
  const arguments_ = [...SHORT, '--seed', '3', '--record', 'recording']
  const { stdout } = petrel(folder, [...arguments_, '--directory', 'kept', '--json'])
  const document = JSON.parse(stdout)
  expect(document).toMatchObject({ schema: 1, command: 'chaos', scenario: 'raft-kv', runs: 1, failures: [] })
  expect(document).toMatchObject({ verdict: 'ok' })
  expect(document).not.toHaveProperty('warnings')
  expect(document.operations.ok).toBeGreaterThan(0)
  expect(readdirSync(join(folder, 'kept'))).toEqual(['history-0x3.jsonl'])
  const lines = readFileSync(join(folder, 'kept', 'history-0x3.jsonl'), 'utf8')
  expect(lines).toContain('"type":"invoke"')
  const checked = await petrelInProcess(folder, ['check', 'kept/history-0x3.jsonl', '--model', 'found-dictionary'])
  expect(checked).toMatchObject({ status: 0, stderr: '' })

  expect(petrel(folder, arguments_)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('Choose a new folder'),
  })
  const replayed = await petrelInProcess(folder, ['replay', 'recording'])
  expect(replayed).toMatchObject({ status: 0, stdout: expect.stringContaining('NO DIVERGENCE') })
  for (const server of ['n1', 'n2', 'n3']) expect(replayed.stdout).toContain(`  ${server} since `)
  const server = join(folder, 'recording', 'seed-0x3', 'n1')
  const segment = join(server, entriesOf(server)[0]!)
  const bytes = readFileSync(segment)
  bytes[bytes.length >> 1]! ^= 0x10
  writeFileSync(segment, bytes)
  expect(await petrelInProcess(folder, ['replay', 'recording'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(entriesOf(server)[0]!),
  })
  truncateSync(segment, bytes.length - 1)
  expect(await petrelInProcess(folder, ['replay', 'recording'])).toMatchObject({
    status: 64,
    stderr: expect.stringMatching(/was [\d,]+ bytes long but is now [\d,]+, according to contents\.json/),
  })
  rmSync(segment)
  expect(await petrelInProcess(folder, ['replay', 'recording'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('is missing, according to contents.json'),
  })
})

test('chaos deploys a server with a real SIGTERM, and restarts it', async () => {
  const folder = temporaryFolder()
  const { stdout } = petrel(folder, [...SHORT, '--seed', '1', '--nemesis', 'deploy', '--record', 'recording', '--json'])
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'ok' })
  const replayed = await petrelInProcess(folder, ['replay', 'recording'])
  expect(replayed.status).toBe(0)
  expect(replayed.stdout).toMatch(/ (n\d) since .*; ended: it was asked to stop\n[^]* \1 since /)
})

test.runIf(EXTENDED)(
  'chaos runs dht-kv as real processes and lists the properties that it cannot check',
  () => {
    const words = ['--nodes', '4', '--clients', '3', '--operations', '60', '--duration', '3s', '--seed', '2', '--json']
    const { stdout } = petrel(temporaryFolder(), ['chaos', 'dht-kv', ...words])
    const document = JSON.parse(stdout)
    expect(document).toMatchObject({ command: 'chaos', scenario: 'dht-kv', runs: 1, failures: [] })
    expect(document).toMatchObject({ verdict: 'ok' })
    expect(document.operations.ok).toBeGreaterThan(0)
    // Invariants that must hold after every event can be checked only in simulation.
    expect(document.notJudged).toEqual([
      'no two writes have one dot',
      'no request goes round for ever',
      'a node forgets no membership event',
      'the same events are applied in the same order',
      'what a node has told others outlives its crash',
      'a ring that a node has come to is in force there',
      'a node has fetched what it says it has',
      'a copy is dropped only once its owners have it',
      'a member says that it has left only once it holds nothing',
      'a ring is settled only once every member has come to it',
      'a deletion is forgotten only once nobody has what it deleted',
      'a write is acknowledged only with a quorum in each ring in force',
      'an owner holds what others count on',
      'dead members are suspected and live members are trusted',
      'a member is suspected exactly when it is silent or disconnected',
      'bounded',
    ])
  },
  90_000,
)

// Processes are found through /proc.
describe.runIf(process.platform === 'linux')('stopping chaos', () => {
  for (const signals of sample([['SIGINT'], ['SIGINT', 'SIGINT'], ['SIGTERM']] as const, 1))
    test(`with ${signals.join(' and ')} leaves no processes and only the history file`, async () => {
      const folder = temporaryFolder()
      const place = { TMPDIR: join(folder, 'tmp') }
      mkdirSync(place.TMPDIR)
      const ended = await endedBy(
        folder,
        ['chaos', 'raft-kv', '--time-limit', '60s'],
        place,
        signals,
        () => processesOf(place.TMPDIR) >= 5,
      )
      // After the report, Node removes its signal handlers. A second signal then kills it, which shells also report as
      // 130.
      const mayComeLate = signals.length > 1 && ended.stdout !== ''
      expect(mayComeLate ? [130, 'SIGINT'] : [130]).toContain(ended.status ?? ended.signal)
      // An interrupted run must not be reported as a pass.
      expect(ended.stdout).not.toMatch(/PASS|exit 0/)
      await expect.poll(() => processesOf(place.TMPDIR), { timeout: 10_000 }).toBe(0)
      expect(readdirSync(place.TMPDIR)).toEqual([])
      expect(readdirSync(folder).filter((name) => name !== 'tmp' && !name.endsWith('-0x1.jsonl'))).toEqual([])
    }, 90_000)
})

test('reports an unusable data or recording folder', () => {
  const folder = temporaryFolder({ file: '' })
  expect(petrel(folder, ['chaos', 'raft-kv', '--directory', 'file/within'])).toMatchObject({
    status: 69,
    stderr: expect.stringContaining('No verdict'),
  })
  expect(petrel(folder, ['chaos', 'raft-kv', '--record', 'file'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('this path is already in use'),
  })
  expect(readdirSync(folder)).toEqual(['file'])
})

test('an unknown scenario gets a suggestion and exit code 64', () => {
  const { status, stderr } = petrel(temporaryFolder(), ['chaos', 'raft-vk'])
  expect({ status, stderr }).toEqual({ status: 64, stderr: expect.stringContaining('raft-kv') })
})

/** Counts the active and spare server processes that use this TMPDIR. */
function processesOf(temporary: string): number {
  return readdirSync('/proc').filter(
    (id) =>
      /^\d+$/.test(id) &&
      readProc(id, 'cmdline').includes('server-process.js') &&
      readProc(id, 'environ').includes(`TMPDIR=${temporary}\0`),
  ).length
}

function readProc(id: string, file: 'cmdline' | 'environ'): string {
  try {
    return readFileSync(`/proc/${id}/${file}`, 'utf8')
  } catch {
    return ''
  }
}

test.runIf(EXTENDED)('two-phase commit gets a verdict with the default settings', async () => {
  const { stdout } = await petrelInProcess(temporaryFolder(), ['chaos', 'two-phase-commit', '--json'])
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'ok' })
})

test.runIf(EXTENDED)("Raft's pool of sessions stays linearizable on real processes", () => {
  const config = join(ROOT, 'test/nodes/support/session-pool.config.ts')
  const size = ['--clients', '12', '--operations', '600', '--duration', '15s', '--nemesis', 'kill', '--seed', '1']
  const { stdout, stderr } = petrel(temporaryFolder(), ['chaos', 'pooled-raft', '--config', config, ...size, '--json'])
  const { failures, operations } = JSON.parse(stdout || stderr)
  expect(failures).toEqual([])
  expect(operations.ok).toBeGreaterThan(0)
})
