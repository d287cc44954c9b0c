import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { sweepSeeds, type SweepPart, type SweepRequest } from '../../../explore/sweep/sweep.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import {
  branchRecording,
  type BranchRecordingOptions,
  type RecordingBranch,
} from '../../../runner/branch/branch-recording.ts'
import { readRecording } from '../../../runtime/recording/read-recording.ts'
import type { RecordedMachine } from '../../../runtime/recording/replay/replay-recording.ts'
import { consistentCut } from '../../../runner/branch/cut.ts'
import { surveyOf } from '../../../runner/branch/survey.ts'
import { chord } from '../../../scenarios/chord.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { sharedFolder } from '../../support/temp-folder.ts'
import { codeOf, recordedCluster } from '../../runtime/recording/support/raft-cluster.ts'
import { sized } from '../../support/extended.ts'

const SEEDS = 20
const shared = sharedFolder()
let recording: string
let events: number

beforeAll(async () => {
  recording = await recordedCluster(join(shared, 'healthy'), {}, async (cluster) => {
    await cluster.answers(40)
    const { leader } = cluster
    await cluster.kill(leader)
    await cluster.answers(40)
    await cluster.start(leader)
    await cluster.answers(40)
  })
  events = branch({ at: 'end' }).events
})

function branch(options: Partial<BranchRecordingOptions>): RecordingBranch {
  return branchRecording(recording, { codeOf, scenario: raftKv, at: 'end', ...options })
}

function sweep({ scenario, settings }: RecordingBranch, runs = SEEDS): SweepPart {
  return sweepSeeds(scenario, { settings }, 1, runs)
}

describe('branching a recording of five Raft servers with one restart', () => {
  test.each(sized([0.5], [0, 0.1, 0.35, 0.5, 0.65, 0.9, 1]))(
    'satisfies all properties when branched at %f of the recording',
    (share) => {
      const from = branch({ at: { event: Math.max(1, Math.round(share * events)) } })
      expect(from.cast.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
      expect(from).toMatchObject({ missing: [], replaced: [], notJudged: [] })
      expect(from.cut.withoutSend).toBe(0)
      const { failures, operations, runs, unknown } = sweep(from)
      expect({ failures, runs, unknown }).toEqual({ failures: [], runs: SEEDS, unknown: 0 })
      expect(operations.ok).toBeGreaterThan(0.6 * SEEDS * from.settings.operations)
    },
  )

  test('never adds a server, since its options would differ from the recorded ones', () => {
    const { scenario, settings } = branch({ at: 'end' })
    const changesIn = (one: Scenario) =>
      Array.from({ length: 50 }, (_, seed) => planRun(one, seed, settings, { strategy: 'cycles' }).faults)
        .flat()
        .flatMap((fault) => (fault.kind === 'members' ? [fault.change] : []))
    expect(changesIn(raftKv)).toContain('add')
    expect(new Set(changesIn(scenario))).toEqual(new Set(['transfer']))
  })

  test('is deterministic', () => {
    const [one, other] = [0, 1].map(() => sweep(branch({ at: { event: events >> 1 } }), 5))
    expect(one!.traceHash).toBe(other!.traceHash)
    expect(sweep(branch({ at: { event: (events >> 1) + 40 } }), 5).traceHash).not.toBe(one!.traceHash)
  })

  test('includes the recorded writes in the history, which is not linearizable without them', () => {
    const from = branch({ at: 'end' })
    // A single run may overwrite every key before it reads one.
    const runs = [1, 2, 3, 4, 5].map((seed) => executeRun(from.scenario, planRun(from.scenario, seed, from.settings)))
    const history = runs.flatMap((run) => run.history)
    const before = history.filter(({ id }) => id < 0)
    expect(before.map(({ input }) => (input as { readonly key: string }).key)).toEqual(
      expect.arrayContaining(['x', 'y', 'z']),
    )
    const found = history.filter(({ id, output }) => id >= 0 && /^v\d+$/.test(String(output)))
    expect(found.length).toBeGreaterThan(0)

    const forgetful: Scenario = { ...raftKv, goingOn: { ...raftKv.goingOn!, history: () => [] } }
    expect(sweep(branch({ scenario: forgetful }), 5).failures.map(({ violation }) => violation.property)).toEqual(
      expect.arrayContaining([expect.stringMatching(/^linearizable/)]),
    )
  })

  test('skips history properties if the scenario cannot derive the initial history', () => {
    const { goingOn: _goingOn, ...without } = raftKv
    const from = branch({ scenario: without })
    expect(from.notJudged).toEqual(['linearizable', 'the writes of a session take effect in order'])
    expect(sweep(from, 3).failures).toEqual([])
  })

  test('never picks a branch point that includes the receipt of a message but not its send', () => {
    const survey = surveyOf(readRecording(recording), codeOf)
    for (let count = 1; count <= events; count += 37) {
      const { places, withoutSend } = consistentCut(survey, count)
      expect(withoutSend).toBe(0)
      for (const [self, log] of survey.logs) {
        const sentKeys = new Set(
          log.sent.filter(({ place }) => place < places.get(self)!).map(({ peer, key }) => `${peer} ${key}`),
        )
        for (const [other, { heard }] of survey.logs) {
          const received = heard.filter(({ peer, place }) => peer === self && place < places.get(other)!)
          expect(received.filter(({ key }) => !sentKeys.has(`${other} ${key}`))).toEqual([])
        }
      }
    }
  })
})

test('branching finds a bug that the recorded healthy cluster did not show (R23)', async () => {
  const healthy = await recordedCluster(join(shared, 'R23'), { bug: 'R23' }, (cluster) => cluster.answers(60))
  const { scenario, settings } = branchOf(healthy)
  // Recordings differ between test runs. The cycles strategy isolates the leader often enough to expose the bug in any
  // of them.
  const request: SweepRequest = { settings, strategy: 'cycles' }
  let failures: SweepPart['failures'] = []
  for (let seed = 1; seed <= 300 && failures.length === 0; seed++)
    failures = sweepSeeds(scenario, request, seed, 1).failures
  expect(failures.map(({ violation }) => violation.property)).toEqual([expect.stringMatching(/^linearizable/)])
})

test('a server that exited before the branch stays down, causes no violation and counts as permanently lost', async () => {
  const ended = await recordedCluster(join(shared, 'ended'), {}, async (cluster) => {
    await cluster.answers(20)
    const lost = cluster.servers.find((id) => id !== cluster.leader)!
    await cluster.kill(lost)
    await cluster.startEmpty(lost)
    await cluster.answers(40)
  })
  const from = branchOf(ended)
  expect(from.cast.flatMap(({ exitReason }) => exitReason ?? [])).toEqual([expect.stringContaining('was lost')])
  expect(sweep(from).failures).toEqual([])
  const shape = { settings: from.settings, operations: [], choose: <T>(_name: string, all: readonly T[]) => all[0]! }
  expect(from.scenario.topology(shape).faults).toMatchObject({ lostForGood: 1 })
})

function branchOf(folder: string): RecordingBranch {
  return branchRecording(folder, { codeOf, scenario: raftKv, at: 'end' })
}

describe('a recording that has lost its first segments', () => {
  let rotated: string
  beforeAll(async () => {
    const record = { segmentBytes: 20_000, mostBytes: 60_000 }
    rotated = await recordedCluster(join(shared, 'rotated'), { servers: 3, record }, (cluster) => cluster.answers(500))
  })
  const from = (at: BranchRecordingOptions['at']): RecordingBranch =>
    branchRecording(rotated, { codeOf, scenario: raftKv, at })

  test('can be branched where the remaining segments cover all nodes', () => {
    const { failures, operations, unknown } = sweep(from('end'))
    expect({ failures, unknown }).toEqual({ failures: [], unknown: 0 })
    expect(operations.ok).toBeGreaterThan(0)
  })

  test('reports the earliest event at which it can be branched', () => {
    expect(() => from({ event: 1 })).toThrow(
      /^The retained recording of n\d begins at event #\d+\. Branch there or later\.$/,
    )
  })
})

describe('a branch is rejected', () => {
  test.each([
    [
      'at a nonexistent event',
      { at: { event: 1e9 } },
      /^There is no event #1000000000: the recording has \d+ events, from/,
    ],
    ['at event 0', { at: { event: 0 } }, /^There is no event #0/],
    ['before the recording starts', { at: { wallClock: 0 } }, /^Nothing was recorded before 1970/],
    ['after the recording ends', { at: { afterMs: 1e9 } }, /^The recording ends before/],
    [
      'for the scenario of another system',
      { scenario: chord },
      /was recorded with the message type \w+, which chord does not use/,
    ],
    [
      'if the scenario lacks a recorded node whose code gives no role',
      { settings: { nodes: 3 }, codeOf: (recorded: RecordedMachine) => ({ ...codeOf(recorded), role: undefined }) },
      /^n4 is in the recording, but raft-kv with 3 servers has only n1/,
    ],
  ] as const)('%s', (_what, options, expectedError) => {
    expect(() => branch(options)).toThrow(expectedError)
  })

  test('if the replay diverges before the branch point, but not if it diverges later', () => {
    let calls = 0
    const impure: typeof codeOf = (recorded) => {
      const code = codeOf(recorded)
      const machine: typeof code.machine = () => {
        const real = code.machine()
        const onMessage: typeof real.onMessage = (state, ctx, from, message) => {
          if (++calls === 200) ctx.note('what it never noted')
          real.onMessage(state, ctx, from, message)
        }
        return { ...real, onMessage }
      }
      return { ...code, machine }
    }
    expect(() => branch({ codeOf: impure })).toThrow(
      /^The recording diverges at event #\d+ \(event \d+ of n\d, the message/,
    )
    calls = 0
    expect(branch({ codeOf: impure, at: { event: 50 } }).event).toBe(50)
  })
})
