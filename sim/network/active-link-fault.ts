import { type Delay, type Fault, type MessageSelector, selectorOf } from '../faults/faults.ts'
import type { Endpoint } from './endpoint.ts'

/** The link faults that are evaluated for each message. Partitions instead close the whole link. */
export type DrawnLinkFault = Extract<
  Fault,
  {
    readonly kind:
      | 'loss'
      | 'duplication'
      | 'delay'
      | 'reordering'
      | 'clog'
      | 'slow-link'
      | 'bandwidth'
      | 'fragment-loss'
      | 'corruption'
  }
>

/**
 * An active link fault, normalized to one object shape because it is read for every message. The original faults have a
 * hidden class for each set of fields, and each new one would make V8 deoptimize the reader.
 */
export interface ActiveLinkFault {
  readonly fault: DrawnLinkFault
  readonly kind: DrawnLinkFault['kind']
  readonly id: number
  readonly from: readonly string[] | undefined
  readonly to: readonly string[] | undefined
  readonly select: MessageSelector | undefined
  /** A lazily filled cache of `SENDS` and `RECEIVES` flags, by node index. */
  readonly ends: number[]
  /** The name under which its effects are counted. */
  readonly effect: string
  /** The probability that it affects a message. 0 for kinds that are not probabilistic. */
  readonly probability: number
  /** Each of the remaining fields applies to one kind, and has a neutral value for the others. */
  readonly delay: Delay
  readonly withinMs: number
  readonly factor: number
  readonly bytesPerSecond: number
  readonly aboveBytes: number
}

const NO_DELAY: Delay = { shape: 'constant', ms: 0 }

export function toActiveFault(fault: DrawnLinkFault): ActiveLinkFault {
  const { kind, id, from, to } = fault
  return {
    fault,
    kind,
    id,
    from,
    to,
    select: selectorOf(fault),
    ends: [],
    effect: kind === 'delay' ? `delay-${fault.delay.shape}` : kind,
    probability: 'probability' in fault ? fault.probability : 0,
    delay: kind === 'delay' ? fault.delay : NO_DELAY,
    withinMs: kind === 'reordering' ? fault.withinMs : 0,
    factor: kind === 'slow-link' ? fault.factor : 1,
    bytesPerSecond: kind === 'bandwidth' ? fault.bytesPerSecond : Infinity,
    aboveBytes: kind === 'fragment-loss' ? fault.aboveBytes : Infinity,
  }
}

/** Whether the fault applies to the link from `sender` to `receiver`. */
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
