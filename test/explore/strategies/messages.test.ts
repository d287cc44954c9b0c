import { describe, expect, test } from 'vitest'
import { craq, paxos } from '../../support/gallery.ts'
import { messageTypes } from '../../../examples/protocol-flaws/shared.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { sampleTraffic } from '../../../explore/plan/sample-traffic.ts'
import type { RunPlan } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../../explore/run/token-content.ts'
import type { FaultMenu, Scenario } from '../../../explore/scenario/scenario.ts'
import { addLaterPass, chooseLaterPasses } from '../../../explore/sweep/later-passes.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { faultWords } from '../../../reports/text/fault-words.ts'
import { aFault } from '../../../sim/faults/checked-faults.ts'
import { type Fault, type MessageSelector, selectorOf } from '../../../sim/faults/faults.ts'
import { namedIn } from '../../../sim/faults/unknown-nodes.ts'

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1)
const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']

function plansOf(scenario: Scenario): readonly RunPlan[] {
  return SEEDS.map((seed) => planRun(scenario, seed, scenario.defaults, { strategy: 'messages' }))
}

function faultsUnder(model: FaultMenu): readonly Fault[] {
  return plansOf({ ...paxos, faults: { ...paxos.faults, ...model } }).flatMap(({ faults }) => faults)
}

function delayOf(select: MessageSelector): Fault {
  return {
    id: 1,
    kind: 'delay',
    atMs: 0,
    forMs: 3000,
    probability: 1,
    delay: { shape: 'constant', ms: 1000 },
    to: SERVERS,
    select,
  }
}

describe('a fault that selects messages', () => {
  test.each(['datagram', 'stream'] as const)('delays two of five copies of a %s broadcast', (transport) => {
    const protocol = messageTypes(transport, ['prepare', 'promise', 'accept', 'accepted'])
    const scenario: Scenario = { ...paxos, topology: (input) => ({ ...paxos.topology(input), protocol }) }
    const minorities = new Set<string>()
    for (const seed of SEEDS) {
      const plan = planRun(scenario, seed, { ...paxos.defaults, nodes: 5, operations: 1 }, { nemesis: [] })
      const operations = plan.operations.map((operation) => ({ ...operation, atMs: 0 }))
      const faults = [delayOf({ types: ['accept'], minority: { sparesSender: true } })]
      const { trace } = executeRun(scenario, { ...plan, operations, faults, syncMs: [1, 1] }, { trace: true })
      const { events } = trace!
      const late = events.filter(({ kind, atUs, cause }) => kind === 'deliver' && atUs - events[cause - 1]!.atUs >= 1e6)
      expect(late.map(({ label, node, peer }) => node !== peer && label)).toEqual(['accept', 'accept'])
      minorities.add(
        late
          .map(({ node }) => node)
          .sort()
          .join(),
      )
    }
    expect(minorities.size).toBeGreaterThan(3)
  })

  test('is validated and described', () => {
    const fault = delayOf({ types: ['accept'], minority: {} })
    expect(aFault(fault)).toBeUndefined()
    expect(aFault({ ...fault, to: undefined })).toMatchObject({ at: 'to' })
    expect(aFault({ ...fault, select: { types: [], majority: {} } })).toBeDefined()
    expect(faultWords(fault)).toMatch(/accept messages delayed .* a minority of \{n1,n2,n3,n4,n5\}/)
  })

  test('replays from its token', () => {
    const plan = plansOf(paxos)[0]!
    const { traceHash, checkpoints } = executeRun(paxos, plan)
    const content = {
      scenario: 'paxos',
      seed: 1,
      code: '0000000',
      traceHash,
      checkpoints: thinCheckpoints(checkpoints),
    }
    const token = writeToken(paxos, { ...content, plan })
    expect(executeRun(paxos, readToken(paxos, token).plan).traceHash).toBe(traceHash)
  })
})

describe('the messages strategy', () => {
  test('observes broadcasts, and timeouts that fire only under faults', () => {
    const { types, timeoutsMs } = sampleTraffic(paxos, paxos.defaults)
    expect(types.filter(({ isBroadcast }) => isBroadcast).map(({ name }) => name)).toEqual(['prepare', 'accept'])
    expect(timeoutsMs.map((ms) => ms >= 200 && ms <= 600)).toEqual([true])
    expect(sampleTraffic(craq, craq.defaults).types.some(({ isBroadcast }) => isBroadcast)).toBe(false)
  })

  test.each(['loss', 'delay'] as const)('uses only %s if the fault model allows nothing else', (kind) => {
    expect(new Set(faultsUnder({ kinds: [kind] }).map((fault) => fault.kind))).toEqual(new Set([kind]))
  })

  test('leaves spared roles alone', () => {
    const faults = faultsUnder({ sparedRoles: ['client'] })
    expect(new Set(faults.flatMap(namedIn))).toEqual(new Set(['n1', 'n2', 'n3']))
    expect(faults.flatMap((fault) => selectorOf(fault)?.types ?? [])).not.toContain('request')
  })

  test('repeats faults within the longest outage, and delays no message beyond it', () => {
    const delays = faultsUnder({ bounds: { outageMs: 100 } }).filter((fault) => fault.kind === 'delay')
    for (const fault of delays) expect(fault).toMatchObject({ forMs: 100, delay: { maxMs: 100 } })
    expect(Math.max(...delays.map(({ atMs }) => atMs))).toBeGreaterThan(2500)
  })

  test('moves only generated operations of the fault phase', () => {
    const { operations, calmAtMs } = planRun(paxos, 1, paxos.defaults)
    const moved = plansOf(paxos)[0]!.operations
    expect(moved).not.toEqual(operations)
    expect(moved.filter(({ atMs }) => atMs > calmAtMs)).toEqual(operations.filter(({ atMs }) => atMs > calmAtMs))
    expect(plansOf({ ...paxos, workload: (...input) => paxos.workload(...input) })[0]!.operations).toEqual(operations)
  })

  test('lets adjustPlan have the last word', () => {
    expect(plansOf({ ...paxos, adjustPlan: (plan) => ({ ...plan, faults: [] }) })[0]!.faults).toEqual([])
  })
})

describe('the second pass', () => {
  const request = { settings: paxos.defaults }
  const merge = new SweepMerge(paxos, paxos.defaults)
  merge.add(sweepSeeds(paxos, { ...request, nemesis: [] }, 1, 1))
  const passed = merge.totals()

  test('needs loss or delay', () => {
    expect(chooseLaterPasses(paxos, request, passed)[0]?.strategy).toBe('messages')
    expect(chooseLaterPasses(paxos, { ...request, nemesis: ['kill'] }, passed)).toEqual([])
  })

  test('makes the verdict unknown if a run was undecided, but not if few operations succeeded', () => {
    expect(addLaterPass(passed, 'messages', { ...passed, verdict: 'unknown', unknown: 1 }).verdict).toBe('unknown')
    expect(addLaterPass(passed, 'messages', { ...passed, verdict: 'unknown' }).verdict).toBe('ok')
  })
})
