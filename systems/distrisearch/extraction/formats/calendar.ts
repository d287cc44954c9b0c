/** iCalendar and vCard, which share their syntax. */
import ICAL from 'ical.js'
import type { ExtractedText } from '../extracted-text.ts'
import { decodeContentLines } from './content-lines.ts'
import { textOfValue, withoutEmptyLines } from './html.ts'

type Design = typeof ICAL.design.icalendar
/** A property in the form of jCal (RFC 7265). */
type Property = [name: string, parameters: Record<string, unknown>, type: string, ...values: unknown[]]

/** Properties that programs keep for themselves. */
const NOT_SHOWN = new Set(
  `action calscale class created dtstamp exdate exrule last-modified method prodid rdate recurrence-id rev rrule sequence
  transp trigger uid version x-abuid x-ms-ol-design x-wr-relcalid`.split(/\s+/),
)
const SHOWN_PARAMETERS = ['cn', 'label', 'filename', 'x-filename', 'x-title', 'x-address']

/** The values of the events, tasks and contacts, one on each line. */
export async function textOfCalendar(bytes: Buffer, isWhole: boolean): Promise<ExtractedText> {
  const decoded = await decodeContentLines(bytes, isWhole)
  const texts: string[] = []
  let design = ICAL.design.icalendar
  let isInTimeZone = false
  for (const line of decoded.text.split('\n')) {
    const [, boundary, component] = /^\ufeff?(BEGIN|END):(V[A-Z]+)\s*$/.exec(line.toUpperCase()) ?? []
    if (component === 'VTIMEZONE') isInTimeZone = boundary === 'BEGIN'
    if (component === 'VCARD') design = boundary === 'BEGIN' ? ICAL.design.vcard3 : ICAL.design.icalendar
    if (boundary === undefined && !isInTimeZone) texts.push(...lineTexts(line, design))
  }
  return { ...decoded, text: withoutEmptyLines(texts.join('\n')) }
}

/** Lines are parsed one by one, because real files often have an invalid one. Such a line is kept as it is. */
function lineTexts(line: string, design: Design): readonly string[] {
  const property = parseProperty(line, design)
  if (property === undefined) return [textOfValue(unescaped(line))]
  const [name, parameters, type, ...values] = property
  if (NOT_SHOWN.has(name)) return []
  const labels = SHOWN_PARAMETERS.map((parameter) => unescaped(String(parameters[parameter] ?? '')))
  const fields = values.flat(2).map((value) => valueText(value, type))
  return [...labels, textOfValue(fields.filter(Boolean).join(' '))]
}

function parseProperty(line: string, design: Design): Property | undefined {
  // vCard 2.1 omits the name of a parameter, as in `TEL;HOME:`.
  const named = line.replace(/^[^:"]*(?=:)/, (head) => head.replaceAll(/;(?=[\w-]+(?:;|$))/g, ';TYPE='))
  try {
    const property = ICAL.parse.property(named, design) as Property | undefined
    return property !== undefined && isPropertyName(property[0], design) ? property : undefined
  } catch {
    return undefined
  }
}

/** Any other word before a colon is probably part of a description whose line breaks were not escaped. */
function isPropertyName(name: string, design: Design): boolean {
  const isStandard = Object.hasOwn(design.property, name) || Object.hasOwn(ICAL.design.vcard.property, name)
  return isStandard || name.startsWith('x-') || NOT_SHOWN.has(name)
}

function valueText(value: unknown, type: string): string {
  const text = typeof value === 'object' ? Object.values(value ?? {}).join(' ') : String(value)
  if (type === 'date-time') return text.replace('T', ' ').replace(/Z$| ::$/, '')
  const decoded = type === 'text' ? text : unescaped(text)
  // Apple also escapes colons and quotation marks, and wraps the labels that it translates.
  const plain = decoded.replaceAll(/\\(?=[:"])/g, '').replace(/^_\$!<(.*)>!\$_$/, '$1')
  return plain.replace(/^(?:mailto|tel):/i, '')
}

function unescaped(text: string): string {
  return ICAL.design.icalendar.value.text.fromICAL(text)
}
