/** Turns the requests and mails that a fake has received into rows, so that they are compared like stored data. */
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { digestOf } from '../../script/mail.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { AnsweredRequest } from '../../script/traffic.ts'
import type { ReceivedMail } from '../../script/types.ts'
import { argumentsOf, listArguments } from '../data/arguments.ts'
import { groupBy } from '../data/lists.ts'
import { MAILS } from '../data/paths.ts'
import type { TableChanges } from '../data/trial.ts'
import { isUnrelatedCall } from './unrelated-calls.ts'

/** One effect on the outside system. `route` is its table, such as `POST /charges`. */
export interface FakeEffect {
  readonly route: string
  readonly row: StoredRow
  readonly isUnrelated?: true
}

/**
 * The names under which public APIs take an idempotency key, in lower case and without separators. Any name that
 * contains "idempoten" is one too. `requestId` counts only in a query: as a header or field it is for tracing.
 */
const KEY_NAMES = [
  'paypalrequestid',
  'repeatabilityrequestid',
  'messagededuplicationid',
  'clientrequesttoken',
  'clienttoken',
  'webhookid',
  'svixid',
]
const QUERY_KEY_NAME = 'requestid'
const READING_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])
const OVERWRITING_METHODS = new Set(['PUT', 'DELETE'])

function normalized(name: string): string {
  return name.toLowerCase().replaceAll(/[-_]/g, '')
}

export function isIdempotencyKey(field: string, ownKeyNames: readonly string[]): boolean {
  const name = normalized(field)
  return name.includes('idempoten') || [...KEY_NAMES, ...ownKeyNames.map(normalized)].includes(name)
}

/**
 * Reads and calls that were answered with 4xx have no effect. Of the calls that share an idempotency key the first
 * counts, and of the PUT or DELETE calls to one resource the last. `ownKeyNames` is the option `idempotencyKeys`.
 */
export function fakeEffects(
  requests: readonly AnsweredRequest[],
  ownKeyNames: readonly string[],
): readonly FakeEffect[] {
  const effects = new Map<string | number, FakeEffect>()
  const routes = requests.map(({ method, path }) => httpStep(method, path).key)
  for (const [index, { method, path: target, headers, body: text, status = 200 }] of requests.entries()) {
    if (READING_METHODS.has(method) || (status >= 400 && status < 500)) continue
    const { path, query, body } = argumentsOf(target, headers['content-type'], text)
    const keys = listArguments({ headers, query, body }).filter(({ field, value }) => {
      const name = normalized(field.at(-1)!)
      const isQueryKey = field[0] === 'query' && name === QUERY_KEY_NAME
      return value !== '' && (isIdempotencyKey(name, ownKeyNames) || isQueryKey)
    })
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
    } else effects.set(OVERWRITING_METHODS.has(method) ? JSON.stringify([method, target]) : index, effect)
  }
  return [...effects.values()]
}

/** Every mail counts, even with an old Message-ID, unless it has a header by which its provider deduplicates. */
export function mailEffects(mails: readonly ReceivedMail[], ownKeyNames: readonly string[]): readonly FakeEffect[] {
  const keyNames = new Set(ownKeyNames.map(normalized))
  const isKey = (name: string): boolean => name.includes('idempoten') || keyNames.has(normalized(name))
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
  }
  return [...effects.values()]
}

export function tabulateEffects(service: string, effects: readonly FakeEffect[]): Record<string, TableChanges> {
  const tables: Record<string, TableChanges> = {}
  for (const [route, group] of groupBy(effects, (effect) => effect.route)) {
    const unrelatedCalls = group.filter(({ isUnrelated }) => isUnrelated).length
    const added = group.map(({ row }) => row)
    tables[`${service}/${route}`] = { key: [], removed: [], added, ...(unrelatedCalls > 0 && { unrelatedCalls }) }
  }
  return tables
}
