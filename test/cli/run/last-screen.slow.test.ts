import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import { ShrinkControl } from '../../../runner/sweep/shrink-control.ts'
import { perform } from '../../../runner/sweep/perform.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { sharedFolder } from '../../support/temp-folder.ts'
import { petrel } from '../support/petrel.ts'

const folder = sharedFolder()
const COLUMNS = 80

test('at 80 by 24, the last screen of a repeated command has the violation, the cause and the replay command', () => {
  const { stdout, stderr } = petrel(folder, ['run', 'raft-kv', '--bug', 'R19', '--bail'], { COLUMNS: `${COLUMNS}` })
  expect(stderr).toContain('"linearizable(x)" failed with --seed 0x1')
  const lines = stdout.split('\n')
  expect(lines.filter((line) => line.length > COLUMNS && !line.includes('v8.raft-kv'))).toEqual([])
  const rows = lines.flatMap((line) => line.match(/.{1,80}/g) ?? [''])
  expect(rows.slice(-24).join('\n')).toMatch(
    /VIOLATED linearizable[^]*T1 reached n1 twice \(#39, #67\)[^]*petrel replay v8/,
  )
  expect(lines.filter((line) => line.includes('<== CAUSE')).map((line) => /#\d+/.exec(line)![0])).toEqual([
    '#39',
    '#67',
  ])
  expect(stdout).not.toContain('PreVote')

  const token = /v8\.raft-kv\S+/.exec(stdout)![0]
  const exported = petrel(folder, ['report', token, '--format', 'jsonl', '--output-file', 'twice.jsonl'])
  expect(exported.stderr).toContain('--scenario raft-kv')
  const checked = petrel(folder, ['check', 'twice.jsonl', '--scenario', 'raft-kv'])
  expect(checked).toMatchObject({ status: 1, stdout: expect.stringMatching(/POSSIBLY .* T1 took\s+effect twice/) })
})

test('without an explanation, the last screen has the events that led to the violation', () => {
  const { stdout } = petrel(folder, ['run', 'monitor', '--bug', 'W05', '--bail'], { COLUMNS: `${COLUMNS}` })
  expect(stdout.slice(stdout.lastIndexOf('VIOLATED'))).toMatch(/EVENTS +0\.060 {2}#18 m2: leads[^]*StartProcess/)
})

test.each([
  ['a value of another key', 'a', 2],
  ['a status', 'OK', 0],
])('petrel check names the results that its model ignores, such as %s', (_, output, status) => {
  const set = { type: 'ok', process: 'c1', f: 'set' }
  const history = [
    { ...set, key: 'x', value: 'a', output: null, invoked: 1, returned: 2 },
    { ...set, key: 'y', value: 'b', output, invoked: 3, returned: 4 },
  ]
  writeFileSync(join(folder, 'sets.jsonl'), history.map((line) => JSON.stringify(line)).join('\n'))
  expect(petrel(folder, ['check', 'sets.jsonl', '--model', 'dictionary'])).toMatchObject({
    status,
    stdout: expect.stringContaining('unchecked 1 result of set'),
  })
  expect(petrel(folder, ['check', 'sets.jsonl', '--model', 'found-dictionary']).status).toBe(1)
})

const settings = { ...raftKv.defaults, bug: 'R19' }
const plan = planRun(raftKv, 1, settings)
const violation = executeRun(raftKv, plan).violations[0]!
const fingerprint = fingerprintOf(raftKv.name, violation)

test('stopped shrinking returns the smallest failure so far', () => {
  let replays = 0
  const options = { onProgress: () => replays++, shouldStop: () => replays >= 20 }
  const shrunk = shrinkFailure(raftKv, plan, fingerprint, options)
  expect(shrunk).toMatchObject({ isCutShort: true, replays: 20, result: { verdict: 'violated' } })
  expect(shrunk.result.events).toBeLessThan(shrunk.before.events)
})

test('a worker stops shrinking at its deadline, and when it is interrupted', () => {
  const failure = { seed: 1, provocations: [], seeds: [1], fingerprint, violation, count: 1 }
  const control = new ShrinkControl()
  control.stop()
  for (const reason of [{ deadlineMs: 0 }, { control: control.memory }]) {
    const task = {
      kind: 'shrink',
      scenario: raftKv.name,
      order: { settings },
      input: { failure, plan, ...reason },
    } as const
    expect(perform(raftKv, task)).toMatchObject({ isCutShort: true, replays: 0 })
  }
})
