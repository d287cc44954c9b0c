import type { StepKind } from '../../explore/scenario/survey.ts'
import { stepWords } from '../../sim/faults/step-aims.ts'
import type { CallSite } from '../../sim/process/call-site.ts'

export interface NamedKind extends StepKind {
  readonly label: string
  /** Whether each node takes it only once with each peer, and not because of an action. */
  readonly isOfStart: boolean
}

/** For example `customer to shop: POST /orders (client.ts:16)`. */
export function describeKind(aim: StepKind['aim'], site: CallSite | undefined): string {
  const { role, peerRole } = aim
  const who = peerRole === undefined ? role : `${role} to ${peerRole}`
  // A kind of the survey that has no site of its own stands for several.
  const isAtOneSite = site !== undefined && site.number === aim.site
  return `${who}: ${stepWords(aim)}${isAtOneSite ? ` (${site.label})` : ''}`
}
