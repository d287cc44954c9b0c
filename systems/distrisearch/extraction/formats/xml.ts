import { Parser } from 'htmlparser2'
import { LARGEST_DOCUMENT_BYTES, SOFT_HYPHEN, Unreadable } from '../extracted-text.ts'
import { textOfDrawio } from './drawio.ts'
import { textOfHtml, textOfValue, withoutEmptyLines } from './html.ts'
import { officeText, openDocumentPartText } from './office.ts'

/** Vocabularies that have a reader of their own, by the namespace of the root element, or its name if it has none. */
const READERS: ReadonlyMap<string | undefined, (xml: string) => string> = new Map([
  ['mxfile', textOfDrawio],
  ['http://www.w3.org/1999/xhtml', textOfHtml],
  ['http://schemas.microsoft.com/office/word/2003/wordml', officeText],
  ['http://schemas.microsoft.com/office/2006/xmlPackage', officeText],
  ['http://schemas.openxmlformats.org/wordprocessingml/2006/main', officeText],
  ['urn:oasis:names:tc:opendocument:xmlns:office:1.0', openDocumentPartText],
])

/** Elements that format a part of a line, in XHTML, DocBook, TEI, JATS, FictionBook, SVG and Excel's XML. */
const FORMATTING = new Set('b bold em emph emphasis font hi i italic sc span strong tspan u'.split(' '))
/** Elements whose content is code or an encoded picture. */
const NOT_SHOWN = new Set(['binary', 'bindata'])
const NOT_SHOWN_IN_SVG = new Set(['style', 'script'])
const SHOWN_SVG_ATTRIBUTES = new Set(['aria-label', 'title', 'xlink:title'])
const MARKUP_ATTRIBUTE = /^xmlns(?::|$)|^style$|schemaLocation$/i

const DOCTYPE_WITH_DECLARATIONS = /<!DOCTYPE[^[>]*\[[^]*?\]\s*>/
const ENTITY_DECLARATION = /<!ENTITY\s+([\w.:-]+)\s+(?:"([^"]*)"|'([^']*)')/g

/** The text of any XML document, including RSS and Atom feeds. */
export function textOfXml(source: string): string {
  const xml = withEntitiesExpanded(source)
  const read = READERS.get(vocabularyOf(xml)) ?? generalText
  return withoutEmptyLines(read(xml))
}

/** Expands the entities that the document itself declares, which the parser does not. Other files are never read. */
function withEntitiesExpanded(xml: string): string {
  const [doctype] = DOCTYPE_WITH_DECLARATIONS.exec(xml) ?? []
  if (doctype === undefined) return xml
  const entities = new Map<string, string>()
  let addedLength = 0
  const expand = (text: string): string =>
    text.replaceAll(/&([\w.:-]+);/g, (reference, name: string) => {
      const value = entities.get(name) ?? reference
      addedLength += value.length
      if (addedLength > LARGEST_DOCUMENT_BYTES) throw new Unreadable('too-large')
      return value
    })
  for (const [, name, inDoubleQuotes, inSingleQuotes] of doctype.matchAll(ENTITY_DECLARATION))
    entities.set(name!, expand(inDoubleQuotes ?? inSingleQuotes!))
  return expand(xml.replace(doctype, ''))
}

function vocabularyOf(xml: string): string | undefined {
  let vocabulary: string | undefined
  const parser: Parser = new Parser(
    {
      onopentag(tag, attributes) {
        const prefix = tag.slice(0, Math.max(0, tag.indexOf(':')))
        vocabulary = attributes[prefix === '' ? 'xmlns' : `xmlns:${prefix}`] ?? tag
        parser.pause()
      },
    },
    { xmlMode: true },
  )
  parser.write(xml)
  return vocabulary
}

interface OpenElement {
  readonly name: string
  /** The index of the part that stands for its start tag. */
  readonly start: number
  /** Whether it always starts a line, as a positioned piece of an SVG text does. */
  readonly isLine: boolean
  readonly isHidden: boolean
  readonly isInSvg: boolean
  /** Whether it has text of its own. Its children are then parts of a sentence, and not fields of a record. */
  hasText: boolean
  /** The tags of its children that may be inside a word. */
  readonly innerTags: { readonly index: number; readonly isFormatting: boolean }[]
}

/** The text of the elements, followed by the attributes' values and the comments, so that they interrupt no sentence. */
function generalText(xml: string): string {
  const parts: string[] = []
  const asides: string[] = []
  const open: OpenElement[] = []
  let pendingText = ''
  const endText = (): void => {
    const element = open.at(-1)
    if (element !== undefined && /\S/.test(pendingText)) element.hasText = true
    if (pendingText !== '' && element?.isHidden !== true) parts.push(textOfValue(pendingText))
    pendingText = ''
  }
  new Parser(
    {
      onopentag(tag, attributes) {
        endText()
        const element = openElement(tag, attributes, parts.push('\n') - 1, open.at(-1))
        open.push(element)
        for (const value of shownValues(attributes, element)) asides.push(value)
      },
      ontext: (text) => void (pendingText += text),
      oncomment: (comment) => void asides.push(comment),
      onprocessinginstruction(name, instruction) {
        if (!/^[?!](?:xml|mso-|doctype)/i.test(name)) asides.push(instruction)
      },
      onclosetag() {
        endText()
        const element = open.pop()!
        const end = parts.push('\n') - 1
        joinInnerTags(element, parts)
        const isEmpty = end === element.start + 1
        if (isEmpty || element.isLine) return
        const isFormatting = FORMATTING.has(element.name)
        open.at(-1)?.innerTags.push({ index: element.start, isFormatting }, { index: end, isFormatting })
      },
      onend: endText,
    },
    { xmlMode: true },
  ).end(xml)
  return [withoutIdleHyphens(parts.join('')), ...asides].join('\n')
}

type Attributes = Readonly<Record<string, string>>

function openElement(tag: string, attributes: Attributes, start: number, parent?: OpenElement): OpenElement {
  const name = tag.slice(tag.indexOf(':') + 1).toLowerCase()
  const isInSvg = name === 'svg' || parent?.isInSvg === true
  const isHidden = NOT_SHOWN.has(name) || (isInSvg && NOT_SHOWN_IN_SVG.has(name))
  const isLine = name === 'tspan' && ('y' in attributes || 'dy' in attributes)
  return { name, start, isLine, isHidden, isInSvg, hasText: false, innerTags: [] }
}

function shownValues(attributes: Attributes, { isInSvg }: OpenElement): readonly string[] {
  const isShown = (name: string): boolean => (isInSvg ? SHOWN_SVG_ATTRIBUTES.has(name) : !MARKUP_ATTRIBUTE.test(name))
  return Object.entries(attributes)
    .filter(([name]) => isShown(name))
    .map(([, value]) => textOfValue(value))
}

/** Where it is unclear whether a tag ends a word, it becomes a soft hyphen, so that both readings are found. */
function joinInnerTags({ hasText, innerTags }: OpenElement, parts: string[]): void {
  for (const { index, isFormatting } of innerTags) {
    if (hasText && isFormatting) parts[index] = ''
    else if (hasText || isFormatting) parts[index] = SOFT_HYPHEN
  }
}

/** Keeps soft hyphens only between two letters or digits. */
function withoutIdleHyphens(text: string): string {
  return text.replaceAll(/\u00ad+/g, SOFT_HYPHEN).replaceAll(/(?<![\p{L}\p{N}])\u00ad|\u00ad(?![\p{L}\p{N}])/gu, '')
}
