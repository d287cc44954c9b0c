/**
 * Validates against OpenTelemetry's protocol buffers (trace.proto, common.proto, resource.proto) in the OTLP JSON
 * encoding: ids are hex strings, 64-bit integers are decimal strings, and enums are numbers.
 */
type Check = (value: unknown) => boolean
type Fields = Readonly<Record<string, Check>>

const text: Check = (value) => typeof value === 'string'
const longNumber: Check = (value) => typeof value === 'string' && /^\d+$/.test(value)
const identifier =
  (bytes: number): Check =>
  (value) =>
    typeof value === 'string' && new RegExp(`^[0-9a-f]{${2 * bytes}}$`).test(value) && /[^0]/.test(value)
const oneOf =
  (max: number): Check =>
  (value) =>
    Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max
const listOf =
  (fields: Fields): Check =>
  (value) =>
    Array.isArray(value) && value.every(message(fields))

function message(fields: Fields): Check {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(value).every(([name, item]) => Object.hasOwn(fields, name) && fields[name]!(item))
}

const ANY_VALUE = message({ stringValue: text, intValue: longNumber })
const attributes = listOf({ key: (value) => text(value) && value !== '', value: ANY_VALUE })
const LINK = { traceId: identifier(16), spanId: identifier(8) }
const SPAN: Fields = {
  ...LINK,
  parentSpanId: identifier(8),
  name: (value) => text(value) && value !== '',
  kind: oneOf(5),
  startTimeUnixNano: longNumber,
  endTimeUnixNano: longNumber,
  attributes,
  events: listOf({ timeUnixNano: longNumber, name: text, attributes }),
  links: listOf(LINK),
  status: message({ message: text, code: oneOf(2) }),
}

/** True for the `TracesData` of OTLP. */
export const isTracesData: Check = message({
  resourceSpans: listOf({
    resource: message({ attributes }),
    scopeSpans: listOf({ scope: message({ name: text, version: text }), spans: listOf(SPAN) }),
  }),
})

export interface OtlpSpan {
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string
  readonly name: string
  readonly startTimeUnixNano: string
  readonly endTimeUnixNano: string
  readonly links?: readonly { readonly spanId: string }[]
}

interface TracesData {
  readonly resourceSpans: readonly { readonly scopeSpans: readonly { readonly spans: readonly OtlpSpan[] }[] }[]
}

export function spansOf(document: TracesData): readonly OtlpSpan[] {
  return document.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans))
}
