import { describe, expect, test } from 'vitest'
import { drawFaults, type PlanSubject } from '../../../explore/strategies/fault-plan.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { node as server } from '../../sim/support/world.ts'

const subject: PlanSubject = {
  nodes: ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id, role: 'server' })),
  menu: { memberChanges: ['add', 'remove', 'replace', 'transfer'] },
  calmAtMs: 6_500,
}
const SEEDS = Array.from({ length: 400 }, (_, seed) => seed)
const NEMESIS = ['members', 'kill', 'power-loss', 'partition'] as const

const isMembers = (fault: Fault): fault is Extract<Fault, { readonly kind: 'members' }> => fault.kind === 'members'

describe('membership changes', () => {
  test('are drawn by default for real processes, and otherwise only on request', () => {
    const count = (about: PlanSubject, strategy: 'cycles' | 'swarm'): number =>
      SEEDS.filter((seed) => drawFaults(seed, about, strategy).faults.some(isMembers)).length
    expect(count(subject, 'cycles')).toBe(SEEDS.length)
    expect(count(subject, 'swarm')).toBe(0)
    expect(count({ ...subject, nemesis: ['members'] }, 'swarm')).toBe(SEEDS.length)
    expect(count({ ...subject, nemesis: ['kill'] }, 'cycles')).toBe(0)
    expect(count({ ...subject, menu: {} }, 'cycles')).toBe(0)
  })

  test('do not change the other faults of a seed', () => {
    for (const seed of SEEDS) {
      const without = drawFaults(seed, { ...subject, menu: {} }, 'cycles').faults.map(({ id: _id, ...rest }) => rest)
      const others = drawFaults(seed, subject, 'cycles').faults.filter((fault) => !isMembers(fault))
      expect(others.map(({ id: _id, ...rest }) => rest)).toEqual(without)
    }
  })

  test('never remove a server in a plan with permanent faults, so that a majority remains', () => {
    const plans = SEEDS.map((seed) => drawFaults(seed, subject, 'cycles').faults)
    const removes = (plan: readonly Fault[]): boolean =>
      plan.some((fault) => isMembers(fault) && fault.change === 'remove')
    const loses = (plan: readonly Fault[]): boolean => plan.some(({ forGood }) => forGood === true)
    expect(plans.some(removes)).toBe(true)
    expect(plans.some(loses)).toBe(true)
    expect(plans.filter((plan) => removes(plan) && loses(plan))).toEqual([])
  })

  test('keep a joining server in the majority under permanent partitions and crashes', () => {
    const menu = { ...subject.menu, leads: 'became leader', partialCutsForGood: true }
    const joins: PlanSubject = { ...subject, menu, changeMembers: () => [server('n6')] }
    const faults = SEEDS.flatMap((seed) => drawFaults(seed, { ...joins, nemesis: NEMESIS }, 'default').faults)
    const lasting = faults.filter(({ forGood }) => forGood === true)
    const cuts = lasting.flatMap((fault) => (fault.kind === 'partition' ? [fault.groups] : []))
    const spared = lasting.flatMap(({ when }) => (when?.spares === undefined ? [] : [when.spares]))
    expect(Math.min(cuts.length, spared.length)).toBeGreaterThan(0)
    for (const groups of cuts) expect(groups.filter((group) => group.includes('n6'))).toEqual([groups.at(-1)])
    for (const spares of spared) expect(spares).toContain('n6')
  })

  test('let new servers become leader in a simulated Raft cluster without violations', () => {
    const led = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) {
      const plan = planRun(raftKv, seed, raftKv.defaults, { nemesis: ['members', 'kill'] })
      const { violations, trace } = executeRun(raftKv, plan, { trace: true })
      expect(violations).toEqual([])
      for (const { node, notes } of trace!.events) {
        if (notes?.some(({ event }) => event === 'became leader') === true) led.add(node!)
      }
    }
    expect([...led].filter((id) => Number(id.slice(1)) > raftKv.defaults.nodes).length).toBeGreaterThan(0)
  })
})
