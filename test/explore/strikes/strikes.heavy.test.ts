import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { FaultMenu, Scenario } from '../../../explore/scenario/scenario.ts'
import { isSurvivable } from '../../../explore/shrinking/claims.ts'
import { runSeed, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { namedIn } from '../../../sim/faults/unknown-nodes.ts'
import type { Machine } from '../../../sim/machine/machine.ts'

const SEEDS = Array.from({ length: 40 }, (_, index) => index + 1)
const BEAT_MS = 50
const RARE_BEAT = 7

interface Hooks {
  readonly started?: () => void
  readonly beat?: (count: number) => void
}

/** Each beat has an echo a microsecond later, which ties with a strike. Once in its life, n1 writes a note. */
function server(
  servers: readonly string[],
  hooks: Hooks = {},
): Machine<{ beats: number }, { type: 'beat' }, 'beat' | 'echo'> {
  return {
    start: (ctx) => {
      hooks.started?.()
      ctx.setTimer('beat', BEAT_MS)
      return { beats: 0 }
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'echo') return
      ctx.setTimer('beat', BEAT_MS)
      ctx.setTimer('echo', 0.001)
      state.beats++
      hooks.beat?.(state.beats)
      if (state.beats === RARE_BEAT && ctx.self === 'n1') ctx.note(`checkpoint ${Math.round(ctx.now)}`)
      ctx.send(ctx.random.pick(servers), { type: 'beat' })
    },
    onMessage: () => undefined,
  }
}

function beating(faults: FaultMenu = {}, hooks?: Hooks): Scenario {
  return defineScenario({
    name: 'beating',
    about: 'Servers that send heartbeats',
    protocol: { beat: { transport: 'datagram' } },
    defaults: { clients: 0, durationMs: 2_000 },
    real: { socketRules: false },
    faults,
    server: ({ servers }) => server(servers, hooks),
    properties: [],
  })
}

/** A `members` fault adds the server n4, n5 and so on. */
function growing(faults: FaultMenu = {}): Scenario {
  const fixed = beating({ memberChanges: ['add', 'remove'], ...faults })
  const changeMembers = ({ index }: { index: number }) => [
    { id: `n${4 + index}`, role: 'server', machine: () => server(['n1']) },
  ]
  return { ...fixed, topology: (input) => ({ ...fixed.topology(input), changeMembers }) }
}

const requestOf = ({ defaults }: Scenario) => ({ settings: defaults, strategy: 'rare-steps' }) as const
const planOf = (scenario: Scenario, seed: number): RunPlan =>
  planRun(scenario, seed, scenario.defaults, requestOf(scenario))
const plansOf = (scenario: Scenario): readonly RunPlan[] => SEEDS.map((seed) => planOf(scenario, seed))
const faultsOf = (scenario: Scenario): readonly Fault[] => plansOf(scenario).flatMap(({ faults }) => faults)
const kindsOf = (scenario: Scenario): readonly string[] =>
  [...new Set(faultsOf(scenario).map(({ kind }) => kind))].sort()
const isPause = (fault: Fault): fault is Extract<Fault, { kind: 'pause' }> => fault.kind === 'pause'

describe('a run of strikes', () => {
  test('strikes a rare step far more often than a routine one', () => {
    const pauses = faultsOf(beating({ kinds: ['pause'] })).filter(isPause)
    const countAtBeat = (beat: number): number => pauses.filter(({ atMs }) => atMs === beat * BEAT_MS + 0.001).length
    expect(countAtBeat(RARE_BEAT)).toBeGreaterThan(2 * countAtBeat(RARE_BEAT - 1))
  })

  test('is repeated by its plan and by its token', () => {
    const scenario = growing()
    for (const seed of SEEDS) {
      const { plan, result } = runSeed(scenario, requestOf(scenario), seed, {})
      const content = { scenario: scenario.name, seed, plan, code: '0000000', traceHash: result.traceHash }
      const token = writeToken(scenario, { ...content, checkpoints: { every: 64, hashes: [] } })
      expect(planOf(scenario, seed)).toEqual(plan)
      expect(executeRun(scenario, readToken(scenario, token).plan).traceHash).toBe(result.traceHash)
    }
  })

  test('has the same plan after an error that is known', () => {
    const beat = (count: number): void => {
      if (count === 3) throw new Error('out of breath')
    }
    const scenario = { ...beating({}, { beat }), known: ['out of breath'] }
    const runs = SEEDS.slice(0, 10).map((seed) => runSeed(scenario, requestOf(scenario), seed, {}))
    expect(runs.map(({ plan }) => planOf(scenario, plan.seed))).toEqual(runs.map(({ plan }) => plan))
    expect(runs.some(({ plan }) => plan.faults.some(({ atMs }) => atMs > 10 * BEAT_MS))).toBe(true)
  })

  test('is executed once in a sweep', () => {
    let starts = 0
    const scenario = beating({ kinds: ['pause'] }, { started: () => starts++ })
    sweepSeeds(scenario, requestOf(scenario), 1, 1)
    starts = 0
    sweepSeeds(scenario, requestOf(scenario), 2, 10)
    expect(starts).toBe(10 * scenario.defaults.nodes)
  })

  test('does not depend on the seeds that ran before it', () => {
    expect(planOf(beating(), SEEDS.at(-1)!)).toEqual(plansOf(beating()).at(-1))
  })

  test('strikes servers that were added during the run', () => {
    const pauses = faultsOf(growing({ kinds: ['pause', 'members'] })).filter(isPause)
    expect(pauses.map(({ node }) => node)).toContain('n4')
  })
})

describe('the fault model', () => {
  test('limits the kinds', () => {
    expect(kindsOf(growing()).join(' ')).toBe('delay kill members one-way-partition partition pause power-loss spawn')
    expect(kindsOf(growing({ kinds: ['partition', 'power-loss'] }))).toEqual(['partition', 'power-loss'])
    expect(kindsOf(growing({ without: ['members'] }))).not.toContain('members')
    expect(kindsOf(growing({ kinds: ['loss'] }))).toEqual([])
  })

  test('limits outages and delays', () => {
    const lengthsMs = faultsOf(beating({ lostForGood: 0, bounds: { outageMs: 40 } })).flatMap((fault) => [
      'forMs' in fault ? fault.forMs : 0,
      'restartAfterMs' in fault ? fault.restartAfterMs! : 0,
      fault.kind === 'delay' && fault.delay.shape === 'constant' ? fault.delay.ms : 0,
    ])
    expect(Math.max(...lengthsMs)).toBe(40)
  })

  test('limits permanent crashes, and has none in a run that removes a server', () => {
    const scenario = growing()
    const losing = plansOf(scenario).filter(({ faults }) => faults.some(({ forGood }) => forGood === true))
    expect(losing.length).toBeGreaterThan(0)
    expect(losing.filter((plan) => !isSurvivable(scenario, plan))).toEqual([])
    expect(losing.flatMap(({ faults }) => faults)).not.toContainEqual(expect.objectContaining({ change: 'remove' }))
    expect(faultsOf(growing({ lostForGood: 0 })).filter(({ forGood }) => forGood === true)).toEqual([])
  })

  test('spares roles, altogether or from some kinds', () => {
    const withWitness = (faults: FaultMenu): Scenario => {
      const scenario = beating()
      const topology: Scenario['topology'] = (input) => {
        const { nodes, ...rest } = scenario.topology(input)
        return { ...rest, faults, nodes: nodes.map((node) => (node.id === 'n3' ? { ...node, role: 'witness' } : node)) }
      }
      return { ...scenario, topology }
    }
    const kindsAtWitness = (faults: FaultMenu): readonly string[] =>
      faultsOf(withWitness(faults)).flatMap((fault) => (namedIn(fault).includes('n3') ? [fault.kind] : []))
    expect(kindsAtWitness({})).toContain('pause')
    expect(kindsAtWitness({ roles: { pause: ['server'] } })).not.toContain('pause')
    expect(kindsAtWitness({ sparedRoles: ['witness'] })).toEqual([])
  })
})

describe('adjustPlan', () => {
  const adjusting = (adjustPlan: NonNullable<Scenario['adjustPlan']>): Scenario => ({
    ...beating({ kinds: ['pause'] }),
    adjustPlan,
  })
  const mapping = (change: (faults: readonly Fault[]) => readonly Fault[]): Scenario =>
    adjusting((plan) => ({ ...plan, faults: change(plan.faults) }))
  const maxFaultsOf = (scenario: Scenario): number => Math.max(...plansOf(scenario).map(({ faults }) => faults.length))

  test('can remove and change strikes', () => {
    expect(faultsOf(mapping(() => []))).toEqual([])
    const shortened = faultsOf(mapping((faults) => faults.map((fault) => ({ ...fault, forMs: 3 }))))
    expect(new Set(shortened.filter(isPause).map(({ forMs }) => forMs))).toEqual(new Set([3]))
  })

  test('sees the earlier strikes, and a strike that would displace one is left out', () => {
    expect(maxFaultsOf(mapping((faults) => faults))).toBeGreaterThan(1)
    expect(maxFaultsOf(mapping((faults) => faults.slice(0, 1)))).toBe(1)
    expect(maxFaultsOf(mapping((faults) => faults.slice(-1)))).toBe(1)
  })

  test('leaves out a strike that it moves into the past, or answers with another network', () => {
    expect(faultsOf(mapping((faults) => faults.map((fault) => ({ ...fault, atMs: 0 }))))).toEqual([])
    const lossy = adjusting((plan) => ({
      ...plan,
      network: { ...plan.network, loss: plan.faults.length > 0 ? 0.5 : 0 },
    }))
    expect(faultsOf(lossy)).toEqual([])
  })
})
