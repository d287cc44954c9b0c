/** Finds calls that are about something else than the calls before them, such as the refund of another charge. */
import { withoutIds } from '../../../sim/protocols/steps.ts'
import type { AnsweredRequest } from '../../script/traffic.ts'
import { type Argument, argumentsOf, listArguments } from '../data/arguments.ts'

/**
 * Matches the fields that do not relate two calls. A refund of the wrong charge may well have the amount of the right
 * one.
 */
const AMOUNT_FIELD = /amount|cents|price|total|quantity|currency/i
const ID_FIELD = /(?:^|_)id$|[a-z]I[dD]$/
const DATE_OR_SENTENCE = /^\d{4}-\d\d-\d\d|\s/
/** These headers have numbers that could equal a small id by chance. */
const TRANSPORT_HEADERS = new Set(['host', 'date', 'content-length', 'content-type', 'keep-alive', 'user-agent'])

/** The text of each request and its response. Each request is compared with all later ones, but read only once. */
const exchanges = new WeakMap<AnsweredRequest, string>()

/** True if `call` names an id, and none of its values occurs in the earlier requests to its provider or in their responses. */
export function isUnrelatedCall(call: AnsweredRequest, earlier: readonly AnsweredRequest[]): boolean {
  if (earlier.length === 0 || !earlier.every(hasReadableResponse)) return false
  const values = listValues(call)
  if (!values.some(isId)) return false
  const texts = values.map(({ value }) => delimitWords(String(value)))
  return !earlier.some((request) => mentionsAny(request, texts))
}

function mentionsAny(request: AnsweredRequest, texts: readonly string[]): boolean {
  const exchange = exchanges.get(request) ?? readExchange(request)
  exchanges.set(request, exchange)
  return texts.some((text) => exchange.includes(text))
}

function hasReadableResponse({ response }: AnsweredRequest): boolean {
  return response !== undefined && !response.headers.some(([name]) => name === 'content-encoding')
}

function listValues({ path, headers, body }: AnsweredRequest): readonly Argument[] {
  return listArguments(argumentsOf(path, headers['content-type'], body)).filter((argument) => {
    const { field, value } = argument
    if (field[0] === 'path') return isId(argument)
    return typeof value !== 'boolean' && value !== '' && !field.some((name) => AMOUNT_FIELD.test(name))
  })
}

function isId({ field, value }: Argument): boolean {
  if (ID_FIELD.test(field.at(-1)!)) return true
  return typeof value === 'string' && !DATE_OR_SENTENCE.test(value) && withoutIds(value) !== value
}

function readExchange({ path, headers, body, response }: AnsweredRequest): string {
  const fields = [...Object.entries(headers), ...response!.headers].filter(([name]) => !TRANSPORT_HEADERS.has(name))
  const decoded = listArguments(argumentsOf(path, headers['content-type'], body)).map(({ value }) => value)
  const texts = [...decoded, body, ...fields.map(([, value]) => value), Buffer.from(response!.body).toString()]
  return delimitWords(texts.join(' '))
}

/** Puts spaces around each word, so that `ch_1` is not found in `ch_12`. */
function delimitWords(text: string): string {
  return ` ${text} `.replaceAll(/(?:%[\dA-F]{2}|[^a-z\d])+/gi, ' ')
}
