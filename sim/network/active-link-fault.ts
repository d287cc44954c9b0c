import type { Delay, Fault } from '../faults/faults.ts'
import type { Endpoint } from './endpoint.ts'

/** Of all faults of links those that hit single messages; a partition closes a link for all. */
export type DrawnLinkFault = Extract<
  Fault,
  { readonly kind: 'loss' | 'duplication' | 'delay' | 'reordering' | 'clog' | 'slow-link' | 'bandwidth' | 'corruption' }
>

/**
 * A fault of links that is in force, in one shape for all kinds, as every message asks it whether it is concerned, and
 * how. Faults themselves have a hidden class for each set of fields, and for each V8 would compile anew who reads them.
 */
export interface ActiveLinkFault {
  readonly fault: DrawnLinkFault
  readonly kind: DrawnLinkFault['kind']
  readonly id: number
  readonly from: readonly string[] | undefined
  readonly to: readonly string[] | undefined
  /** By the index of a node, as far as was asked: whether it is among the senders, and among the receivers. */
  readonly ends: number[]
  /** What it is counted as. */
  readonly effect: string
  /** Which messages it hits; 0 where that is not left to chance. */
  readonly probability: number
  /** Each of these belongs to one kind; the others have what changes nothing. */
  readonly delay: Delay
  readonly withinMs: number
  readonly factor: number
  readonly bytesPerSecond: number
}

const NO_DELAY: Delay = { shape: 'constant', ms: 0 }

export function inForce(fault: DrawnLinkFault): ActiveLinkFault {
  const { kind, id, from, to } = fault
  return {
    fault,
    kind,
    id,
    from,
    to,
    ends: [],
    effect: kind === 'delay' ? `delay-${fault.delay.shape}` : kind,
    probability: 'probability' in fault ? fault.probability : 0,
    delay: kind === 'delay' ? fault.delay : NO_DELAY,
    withinMs: kind === 'reordering' ? fault.withinMs : 0,
    factor: kind === 'slow-link' ? fault.factor : 1,
    bytesPerSecond: kind === 'bandwidth' ? fault.bytesPerSecond : Infinity,
  }
}

/** True where the fault concerns what goes from one node to the other. */
export function touches(fault: ActiveLinkFault, sender: Endpoint, receiver: Endpoint): boolean {
  return (endsOf(fault, sender) & SENDS) !== 0 && (endsOf(fault, receiver) & RECEIVES) !== 0
}

const UNKNOWN = -1
const SENDS = 1
const RECEIVES = 2

function endsOf(fault: ActiveLinkFault, node: Endpoint): number {
  const known = node.index < fault.ends.length ? fault.ends[node.index]! : UNKNOWN
  return known === UNKNOWN ? lookUp(fault, node) : known
}

function lookUp({ from, to, ends }: ActiveLinkFault, { id, index }: Endpoint): number {
  while (ends.length <= index) ends.push(UNKNOWN)
  return (ends[index] = (from?.includes(id) === false ? 0 : SENDS) | (to?.includes(id) === false ? 0 : RECEIVES))
}
