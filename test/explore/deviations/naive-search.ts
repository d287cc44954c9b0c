/**
 * A search by deviations for systems of datagrams without timers. It shares no code with the real one: it runs each
 * ordinary plan from its start, and reads the next steps from the trace.
 */
import type { RunPlan } from '../../../explore/result.ts'
import { worldOf } from '../../../explore/run/build-world.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { PlannedOperation, Scenario } from '../../../explore/scenario/scenario.ts'
import type { Fault, MessageName } from '../../../sim/faults/faults.ts'

const LONG_MS = 1_000

interface Prefix {
  readonly faults: readonly Fault[]
  /** The index and the start of each fault that may still end. */
  readonly open: readonly (readonly [index: number, sinceUs: number])[]
  readonly startsUs: readonly number[]
  readonly untilUs: number
  readonly left: number
}

/** Executes every run with at most `deviations`, so that the scenario's properties see all their states. */
export function naiveSearch(
  scenario: Scenario,
  base: RunPlan,
  operations: readonly PlannedOperation[],
  deviations: number,
): void {
  const servers = Array.from({ length: base.settings.nodes }, (_, index) => `n${index + 1}`)

  const visit = (prefix: Prefix): void => {
    const { faults, open, startsUs, untilUs, left } = prefix
    const begun = startsUs.map((atUs, index) => ({ ...operations[index]!, atMs: atUs / 1000 }))
    const plan = { ...base, faults, operations: begun, calmAtMs: LONG_MS, endMs: LONG_MS / 2 }
    executeRun(scenario, plan)
    const world = worldOf(scenario, plan, { trace: true })
    const names = new Map<number, MessageName>()
    world.network.onName = (name) => names.set(world.messages, name)
    world.run(plan.endMs)
    const { events } = world.trace!
    const restUs = Math.max(untilUs, ...events.map(({ atUs }) => atUs)) + 2

    const deviate = (fault: object, atUs: number, sinceUs?: number): void => {
      if (left === 0) return
      visit({
        faults: [...faults, { atMs: atUs / 1000, ...fault, id: faults.length + 1 } as Fault],
        open: sinceUs === undefined ? open : [...open, [faults.length, sinceUs]],
        startsUs,
        untilUs: atUs,
        left: left - 1,
      })
    }
    const kill = (node: string, atUs: number): void => deviate({ kind: 'kill', node, restartAfterMs: 1 }, atUs)
    const hasOperation = startsUs.length < operations.length

    for (const { kind, node, peer, atUs, message: number } of events) {
      if (kind !== 'deliver') continue
      const message = names.get(number!)!
      const isFaulty = faults.some((one) => 'message' in one && JSON.stringify(one.message) === JSON.stringify(message))
      const copy = (arrivesUs: number): void =>
        deviate({ kind: 'doubled-message', message, afterMs: (arrivesUs - atUs) / 1000 }, arrivesUs)
      if (!isFaulty) copy(restUs)
      if (!isFaulty && atUs > untilUs) {
        copy(atUs + 1)
        deviate({ kind: 'lost-message', message }, atUs, atUs)
      }
      const beforeUs = atUs - 1
      if (beforeUs <= untilUs) continue
      if (servers.includes(node!)) kill(node!, beforeUs)
      if (hasOperation && left > 0)
        visit({ ...prefix, startsUs: [...startsUs, beforeUs], untilUs: beforeUs, left: left - 1 })
      if (!servers.includes(node!) || !servers.includes(peer!)) continue
      for (const cut of [node!, peer!]) {
        const groups = [[cut], servers.filter((id) => id !== cut)]
        deviate({ kind: 'partition', groups, forMs: LONG_MS }, beforeUs, beforeUs)
      }
    }
    for (const id of servers) kill(id, restUs)
    for (const [index, sinceUs] of open) {
      const lastsMs = (restUs - sinceUs) / 1000
      const fault = faults[index]!
      const ended =
        'message' in fault ? { ...fault, kind: 'slow-message', byMs: lastsMs } : { ...fault, forMs: lastsMs }
      visit({
        ...prefix,
        faults: faults.map((one) => (one === fault ? (ended as Fault) : one)),
        open: open.filter(([other]) => other !== index),
        untilUs: restUs,
      })
    }
    if (hasOperation) visit({ ...prefix, startsUs: [...startsUs, restUs], untilUs: restUs })
  }

  visit({ faults: [], open: [], startsUs: [], untilUs: 0, left: deviations })
}
