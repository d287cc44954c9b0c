/** Presents a request as a client would send it over the network, however the test has passed it to the application. */
import { decompressed } from '../entries/bodies.ts'
import type { Answer, Entry, Original } from '../entries/originals.ts'
import { fromBase64 } from '../protocol.ts'
import { LIMITS } from '../../journeys/format/journey.ts'
import type { CapturedExchange, Omission } from './protocol.ts'

export type WireForm = Pick<
  CapturedExchange,
  'method' | 'target' | 'headers' | 'bodyBase64' | 'status' | 'responseHeaders' | 'responseText' | 'pattern'
>

type Source = Pick<Original, 'entry' | 'pattern' | 'routerPattern'>
type Parameters = Readonly<Record<string, string | readonly string[] | undefined>>

/** `[id]`, `[...path]` or `[[...path]]` in the path of a Next.js route. */
const DYNAMIC_SEGMENT = /^\[+(\.\.\.)?([^\]]+)\]+$/
const NOT_MODIFIED = 304

export async function wireFormOf(
  { entry, pattern, routerPattern }: Source,
  answer: Answer,
): Promise<WireForm | Omission> {
  const { request, response, obstacle } = answer
  const sent = fromBase64(request.body)
  if (obstacle?.kind === 'large body' || sent.length > LIMITS.bodyBytes) return 'large body'
  const body = decompressed(sent, request.headers)
  if (body === undefined || !request.path.startsWith('/')) return 'undecodable body'
  const form: WireForm = {
    method: request.method,
    target: request.path,
    headers: request.headers,
    bodyBase64: body.toString('base64'),
    status: response.status === NOT_MODIFIED ? 200 : response.status,
    responseHeaders: response.headers,
    responseText: fromBase64(response.body).toString(),
    pattern: routerPattern ?? pattern,
  }
  if (entry.kind === 'procedure') return procedureForm(form, entry)
  if (entry.kind !== 'handler') return form
  return entry.isImitation ? 'imitated request' : await handlerForm(form, entry)
}

async function handlerForm(form: WireForm, { host, context }: Extract<Entry, { kind: 'handler' }>): Promise<WireForm> {
  const hasHost = form.headers.some(([name]) => name === 'host')
  const headers = hasHost ? form.headers : [['host', host] as const, ...form.headers]
  if (context === undefined) return { ...form, headers }
  // Next.js routes by the file, so a test may give a handler any URL.
  const [path = '', search = ''] = form.target.split(/(?=\?)(.*)/s)
  const [given] = await Promise.allSettled([context.params as Parameters | undefined])
  const parameters = (given.status === 'fulfilled' && given.value) || {}
  const ownSegments = path.split('/')
  const parts = form.pattern!.split('/')
  const segments = parts.flatMap((part, at) => {
    const [, isRest, name] = DYNAMIC_SEGMENT.exec(part) ?? []
    if (name === undefined) return part
    const value = parameters[name]
    if (value !== undefined) return [value].flat().map((item) => encodeURIComponent(item))
    return ownSegments.slice(at, isRest === undefined ? at + 1 : undefined)
  })
  const pattern = form.pattern!.includes('...')
    ? undefined
    : parts.map((part) => part.replace(DYNAMIC_SEGMENT, ':$2')).join('/')
  return { ...form, headers, pattern, target: (segments.join('/') || '/') + search }
}

/** This is the format of tRPC's `httpLink`. */
function procedureForm(
  form: WireForm,
  { input, transformer }: Extract<Entry, { kind: 'procedure' }>,
): WireForm | Omission {
  const output: unknown = form.responseText === '' ? undefined : JSON.parse(form.responseText)
  let [inputText, data]: [string | undefined, unknown] = [undefined, output]
  try {
    inputText = JSON.stringify(transformer === undefined ? input : transformer.input.serialize(input))
    if (transformer !== undefined) data = transformer.output.serialize(output)
  } catch {
    // No client could send it, as it has a cycle or a bigint.
    return 'undecodable body'
  }
  const responseText = JSON.stringify(form.status === 200 ? { result: { data } } : { error: data })
  if (form.method !== 'GET')
    return { ...form, responseText, bodyBase64: Buffer.from(inputText ?? '').toString('base64') }
  const search = inputText === undefined ? '' : `?input=${encodeURIComponent(inputText)}`
  return { ...form, responseText, target: form.target + search, headers: [], bodyBase64: '' }
}
