/** Recognises exports of logs, traces and metrics by their protocols. Every request makes them, and none is its effect. */
import { parsedIfJson } from '../../search/data/values.ts'
import { headerOf, type HttpMessage } from '../../../sim/protocols/http.ts'

type Call = Pick<Extract<HttpMessage, { type: 'request' }>, 'path' | 'headers' | 'body'>

const LOKI_PATH = /\/loki\/api\/v1\/push$/
const SENTRY_PATH = /\/api\/\d+\/envelope\/$/
const OTLP_PATH = /\/v1\/(?:traces|metrics|logs)$/
const OTLP_FIELDS = new Set(['resourceSpans', 'resourceMetrics', 'resourceLogs'])

export function isTelemetry({ path: target, headers, body }: Call): boolean {
  const path = target.split('?')[0]!
  if (LOKI_PATH.test(path) || SENTRY_PATH.test(path)) return true
  if (OTLP_PATH.test(path) && headerOf(headers, 'content-type') === 'application/x-protobuf') return true
  // A collector behind a proxy can have any path.
  const json = parsedIfJson(Buffer.from(body).toString())
  const fields = typeof json === 'object' && json !== null ? Object.entries(json) : []
  if (fields.length !== 1) return false
  const [name, list] = fields[0]!
  if (!Array.isArray(list) || list.length === 0) return false
  return OTLP_FIELDS.has(name) || (name === 'streams' && list.every(isLokiStream))
}

function isLokiStream(entry: { readonly stream?: unknown; readonly values?: unknown } | null): boolean {
  return typeof entry?.stream === 'object' && Array.isArray(entry.values)
}
