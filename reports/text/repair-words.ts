import type { History } from '../../checks/history.ts'
import type { Repair, Violation } from '../../checks/verdict.ts'
import type { HistoryExplanation, MissedWrite, NodeEvent, SupportedRepair } from '../../explore/explain/explanation.ts'
import { inputWords } from './data.ts'

/** More alternatives than this would not fit on the last screen, and would tell the reader nothing. */
const MAX_ALTERNATIVES = 5

type NameOf = (operation: number) => string

/** Calls the operations in conflict T1, T2 and so on, and the others by their client and input. */
export function nameOperations({ operations }: Violation, history: History): NameOf {
  return (id) => {
    if (operations.includes(id)) return `T${operations.indexOf(id) + 1}`
    const { process, input } = history.find((operation) => operation.id === id)!
    // A bare number would read as a part of the input.
    const client = /^\d+$/.test(process) ? `process ${process}:` : process
    return `"${client} ${inputWords(input)}"`
  }
}

export function describeRepairs(repairs: readonly Repair[], nameOf: NameOf): string {
  const shown = repairs.slice(-MAX_ALTERNATIVES).map((repair) => describeRepair(repair, nameOf))
  const omitted = repairs.length - shown.length
  return [...shown, ...(omitted > 0 ? [`one of ${omitted} more`] : [])].join(', or ')
}

function describeRepair({ kind, operation, owner }: Repair, nameOf: NameOf): string {
  const name = nameOf(operation)
  switch (kind) {
    case 'twice':
      return `${name} took effect twice`
    case 'lost':
      return `${name} was acknowledged and lost`
    case 'failed':
      return `${name} failed and yet took effect`
    case 'stale':
      return `${name} read stale data`
    case 'misdirected':
      return `${name} got the reply to ${nameOf(owner!)}`
  }
}

/** States a cause only if the trace supports exactly one repair. */
export function describeExplanation({ repairs, supported, missed, error }: HistoryExplanation, nameOf: NameOf): string {
  if (error !== undefined) return `Not determined, because the model threw for a changed history: ${error}`
  const withEvidence = supported.map(
    (one) => `${describeRepair(one.repair, nameOf)}: ${describeEvidence(one, nameOf)}.`,
  )
  if (supported.length === 1) return withEvidence[0]!
  if (supported.length > 1) return `The trace supports more than one. ${withEvidence.join(' Or ')}`
  const path = missed === undefined ? '' : ` ${describeMissedWrite(missed, nameOf)}.`
  return `Not certain. Possibly ${describeRepairs(repairs, nameOf)}.${path}`
}

function describeEvidence({ repair, evidence }: SupportedRepair, nameOf: NameOf): string {
  const name = nameOf(repair.operation)
  switch (evidence.kind) {
    case 'repeated': {
      const [first, second] = evidence.arrivals
      if (first.node !== second.node) return `${name} reached ${at(first)} and ${at(second)}, and both wrote`
      const effect = evidence.effect === 'wrote' ? 'wrote both times' : 'gave two different answers'
      return `${name} reached ${first.node} twice (#${first.event}, #${second.event}), and ${first.node} ${effect}`
    }
    case 'written':
      return `${name} reached ${at(evidence.arrival)}, which wrote`
    case 'early reply':
      return `${at(evidence.answered)} sent that reply before ${name} began`
    case 'shared reply':
      return `${at(evidence.answered)} sent the same result for both`
    case 'missed':
      return describeMissedWrite(evidence, nameOf)
  }
}

function describeMissedWrite(
  { write, reader, answered, arrivals, isStored, crash, unheardAcknowledgement }: MissedWrite,
  nameOf: NameOf,
): string {
  const path = `${nameOf(write)} ${isStored ? 'was written by' : 'reached'} ${arrivals.map(at).join(' and ')}`
  const answer = `answered ${nameOf(reader)} (#${answered.event}) without it`
  if (unheardAcknowledgement !== undefined)
    return `${at(unheardAcknowledgement)} acknowledged ${nameOf(write)}, but ${answered.node} had not heard of that, and ${answer}`
  if (crash !== undefined) return `${path}, but ${answered.node} crashed (#${crash}), and then ${answer}`
  const hadIt = arrivals.some(({ node }) => node === answered.node)
  return `${path}, ${hadIt ? 'and yet' : 'but'} ${answered.node} ${answer}`
}

function at({ node, event }: NodeEvent): string {
  return `${node} (#${event})`
}
