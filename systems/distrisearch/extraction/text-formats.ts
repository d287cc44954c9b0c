/** Recognises and reads the formats that are stored as text. */
import type { ExtractedText } from './extracted-text.ts'
import { startsLikeJson } from './formats/json-start.ts'
import { plainText } from './formats/plain-text.ts'
import { decodeDocument } from '../../../sim/encoding/text.ts'

type TextFormat = 'plain' | 'html' | 'markdown' | 'json' | 'notebook' | 'xml' | 'calendar'

const BY_TYPE: ReadonlyMap<string, TextFormat> = new Map([
  ...types('md markdown mdx', 'markdown'),
  ...types('html htm xhtml', 'html'),
  ...types('json jsonc jsonl ndjson geojson', 'json'),
  ...types('ipynb', 'notebook'),
])
/** These count only if the content agrees: a `.vcf` file may also hold genetic variants. */
const CALENDAR_TYPES = new Set(['ics', 'ical', 'vcs', 'vcf', 'vcard'])
const XML_TYPES = new Set('xml rss atom rdf opml svg kml gpx xlf xliff resx dita drawio mm'.split(' '))

/** Enough to get past a licence comment to the first element or component. */
const START_BYTES = 4_096

function types(list: string, format: TextFormat): readonly (readonly [string, TextFormat])[] {
  return list.split(' ').map((type) => [type, format])
}

export function textFormatOf(type: string, head: Buffer): TextFormat {
  const start = decodeDocument(head.subarray(0, START_BYTES)).trimStart()
  const byType = BY_TYPE.get(type)
  if (byType !== undefined) return byType
  if (/^BEGIN:V(?:CALENDAR|CARD|EVENT|TODO|JOURNAL)\s/i.test(start)) return 'calendar'
  if (CALENDAR_TYPES.has(type) && /^BEGIN:V/im.test(start)) return 'calendar'
  if (/^<(?:\?xml|rss|feed|svg)\s/.test(start) || (XML_TYPES.has(type) && start.startsWith('<'))) return 'xml'
  return startsLikeJson(start) ? 'json' : 'plain'
}

/** Pictures take up most of a large notebook or address book, so its beginning may have little of its text. */
export function needsWholeFile(format: TextFormat): boolean {
  return format === 'notebook' || format === 'calendar'
}

export async function readTextFormat(format: TextFormat, bytes: Buffer, isWhole: boolean): Promise<ExtractedText> {
  if (format === 'calendar') return (await import('./formats/calendar.ts')).textOfCalendar(bytes, isWhole)
  const plain = await plainText(bytes, isWhole)
  return format === 'plain' ? plain : { ...plain, text: (await READERS[format]())(plain.text) }
}

const READERS = {
  html: async () => (await import('./formats/html.ts')).textOfHtml,
  markdown: async () => (await import('./formats/html.ts')).textOfMarkdown,
  json: async () => (await import('./formats/json.ts')).textOfJson,
  notebook: async () => (await import('./formats/notebook.ts')).textOfNotebook,
  xml: async () => (await import('./formats/xml.ts')).textOfXml,
}
