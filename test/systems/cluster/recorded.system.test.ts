import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { type Outcome, petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { recordedWalk } from '../../runtime/recording/support/recorded.ts'
import { processesIn, running, setUpFolder } from './support/running.ts'

test(
  'a recording with writes and a killed server replays when intact or truncated, but not when corrupted',
  { timeout: 120_000 },
  async () => {
    const folder = await setUpFolder()
    const recording = join(folder, 'recording')
    const cluster = running(['up', 'raft-kv', '--directory', folder, '--record', recording])
    const [, leader] = await cluster.says(/^(n\d) +leads in term \d+$/m)
    const client = (input: string): Outcome =>
      petrel(folder, ['client', 'raft-kv', '--directory', folder], {}, `${input}\nget bird\n`)
    expect(client('set bird petrel\nset fish cod\ndelete fish').stdout).toBe('ok\nok\nok\npetrel\n')
    await until(() => processesIn(cluster.text()).has(leader!))
    const killed = processesIn(cluster.text()).get(leader!)!
    process.kill(killed, 'SIGKILL')
    expect(client('cas bird petrel gull').stdout).toBe('ok\ngull\n')
    const status = ['client', 'raft-kv', '--directory', folder, 'status']
    await expect.poll(async () => (await petrelInProcess(folder, status)).stdout).not.toContain('does not answer')
    const allUp = new Date().toISOString()
    expect(client('').stdout).toBe('gull\n')
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)

    const replay = (): Promise<Outcome> => petrelInProcess(folder, ['replay', recording])
    const whole = await replay()
    expect(whole.stdout).toMatch(/NO DIVERGENCE: [\d,]+ events of 4 incarnations went as recorded \(exit 0\)/)
    expect(whole.stdout).toMatch(new RegExp(`^ *${leader} since .*; ends abruptly, as if the process was killed`, 'm'))
    expect(whole.status).toBe(0)

    const branch = (...options: readonly string[]): Outcome => petrel(folder, ['replay', recording, ...options])
    // Each recording differs, and the median of only a few runs can have too few successes for a verdict.
    const continuations = [0, 1].map(() => branch('--branch', 'end', '--json'))
    const [one, other] = continuations.map(({ stdout }) => JSON.parse(stdout) as { readonly traceHash: string })
    expect(one, `${continuations[0]!.stdout}`).toMatchObject({
      command: 'replay',
      scenario: 'raft-kv',
      verdict: 'ok',
      runs: 20,
      branch: { missing: [] },
    })
    expect(one!.traceHash).toBe(other!.traceHash)
    expect(continuations[0]!.status).toBe(0)
    expect(branch('--branch', allUp, '--seed', '7', '--for', '2s').stdout).toMatch(
      /^BRANCH at event #\d+ of [\d,]+, .* by the clocks of the nodes\n( {2}n\d {2}is up, after .*\n){3}/,
    )

    const own = join(recording, leader!)
    const last = join(own, readdirSync(own).sort().at(-1)!)
    const bytes = readFileSync(last)
    truncateSync(last, bytes.length - 3)
    const cut = await replay()
    expect(cut.stdout).toContain('in the middle of a record: ')
    expect(cut.status).toBe(0)
    bytes[bytes.length >> 1]! ^= 1
    writeFileSync(last, bytes)
    const damaged = await replay()
    expect(damaged).toMatchObject({ status: 64, stdout: '' })
    expect(damaged.stderr).toContain(`${last} is damaged: the data at byte `)
  },
)

test('replay asks for a module when the recorded system is not bundled', async () => {
  const replay = await petrelInProcess(temporaryFolder(), ['replay', await recordedWalk(1)])
  expect(replay).toMatchObject({ status: 64, stdout: '' })
  expect(replay.stderr).toContain('was recorded with the system "walk", which is not bundled. Pass its configuration')
})

test('an unusable recording folder is reported before any server starts', async () => {
  const folder = await setUpFolder(1)
  const inTheWay = join(folder, 'file')
  writeFileSync(inTheWay, '')
  const node = petrel(folder, ['node', 'raft-kv', 'n1', '--directory', folder, '--record', inTheWay])
  const up = petrel(folder, ['up', 'raft-kv', '--directory', folder, '--record', inTheWay])
  for (const { status, stdout, stderr } of [node, up]) {
    expect([status, stdout]).toEqual([64, ''])
    expect(stderr).toContain(`--record ${inTheWay}: cannot create the folder`)
  }
})
