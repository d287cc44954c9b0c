import { isRegExp } from 'node:util/types'
import type { SourceLine } from '../../sim/machine/kernel.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { type StepRequest, withoutIds } from '../../sim/protocols/steps.ts'
import { aFlag, aText, type Check, fits, record, wholeFrom } from '../../sim/validation/checked.ts'
import { accessOfRequests, type DataAccess, type StoreRequest, strongest } from '../../stores/contract/data-access.ts'
import type { Message } from './traffic.ts'
import type { StepFilter, StepSelector } from './types.ts'

/** A point in a run at which a fault can happen. */
export interface Step {
  /** Identifies the step in replay tokens. To stay stable it has no replica names, data values or report wording. */
  readonly id: string
  readonly kind: 'request' | 'response' | 'file' | 'sleep'
  /** The service that makes the request and the one that answers it, also for a response. */
  readonly from: string
  readonly to: string
  readonly request: StepRequest
  /** The process at which the message arrives, or at which the step happens. */
  readonly node: SimulatedNode
  readonly message?: Message
  /** The line that caused the step. Set only in a traced run, once the current event has ended. */
  readonly source?: SourceLine | undefined
}

export function messageStep(message: Message, node: SimulatedNode): Step {
  const { link, call, isResponse } = message
  const { from, to } = link
  const id = `${from}${isResponse ? '<' : '>'}${to}${message.calls.length === 0 ? '+' : ''} ${call.key}`
  return { id, kind: isResponse ? 'response' : 'request', from, to, request: call, node, message, source: call.source }
}

export function fileStep(
  service: string,
  node: SimulatedNode,
  path: string,
  source: SourceLine | undefined,
  verb = 'write',
): Step {
  const request = { label: `${verb} ${path}`, key: `${verb} ${withoutIds(path)}`, effect: 'commit' } as const
  return { id: `${service} ${request.key}`, kind: 'file', from: service, to: service, request, node, source }
}

export function sleepStep(service: string, node: SimulatedNode): Step {
  const request = { label: 'sleep', key: 'sleep', effect: 'routine' } as const
  return { id: `${node.id} sleep`, kind: 'sleep', from: service, to: service, request, node }
}

/** The same for a request and its response, such as `api -> db: INSERT INTO orders`. */
export function stepName({ from, to, request, message }: Step): string {
  return `${message === undefined ? from : `${from} -> ${to}`}: ${request.name ?? request.key}`
}

function isPattern(value: unknown): value is string | RegExp {
  return typeof value === 'string' || isRegExp(value)
}

export const aPattern = fits("a string such as 'POST /charges', or a regular expression", isPattern)
const aFilter = record({ optional: { request: aPattern, from: aText, to: aText, response: aFlag, nth: wholeFrom(1) } })
export const aSelector: Check = (value) => (typeof value === 'object' && !isRegExp(value) ? aFilter : aPattern)(value)

export function filterOf(selector: StepSelector): StepFilter {
  return isPattern(selector) ? { request: selector } : selector
}

/** Returns a predicate, which must see each step once because it counts them for `nth`. */
export function matcherOf({ request: pattern, from, to, response, nth }: StepFilter): (step: Step) => boolean {
  const counts = { request: 0, response: 0, file: 0, sleep: 0 }
  const isNamed = (name = ''): boolean =>
    typeof pattern === 'string' ? name === pattern || name.startsWith(`${pattern} `) : name.search(pattern!) >= 0
  return (step) => {
    const { message, kind, node } = step
    if (response !== undefined && response !== (kind === 'response')) return false
    if (from !== undefined && from !== step.from && from !== (message?.link.client ?? node.id)) return false
    if (to !== undefined && to !== step.to && to !== (message?.link.server ?? node.id)) return false
    const names = [step.request, ...(message?.calls ?? [])].flatMap(({ label, key, name = key }) => [label, key, name])
    if (pattern !== undefined && !names.some(isNamed)) return false
    return nth === undefined || (message?.calls.length !== 0 && ++counts[kind] === nth)
  }
}

export function isIsolated({ message }: Step): boolean {
  const statements: readonly Partial<StoreRequest>[] = message?.calls.filter(({ effect }) => effect !== 'routine') ?? []
  return statements.length > 0 && statements.every((statement) => statement.isIsolated?.() === true)
}

/** Combines what the requests of a step say with what the server observed, which is complete once they are answered. */
export function accessOf({ request, message }: Step): DataAccess {
  const requests = message === undefined || message.calls.length === 0 ? [request] : message.calls
  return accessOfRequests(requests)
}

/** The effect by which faults are chosen. What the text suggests still counts, as more faults can do no harm. */
export function effectOf(step: Step): StepRequest['effect'] {
  return strongest([step.request.effect, accessOf(step).effect])
}
