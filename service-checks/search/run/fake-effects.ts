/** Turns the requests and mails that a fake has received into rows, so that they are compared like stored data. */
import type { UncountedReason } from '../../results/excuses.ts'
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { digestOf } from '../../script/mail.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { AnsweredRequest } from '../../script/traffic.ts'
import type { ReceivedMail } from '../../script/types.ts'
import { type Argument, argumentsOf, listArguments } from '../data/arguments.ts'
import { MAILS } from '../data/paths.ts'
import type { TableChanges, UncountedCall } from '../data/trial.ts'
import { isUnrelatedCall } from './unrelated-calls.ts'

/** One effect on the outside system. `route` is its table, such as `POST /charges`. */
export interface FakeEffect {
  readonly route: string
  readonly row: StoredRow
  readonly isUnrelated?: true
}

export interface Received {
  readonly tables: Readonly<Record<string, TableChanges>>
  readonly uncountedCalls: readonly UncountedCall[]
}

export interface SortedCalls {
  readonly effects: readonly FakeEffect[]
  readonly uncounted: readonly { readonly route: string; readonly reason: UncountedReason }[]
}

const PARAMETER_KEY_NAMES = ['messagededuplicationid', 'clientrequesttoken', 'clienttoken']
/**
 * The names under which public APIs take an idempotency key, in lower case and without separators. In another place they
 * mean something else: a header `client-token` is a credential, and a field `webhookId` names a subscription.
 */
const KEY_NAMES: Readonly<Record<string, readonly string[]>> = {
  headers: ['paypalrequestid', 'repeatabilityrequestid', 'webhookid', 'svixid'],
  query: [...PARAMETER_KEY_NAMES, 'requestid'],
  body: PARAMETER_KEY_NAMES,
}
const READING_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])
const OVERWRITING_METHODS = new Set(['PUT', 'DELETE'])

function normalized(name: string): string {
  return name.toLowerCase().replaceAll(/[-_]/g, '')
}

function isDeclaredKey({ field }: Argument, ownKeyNames: readonly string[]): boolean {
  return ownKeyNames.map(normalized).includes(normalized(field.at(-1)!))
}

/** The field of the argument begins with `headers`, `query` or `body`. */
export function isIdempotencyKey(argument: Argument, ownKeyNames: readonly string[]): boolean {
  const { field, value } = argument
  if (['', 'true', 'false'].includes(String(value))) return false
  const name = normalized(field.at(-1)!)
  return name.includes('idempoten') || KEY_NAMES[field[0]!]!.includes(name) || isDeclaredKey(argument, ownKeyNames)
}

/**
 * Reads and calls that were answered with 4xx have no effect. Of the calls that share an idempotency key the first
 * counts, and of the PUT or DELETE calls to one resource the last. `ownKeyNames` is the option `idempotencyKeys`.
 */
export function sortCalls(requests: readonly AnsweredRequest[], ownKeyNames: readonly string[]): SortedCalls {
  const uncounted: SortedCalls['uncounted'][number][] = []
  const effects = new Map<string | number, FakeEffect>()
  const routes = requests.map(({ method, path }) => httpStep(method, path).key)
  for (const [index, { method, path: target, headers, body: text, status = 200 }] of requests.entries()) {
    if (status >= 400 && status < 500) continue
    const route = routes[index]!
    if (READING_METHODS.has(method)) {
      uncounted.push({ route, reason: 'reading call' })
      continue
    }
    const { path, query, body } = argumentsOf(target, headers['content-type'], text)
    const keys = listArguments({ headers, query, body }).filter((one) => isIdempotencyKey(one, ownKeyNames))
    const step = httpStep(method, target)
    const row = {
      ...(step.key !== step.label && { path: path.join('/') }),
      ...(target.includes('?') && { query }),
      ...(text !== '' && { body: body ?? text }),
    }
    const earlier = requests.slice(0, index).filter((_, position) => routes[position] !== step.key)
    const effect: FakeEffect = {
      route: step.key,
      row,
      ...(isUnrelatedCall(requests[index]!, earlier) && { isUnrelated: true }),
    }
    if (keys.length > 0) {
      const identity = JSON.stringify([method, path, keys.map(({ value }) => value)])
      if (!effects.has(identity)) effects.set(identity, effect)
      else if (!keys.some((key) => isDeclaredKey(key, ownKeyNames)))
        uncounted.push({ route, reason: 'idempotency key' })
    } else {
      const identity = OVERWRITING_METHODS.has(method) ? JSON.stringify([method, target]) : index
      if (effects.has(identity)) uncounted.push({ route, reason: 'overwriting call' })
      effects.set(identity, effect)
    }
  }
  return { effects: [...effects.values()], uncounted }
}

/** What a provider has received, as tables, and the calls that a guess leaves out of them. */
export function describeReceived(
  service: string,
  requests: readonly AnsweredRequest[],
  mails: readonly ReceivedMail[],
  ownKeyNames: readonly string[],
): Received {
  const sorted = [sortCalls(requests, ownKeyNames), sortMails(mails, ownKeyNames)]
  const effects = sorted.flatMap((calls) => calls.effects)
  const uncounted = sorted.flatMap((calls) => calls.uncounted)
  return {
    tables: tabulateEffects(service, effects),
    uncountedCalls: uncounted.map(({ route, reason }) => ({ table: `${service}/${route}`, reason })),
  }
}

export function joinReceived(all: readonly Received[]): Received {
  return {
    tables: Object.fromEntries(all.flatMap(({ tables }) => Object.entries(tables))),
    uncountedCalls: all.flatMap(({ uncountedCalls }) => uncountedCalls),
  }
}

/** Every mail counts, even with an old Message-ID, unless it has a header by which its provider deduplicates. */
function sortMails(mails: readonly ReceivedMail[], ownKeyNames: readonly string[]): SortedCalls {
  const keyNames = new Set(ownKeyNames.map(normalized))
  const isDeclared = (name: string): boolean => keyNames.has(normalized(name))
  const isKey = (name: string): boolean => name.includes('idempoten') || isDeclared(name)
  const uncounted: SortedCalls['uncounted'][number][] = []
  const effects = new Map<string | number, FakeEffect>()
  for (const [index, { from, to, subject, text, html, headers, attachments }] of mails.entries()) {
    const keys = Object.entries(headers).filter(([name, value]) => isKey(name) && value !== '')
    const identity = keys.length > 0 ? JSON.stringify(keys) : index
    const files = attachments.map(({ filename = '', content }) => ({ filename, content: digestOf(content) }))
    const row = {
      from,
      to: [...to].sort().join(', '),
      subject,
      ...(text !== undefined && { text: text.trimEnd() }),
      ...(html !== undefined && { html: html.trimEnd() }),
      ...(files.length > 0 && { attachments: files }),
    }
    if (!effects.has(identity)) effects.set(identity, { route: MAILS, row })
    else if (!keys.some(([name]) => isDeclared(name))) uncounted.push({ route: MAILS, reason: 'mail key' })
  }
  return { effects: [...effects.values()], uncounted }
}

export function tabulateEffects(service: string, effects: readonly FakeEffect[]): Record<string, TableChanges> {
  const tables: Record<string, TableChanges> = {}
  for (const [route, group] of Map.groupBy(effects, (effect) => effect.route)) {
    const unrelatedCalls = group.filter(({ isUnrelated }) => isUnrelated).length
    const added = group.map(({ row }) => row)
    tables[`${service}/${route}`] = { key: [], removed: [], added, ...(unrelatedCalls > 0 && { unrelatedCalls }) }
  }
  return tables
}
