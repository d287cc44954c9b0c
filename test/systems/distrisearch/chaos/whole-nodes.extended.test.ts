import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrelInProcess } from '../../../cli/support/in-process.ts'
import { endedBy, petrel } from '../../../cli/support/petrel.ts'
import { spawnSync } from '../../../support/child-process.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { sample } from '../../../support/extended.ts'

/** Counts the node and cleanup processes that were started with this TMPDIR. */
function processesOf(temporary: string): number {
  return readdirSync('/proc').filter((id) => /^\d+$/.test(id) && environmentOf(id).includes(`TMPDIR=${temporary}\0`))
    .length
}

function environmentOf(id: string): string {
  try {
    return readFileSync(`/proc/${id}/environ`, 'utf8')
  } catch {
    return ''
  }
}

function folderWithPlace() {
  const folder = temporaryFolder()
  const place = { TMPDIR: join(folder, 'tmp') }
  mkdirSync(place.TMPDIR)
  return { folder, place }
}

/** Processes are found through /proc. */
const IS_LINUX = process.platform === 'linux'
const RUN = ['chaos', 'distrisearch', '--https', '--duration', '4s']

test.runIf(IS_LINUX)(
  'nodes with TLS and logins pass under faults and leave no processes or files',
  async () => {
    const { folder, place } = folderWithPlace()
    const { stdout, stderr } = petrel(folder, [...RUN, '--clients', '3', '--nemesis', 'kill,members', '--json'], place)
    const document = JSON.parse(stdout || '{}')
    expect([stderr, document]).toMatchObject(['', { command: 'chaos', runs: 1, failures: [], notJudged: [] }])
    expect(document).toMatchObject({ verdict: 'ok' })
    expect(Object.keys(document.faults).length).toBeGreaterThan(0)
    expect(processesOf(place.TMPDIR)).toBe(0)
    expect(readdirSync(place.TMPDIR)).toEqual([])
  },
  180_000,
)

test.runIf(IS_LINUX).each(sample(['SIGKILL', 'SIGINT'] as const, 1))(
  '%s leaves no process and no data',
  async (signal) => {
    const { folder, place } = folderWithPlace()
    const hasStarted = (): boolean => processesOf(place.TMPDIR) >= 5
    const ended = await endedBy(folder, [...RUN, '--nemesis', 'pause'], place, [signal], hasStarted)
    expect(ended.status ?? ended.signal).toBe(signal === 'SIGINT' ? 130 : signal)
    await expect.poll(() => processesOf(place.TMPDIR), { timeout: 30_000 }).toBe(0)
    expect(readdirSync(place.TMPDIR)).toEqual([])
  },
  90_000,
)

test('rejects options that do not apply with --https', async () => {
  const folder = temporaryFolder()
  for (const [words, sentence] of [
    [['raft-kv'], 'only supported for distrisearch'],
    [['distrisearch', '--operations', '5'], '--operations does not apply to chaos testing with --https'],
    [['distrisearch', '--nemesis', 'partition'], 'only supports kill, pause, members'],
    [['distrisearch', '--nodes', '2'], 'at least 3'],
  ] as const) {
    const { status, stderr } = await petrelInProcess(folder, ['chaos', ...words, '--https'])
    expect([status, stderr]).toEqual([64, expect.stringContaining(sentence)])
  }
})

test('data is removed even if the command is killed before its cleanup process has started', async () => {
  const folder = folderWithPlace().place.TMPDIR
  const guard = new URL('../../../../dist/systems/distrisearch/chaos/nodes/guard.js', import.meta.url)
  const script = `import { Guard } from ${JSON.stringify(guard)}
    new Guard().watch(${JSON.stringify({ pids: [], folder })})
    process.kill(process.pid, 'SIGKILL')`
  spawnSync(process.execPath, ['--input-type=module', '--eval', script])
  await expect.poll(() => existsSync(folder), { timeout: 20_000 }).toBe(false)
}, 30_000)
