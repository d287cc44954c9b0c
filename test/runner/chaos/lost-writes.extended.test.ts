import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import type { DictionaryCommand } from '../../../nodes/dictionary/dictionary.ts'
import { type Fault, NOTED } from '../../../sim/faults/faults.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Unnumbered } from '../../../explore/faults/draft.ts'
import type { RunPlan } from '../../../explore/result.ts'
import type { PlannedOperation, Settings } from '../../../explore/scenario/scenario.ts'
import type * as Run from '../../../runner/chaos/run.ts'
import type * as Spares from '../../../runner/chaos/servers/spare-processes.ts'
import type { ChaosRun } from '../../../runner/chaos/run.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** This seed gives a lossless network, fast disks, and clients that contact the leader and have long timeouts. */
const SEED = 2_636
const SERVERS = ['n1', 'n2', 'n3']
const SETS_EACH = 25
const SET_EVERY_MS = 40
const SLOW_AT_MS = 600
const POWER_LOSS_AT_MS = 1_300
const SETTINGS: Settings = { nodes: 3, clients: 6, operations: 2 * 6 * SETS_EACH, durationMs: 6_000 }

/**
 * With three servers, the leader commits once one follower acknowledges. Both followers get syncs that outlast the
 * power. With the bug, each can acknowledge one entry that is not yet durable, because later messages wait for the
 * pending sync. The leader commits up to the later of those entries and no further. Then the power fails. The leader
 * has the only durable copy and never returns, so the restarted followers form a majority without the entry.
 *
 * The outcome does not depend on host speed, provided that a client writes between the slowdown and the power loss.
 * Each client writes every 40 ms during those 700 ms. Every key is written once and read in the recovery phase, so a
 * lost write cannot be masked.
 */
function powerFailsOnSlowDisks(settings: Settings): RunPlan {
  const leads = raftKv.faults.leads!
  const faults = SERVERS.flatMap((node): Unnumbered[] => {
    const when = { note: leads, spares: [node] }
    const forMs = POWER_LOSS_AT_MS - SLOW_AT_MS
    return [
      { kind: 'slow-sync', node, byMs: 20_000, atMs: SLOW_AT_MS, forMs, when },
      { kind: 'power-loss', node, atMs: POWER_LOSS_AT_MS, restartAfterMs: 20, when },
    ]
  })
  faults.push({ kind: 'power-loss', node: NOTED, atMs: POWER_LOSS_AT_MS, forGood: true, when: { note: leads } })
  const plan = planRun(raftKv, SEED, settings)
  return {
    ...plan,
    faults: faults.map((fault, place): Fault => ({ ...fault, id: place + 1 })),
    operations: Array.from({ length: settings.clients }, (_, client) => operationsOf(client, plan)).flat(),
  }
}

/** Each client writes its own keys, then reads another client's keys in the recovery phase. */
function operationsOf(client: number, { settings, calmAtMs }: RunPlan): readonly PlannedOperation[] {
  const { clients } = settings
  return Array.from({ length: 2 * SETS_EACH }, (_, index) => {
    const place = index % SETS_EACH
    const isSet = index < SETS_EACH
    const input: DictionaryCommand = isSet
      ? { action: 'set', key: `${client}.${place}`, value: `${client}.${place}` }
      : { action: 'get', key: `${(client + 1) % clients}.${place}` }
    const id = client + clients * index
    return { id, client, atMs: isSet ? place * SET_EVERY_MS : calmAtMs + 5 * place, input: { ...input } }
  })
}

/** Imports from dist/, because only built code can start the server processes. */
async function run(bug?: string): Promise<ChaosRun> {
  const built = (name: string): string => pathToFileURL(join(ROOT, 'dist/runner/chaos', name)).href
  const { runOnce } = (await import(built('run.js'))) as typeof Run
  const { SpareProcesses } = (await import(built('servers/spare-processes.js'))) as typeof Spares
  const processes = new SpareProcesses({ scenario: raftKv.name })
  onTestFinished(() => processes.close())
  const settings = bug === undefined ? SETTINGS : { ...SETTINGS, bug }
  const directory = temporaryFolder()
  return runOnce({
    scenario: raftKv,
    seed: SEED,
    settings,
    strategy: 'cycles',
    processes,
    plan: powerFailsOnSlowDisks(settings),
    directory,
    historyFile: join(directory, 'history.jsonl'),
    signal: new AbortController().signal,
    mostMs: Infinity,
    onUnrecorded: () => undefined,
    onLeft: () => undefined,
    onProgress: () => undefined,
  })
}

test('the chosen seed gives a lossless network and fast disks', () => {
  expect(planRun(raftKv, SEED, SETTINGS)).toMatchObject({ network: { loss: 0 }, syncMs: [0.2, 2] })
})

test(
  'R15: a client observes a lost write when servers that acknowledge before syncing are killed',
  { timeout: 90_000 },
  async () => {
    const { verdict, violations, made, madeInstead } = await run('R15')
    expect([made.get('slow-sync'), madeInstead.get('power-loss')]).toEqual([2, 3])
    expect(verdict).toBe('violated')
    expect(violations.map(({ property }) => property)).toContainEqual(expect.stringMatching(/^linearizable\(/))
  },
)

test('servers that sync before acknowledging lose nothing under the same plan', async () => {
  const { operations, violations, made, madeInstead } = await run()
  expect([made.get('slow-sync'), madeInstead.get('power-loss')]).toEqual([2, 3])
  expect(operations.ok).toBeGreaterThan(0)
  expect(violations).toEqual([])
}, 90_000)
