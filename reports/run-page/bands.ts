import type { Fault } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { kindWords } from '../text/fault-words.ts'

/** The range of events during which a fault was active or a node was down. */
export interface Band {
  readonly words: string
  readonly from: number
  /** The last event of the run if it never ended. */
  readonly to: number
  /** The affected nodes, or empty for all. For a partition, those outside its largest group. */
  readonly nodes: readonly number[]
}

export const MAX_BANDS = 2000

export function bandsOf({ events }: Trace, numberOf: (node: NodeId) => number): readonly Band[] {
  const open = new Map<number, TraceEvent>()
  const down = new Map<NodeId, number>()
  const bands: Band[] = []
  const end = (event: TraceEvent, to: number): void => {
    const nodes = concerned(event.body as Fault | undefined, event.node).map(numberOf)
    bands.push({ words: kindWords(event.label), from: event.number, to, nodes })
  }
  for (const event of events) {
    if (event.kind === 'crash' && event.node !== undefined) down.set(event.node, event.number)
    const since = event.node === undefined ? undefined : down.get(event.node)
    if (event.kind === 'start' && since !== undefined) {
      bands.push({ words: `${event.node} is down`, from: since, to: event.number, nodes: [] })
      down.delete(event.node!)
    }
    if (event.fault === undefined) continue
    if (event.kind === 'fault') open.set(event.fault, event)
    const begun = open.get(event.fault)
    if (event.kind !== 'heal' || begun === undefined) continue
    end(begun, event.number)
    open.delete(event.fault)
  }
  for (const [node, from] of down) bands.push({ words: `${node} is down`, from, to: events.length, nodes: [] })
  for (const event of open.values()) end(event, lasts(event.body as Fault | undefined) ? events.length : event.number)
  return bands.sort((a, b) => a.from - b.from).slice(0, MAX_BANDS)
}

function lasts(fault: Fault | undefined): boolean {
  return fault !== undefined && ('forMs' in fault || fault.forGood === true)
}

function concerned(fault: Fault | undefined, node: NodeId | undefined): readonly NodeId[] {
  if (fault !== undefined && 'groups' in fault) {
    const [largest] = [...fault.groups].sort((a, b) => b.length - a.length)
    return fault.groups.filter((group) => group !== largest).flat()
  }
  if (fault?.kind === 'one-way-partition') return fault.from
  return node === undefined ? [] : [node]
}
