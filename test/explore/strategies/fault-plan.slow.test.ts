import { describe, expect, test } from 'vitest'
import { drawFaults, type PlanSubject } from '../../../explore/strategies/fault-plan.ts'
import { INGREDIENT_NAMES, type IngredientName, type StrategyName } from '../../../explore/strategies/names.ts'
import { type Fault, FILE_DAMAGE_KINDS, FILE_RENAMED, NOTED } from '../../../sim/faults/faults.ts'
import { DRAWN_KINDS } from '../../../explore/faults/draw-faults.ts'
import { sized } from '../../support/extended.ts'

const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']
const subject: PlanSubject = {
  nodes: [
    ...SERVERS.map((id) => ({ id, role: 'server', upgraded: true })),
    ...['c1', 'c2'].map((id) => ({ id, role: 'client' })),
  ],
  menu: { quorumRole: 'server', oldDiskRoles: ['client'], emptyDiskRoles: ['server', 'client'] },
  calmAtMs: 6000,
}
const SEEDS = Array.from({ length: 3000 }, (_, seed) => seed)
/** Most tests use the swarm strategy, on which the other strategies build. */
const drawSwarm = (seed: number, about: PlanSubject = subject): readonly Fault[] =>
  drawFaults(seed, about, 'swarm').faults
const plans = new Map(SEEDS.map((seed) => [seed, drawSwarm(seed)]))

const isCrash = (
  fault: Fault,
): fault is Extract<Fault, { readonly kind: 'kill' | 'power-loss' | 'crash-in-output' | 'crash-in-recovery' }> =>
  ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery'].includes(fault.kind)

function endOf(fault: Fault): number {
  if ('forMs' in fault) return fault.atMs + fault.forMs
  return fault.atMs + (('restartAfterMs' in fault && fault.restartAfterMs) || 0)
}

function cutAt(plan: readonly Fault[], atMs: number): boolean {
  return plan.some((fault) => fault.kind === 'partition' && fault.atMs === atMs && fault.groups[0]!.includes(NOTED))
}

describe('a drawn plan', () => {
  test('resumes about half of its paused nodes with messages before timers', () => {
    const pauses = [...plans.values()].flat().filter((fault) => fault.kind === 'pause')
    expect(pauses.filter(({ timersLast }) => timersLast === true).length / pauses.length).toBeCloseTo(0.5, 1)
  })

  test('is the same for the same seed, and different for another', () => {
    expect(drawSwarm(42, subject)).toEqual(plans.get(42))
    expect(new Set([...plans.values()].map((plan) => JSON.stringify(plan))).size).toBeGreaterThan(2800)
  })

  test('has sorted faults with unique ids that all start in the fault phase', () => {
    for (const [seed, plan] of plans) {
      expect(
        plan.every(({ atMs }) => atMs >= 0 && atMs <= subject.calmAtMs),
        `seed ${seed}`,
      ).toBe(true)
      expect(plan.map(({ atMs }) => atMs)).toEqual(plan.map(({ atMs }) => atMs).sort((a, b) => a - b))
      expect(new Set(plan.map(({ id }) => id)).size).toBe(plan.length)
    }
  })

  test('stays within a very short fault phase', () => {
    for (const seed of SEEDS.slice(0, sized(150, 500))) {
      for (const { atMs } of drawSwarm(seed, { ...subject, calmAtMs: 50 })) expect(atMs).toBeLessThanOrEqual(50)
    }
  })

  test('uses whole microseconds only, as the clock does', () => {
    const times = [...plans.values()].flat().flatMap((fault) => [fault.atMs, 'forMs' in fault ? fault.forMs : 0])
    expect(times.filter((ms) => Math.abs(ms * 1000 - Math.round(ms * 1000)) >= 1e-6)).toEqual([])
  })

  test('includes each fault kind for 10% to 70% of seeds', () => {
    const share = new Map(
      DRAWN_KINDS.map((kind) => [
        kind,
        SEEDS.filter((seed) => plans.get(seed)!.some((fault) => fault.kind === kind)).length / SEEDS.length,
      ]),
    )
    expect([...share].filter(([, of]) => of < 0.1 || of > 0.7)).toEqual([])
    expect(SEEDS.filter((seed) => plans.get(seed)!.length === 0).length).toBeGreaterThan(30)
  })

  test('covers every partition shape, delay distribution and restart mode', () => {
    const all = [...plans.values()].flat()
    const shapes = new Set(all.flatMap((fault) => (fault.kind === 'delay' ? [fault.delay.shape] : [])))
    expect([...shapes].sort()).toEqual(['constant', 'exponential', 'long-tailed', 'uniform'])
    const partitions = all.flatMap((fault) => (fault.kind === 'partition' ? [fault.groups] : []))
    const servers = (groups: readonly (readonly string[])[]): number =>
      groups.flat().filter((id) => SERVERS.includes(id)).length
    expect(new Set(partitions.map((groups) => Math.sign(servers(groups) - SERVERS.length)))).toEqual(
      new Set([-1, 0, 1]),
    )
    const crashes = all.filter(isCrash)
    expect(new Set(crashes.map(({ disk }) => disk))).toEqual(new Set([undefined, 'old', 'empty']))
    // Only the servers have an upgraded version.
    expect(new Set(crashes.filter(({ upgrade }) => upgrade === true).map(({ node }) => node))).toEqual(new Set(SERVERS))
    expect(crashes.some(({ forGood }) => forGood === true)).toBe(true)
  })

  test('permanently kills, isolates, wipes or corrupts at most a minority of servers', () => {
    for (const [seed, plan] of plans) {
      const lost = new Set<string>()
      for (const fault of plan) {
        if (isCrash(fault) && (fault.forGood === true || fault.disk === 'empty')) lost.add(fault.node)
        if ('node' in fault && [...FILE_DAMAGE_KINDS, 'lost-sync', 'misdirected-write'].includes(fault.kind))
          lost.add(fault.node)
        if (fault.kind === 'partition' && fault.forGood === true) for (const id of fault.groups[0]!) lost.add(id)
      }
      const servers = [...lost].filter((id) => SERVERS.includes(id))
      expect(servers.length, `seed ${seed}`).toBeLessThanOrEqual(2)
    }
  })

  test('never restarts a server after a lost sync or misdirected write', () => {
    let crashes = 0
    for (const [seed, plan] of plans) {
      const untrusted = new Set(
        plan.flatMap((fault) => (fault.kind === 'lost-sync' || fault.kind === 'misdirected-write' ? [fault.node] : [])),
      )
      for (const fault of plan.filter(isCrash).filter(({ node }) => untrusted.has(node))) {
        crashes++
        expect([fault.forGood, fault.restartAfterMs], `seed ${seed}`).toEqual([true, undefined])
      }
    }
    expect(crashes).toBeGreaterThan(100)
  })

  test('restarts with an old or empty disk only for roles that allow it', () => {
    const careful = SEEDS.flatMap((seed) => drawSwarm(seed, { ...subject, menu: { quorumRole: 'server' } })).filter(
      isCrash,
    )
    expect(careful.filter(({ disk }) => disk !== undefined)).toEqual([])
    const old = [...plans.values()]
      .flat()
      .filter(isCrash)
      .filter(({ disk }) => disk === 'old')
    expect(old.every(({ node }) => node.startsWith('c'))).toBe(true)
  })

  test('round-trips through JSON', () => {
    for (const plan of plans.values()) expect(JSON.parse(JSON.stringify(plan))).toEqual(plan)
  })

  test('uses only the selected kinds, and at least one of them', () => {
    for (const seed of SEEDS.slice(0, 300)) {
      const plan = drawSwarm(seed, { ...subject, nemesis: ['partition', 'kill'] })
      expect(plan.length).toBeGreaterThan(0)
      expect(plan.every(({ kind }) => kind === 'partition' || kind === 'kill')).toBe(true)
      const offered = drawSwarm(seed, { ...subject, menu: { ...subject.menu, kinds: ['loss'] } })
      // A scenario asks for rollouts by having upgraded code.
      expect(offered.every((fault) => fault.kind === 'loss' || 'upgrade' in fault)).toBe(true)
    }
  })

  test('works for one server and no client', () => {
    for (const seed of SEEDS.slice(0, sized(150, 500))) {
      const plan = drawSwarm(seed, { nodes: [{ id: 'n1', role: 'server' }], menu: {}, calmAtMs: 1000 })
      expect(plan.filter((fault) => fault.forGood === true)).toEqual([])
    }
  })
})

describe('a strategy', () => {
  const names = ['default', 'uniform', 'mixed', 'cycles', ...INGREDIENT_NAMES] as const
  const withMoments: PlanSubject = { ...subject, menu: { ...subject.menu, moments: ['became leader', 'recovered'] } }
  const drawn = (strategy: StrategyName | IngredientName, about: PlanSubject = withMoments): readonly Fault[][] =>
    SEEDS.slice(0, 800).map((seed) => [...drawFaults(seed, about, strategy).faults])

  test.each(names)('%s is deterministic and uses only the selected kinds', (strategy) => {
    expect(drawn(strategy)).toEqual(drawn(strategy))
    const restricted = drawn(strategy, { ...withMoments, nemesis: ['partition', 'kill'] }).flat()
    expect(new Set(restricted.map(({ kind }) => kind))).toEqual(new Set(['partition', 'kill']))
  })

  test.each(names)('%s never restarts a server after a lost sync or misdirected write', (strategy) => {
    const trusting = drawn(strategy).filter((plan) => {
      const untrusted = new Set(
        plan.flatMap((fault) => (fault.kind === 'lost-sync' || fault.kind === 'misdirected-write' ? [fault.node] : [])),
      )
      return plan.filter(isCrash).some(({ node, forGood, when }) => {
        if (node === NOTED) return [...untrusted].some((id) => !when!.spares!.includes(id))
        return untrusted.has(node) && forGood !== true
      })
    })
    expect(trusting).toEqual([])
  })

  test('"uniform" draws about as many faults as "swarm", and no triggered faults', () => {
    const mean = (some: readonly Fault[][]): number => some.flat().length / some.length
    expect(mean(drawn('uniform')) / mean(drawn('swarm'))).toBeGreaterThan(0.8)
    expect(mean(drawn('uniform')) / mean(drawn('swarm'))).toBeLessThan(1.25)
    expect(
      drawn('uniform')
        .flat()
        .filter(({ when }) => when !== undefined),
    ).toEqual([])
  })

  test('"moments" triggers faults only on the configured trace notes, often on the node that emitted them', () => {
    const waiting = drawn('moments')
      .flat()
      .filter(({ when }) => when !== undefined)
    expect(new Set(waiting.map(({ when }) => when!.note))).toEqual(new Set(['became leader', 'recovered']))
    const aimed = waiting.filter((fault) => JSON.stringify(fault).includes(NOTED))
    expect(aimed.length / waiting.length).toBeGreaterThan(0.4)
    expect(
      drawn('moments', subject)
        .flat()
        .filter(({ when }) => when !== undefined),
    ).toEqual([])
  })

  test('"moments" never wipes or permanently kills a node that is chosen at run time', () => {
    const crashes = drawn('moments')
      .flat()
      .filter(isCrash)
      .filter(({ node }) => node === NOTED)
    expect(crashes.length).toBeGreaterThan(100)
    expect(crashes.filter(({ disk, forGood }) => disk !== undefined || forGood === true)).toEqual([])
  })

  test('"churn" targets each successive leader', () => {
    const leads: PlanSubject = {
      ...subject,
      menu: { ...subject.menu, moments: ['became leader'], leads: 'became leader' },
    }
    for (const plan of drawn('churn', leads).slice(0, 100)) {
      const struck = plan.flatMap(({ when }) => (when?.occurrence === undefined ? [] : [when.occurrence]))
      expect(struck.sort((a, b) => a - b)).toEqual(Array.from({ length: struck.length }, (_, index) => index + 1))
      expect(struck.length).toBeGreaterThan(10)
    }
  })

  test('"cycles" alternates faults with healthy intervals throughout the fault phase', () => {
    const plan = drawn('cycles')
    for (const faults of plan.slice(0, 300)) {
      const passing = faults.filter(({ forGood }) => forGood !== true)
      const spans = passing.map((fault) => [fault.atMs, endOf(fault)] as const)
      expect(spans.every(([, endMs]) => endMs <= subject.calmAtMs + 1)).toBe(true)
      const starts = faults.map(({ atMs }) => atMs)
      const peaceful = starts.filter((atMs) => atMs > 0 && spans.every(([from, to]) => from >= atMs || to <= atMs))
      expect(new Set(peaceful).size).toBeGreaterThanOrEqual(2)
      expect(Math.min(...starts)).toBeLessThan(2_500)
    }
    const kinds = new Set(plan.flat().map(({ kind }) => kind))
    expect([...kinds]).toEqual(
      expect.arrayContaining(['kill', 'power-loss', 'pause', 'partition', 'one-way-partition']),
    )
    expect([...kinds].filter((kind) => ['bit-rot', 'lost-sync', 'misdirected-write'].includes(kind))).toEqual([])
  })

  test('"cycles" often pauses the leader during a partition', () => {
    const leads: PlanSubject = { ...subject, menu: { ...subject.menu, leads: 'became leader' } }
    const asleep = drawn('cycles', leads).filter((plan) =>
      plan.some(({ kind, atMs, when }) => kind === 'pause' && when !== undefined && cutAt(plan, atMs)),
    )
    expect(asleep.length).toBeGreaterThan(400)
  })

  test('"cycles" can cut power to all servers and restart the leader long after the others', () => {
    const leads: PlanSubject = { ...subject, menu: { ...subject.menu, leads: 'became leader' } }
    const crashes = drawn('cycles', leads).map((plan) => plan.filter(isCrash))
    const blackouts = crashes.flatMap((plan) =>
      plan
        .filter(({ kind, node, when }) => kind === 'power-loss' && node === NOTED && when?.occurrence === undefined)
        .filter(({ atMs }) => atMs < subject.calmAtMs - 2_400)
        .map((ofLeader) => ({
          ofLeader,
          others: plan.filter(({ atMs, when }) => atMs === ofLeader.atMs && when?.spares !== undefined),
        })),
    )
    expect(blackouts.length).toBeGreaterThan(100)
    for (const { ofLeader, others } of blackouts) {
      expect(others.map(({ node }) => node).sort()).toEqual(SERVERS)
      expect(others.every(({ node, when }) => when!.spares!.includes(node))).toBe(true)
      for (const { restartAfterMs } of others) expect(ofLeader.restartAfterMs! - restartAfterMs!).toBeGreaterThan(1_500)
    }
  })

  test('"crashes" triggers short outages on the configured trace notes and on file renames', () => {
    const waiting = drawn('crashes')
      .flat()
      .filter(isCrash)
      .filter(({ when }) => when !== undefined)
    expect(waiting.length).toBeGreaterThan(1000)
    expect(new Set(waiting.map(({ when }) => when!.note))).toEqual(
      new Set(['became leader', 'recovered', FILE_RENAMED]),
    )
    expect(waiting.every(({ restartAfterMs }) => restartAfterMs! < 500)).toBe(true)
  })

  test('"pct" slows the links to individual nodes from the start of most runs', () => {
    const ordered = drawn('pct', { ...withMoments, nemesis: ['slow-link'] }).filter((plan) =>
      plan.some((fault) => fault.kind === 'slow-link' && fault.atMs === 0 && fault.to?.length === 1),
    )
    expect(ordered.length).toBeGreaterThan(700)
  })

  test('"pos" allows messages to be delivered in any order', () => {
    expect(drawFaults(1, subject, 'pos').anyOrder).toBe(true)
    expect(drawFaults(1, subject, 'swarm').anyOrder).toBe(false)
  })
})
