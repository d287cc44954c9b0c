import { thrownBy, withPlace } from '../../explore/run/asked.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { decodeData } from '../data.ts'
import { type Inspection, listReplicas, type RunState } from '../run/process.ts'
import type { Reading } from './divergence.ts'
import type { findLost } from './exactly-once.ts'
import type { Finding } from './finding.ts'
import { describeThrown } from './invariants.ts'

/** Reads the values of a run's replicas, and their items. */
export class Replicas {
  /** The first error of the `exactlyOnce` callback. It fails the run even if the callback accepts later values. */
  exactlyOnceError: Finding | undefined
  private readonly state: RunState
  /** The value of each replica that has handled no event since it was read. */
  private readonly cache = new Map<NodeId, Inspection<string>>()

  constructor(state: RunState) {
    this.state = state
  }

  /** Makes the next reading call `read` again: on one node, or on all, since a value can change with time alone. */
  forget(node?: NodeId): void {
    if (node === undefined) this.cache.clear()
    else this.cache.delete(node)
  }

  readAll(): Reading[] | Finding {
    const readings: Reading[] = []
    for (const process of listReplicas(this.state)) {
      const { id, role } = process
      const reading = this.cache.get(id) ?? process.read()
      this.cache.set(id, reading)
      if ('thrown' in reading)
        return {
          shape: `read of ${role.name} throws`,
          summary: `read of ${id} threw ${describeThrown(reading.thrown)}`,
          nodes: [id],
        }
      readings.push({ node: id, role: role.name, text: reading.value })
    }
    return readings
  }

  checkItems([reading]: readonly Reading[], check: typeof findLost): Finding | undefined {
    const { exactlyOnce, name } = this.state.definition
    if (exactlyOnce === undefined || reading === undefined) return undefined
    const value = decodeData(reading.text)
    let list: readonly unknown[]
    try {
      list = exactlyOnce(value)
    } catch (error) {
      this.exactlyOnceError ??= describeExactlyOnceError(error, reading)
      return undefined
    }
    if (Array.isArray(list)) return check({ list, valueText: reading.text }, [...this.state.actions.values()])
    throw new UsageError(
      'bad-scenario',
      `${name}: exactlyOnce must return an array, also for the value ${reading.text}.`,
    )
  }
}

function describeExactlyOnceError(error: unknown, { node }: Reading): Finding {
  const { wrong, thrownAt } = thrownBy('exactly once', error)
  return { shape: 'exactlyOnce throws', summary: withPlace(wrong, thrownAt), nodes: [node] }
}
