import { unzipSync } from 'fflate'
import { Parser } from 'htmlparser2'
import { LARGEST_DOCUMENT_BYTES, MAX_TEXT_BYTES, SOFT_HYPHEN, Unreadable } from '../extracted-text.ts'
import { textOfHtml } from './html.ts'
import { decodeDocument } from '../../../../sim/encoding/text.ts'

/** The XML of the entries whose names match, in natural order. */
type Parts = (names: RegExp) => readonly string[]

const FORMATS: readonly (readonly [types: RegExp, read: (parts: Parts) => readonly string[]])[] = [
  [
    /^do[ct][xm]$/,
    (parts) =>
      [
        ...required(parts(/^word\/document\d*\.xml$/)),
        ...parts(/^word\/(?:header|footer|footnotes|endnotes|comments|charts\/chart|diagrams\/data)\d*\.xml$/),
      ].map(officeText),
  ],
  [
    /^p(?:pt|ps|ot)[xm]$/,
    (parts) =>
      [
        ...required(parts(/^ppt\/(?:presentation|slides\/[^/]+)\.xml$/)),
        ...parts(/^ppt\/(?:notesSlides\/|comments\/|charts\/chart|diagrams\/data)[^/]*\.xml$/),
      ].map(officeText),
  ],
  [/^xl[st][xm]$/, workbookText],
  [/^o[dt][tspg]$/, openDocumentText],
  [/^epub$/, epubText],
  [/^vs[dst][xm]$/, visioText],
  [/^o?xps$/, fixedPagesText],
]
/** Documents that are ZIP files of binary parts. */
const UNSUPPORTED = new Set(['xlsb', 'pages', 'numbers', 'key'])

/** The text of a document that is a ZIP file of XML: Office Open XML, Visio, XPS, OpenDocument or EPUB. */
export function textOfZip(type: string, readAll: () => Uint8Array): string {
  const [, read] = FORMATS.find(([types]) => types.test(type)) ?? []
  if (read === undefined) throw new Unreadable(UNSUPPORTED.has(type) ? 'unsupported' : 'archive')
  const bytes = readAll()
  let unpackedBytes = 0
  const parts: Parts = (names) => {
    const entries = unzipSync(bytes, {
      filter: ({ name, originalSize }) => {
        if (!names.test(name.replaceAll('\\', '/'))) return false
        unpackedBytes += originalSize
        if (unpackedBytes > LARGEST_DOCUMENT_BYTES) throw new Unreadable('too-large')
        return true
      },
    })
    return Object.keys(entries)
      .sort(new Intl.Collator('en', { numeric: true }).compare)
      .map((name) => decodeDocument(entries[name]!))
  }
  return read(parts).join('\n')
}

function required(parts: readonly string[]): readonly string[] {
  if (parts.length === 0) throw new Error('the document has no body')
  return parts
}

/** Elements that stand for a character. */
const CHARACTERS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    tab: '\t',
    br: '\n',
    cr: '\n',
    'line-break': '\n',
    s: ' ',
    noBreakHyphen: '-',
    softHyphen: '\u00ad',
  }),
)
/** Duplicates for older readers, pronunciation guides, deleted text and embedded images. */
const SKIPPED: ReadonlySet<string> = new Set(['Fallback', 'rPh', 'rt', 'ruby-text', 'tracked-changes', 'binary-data'])

/** Elements that hold paragraphs of their own in the middle of a line: text boxes, and notes in Word's XML of 2003. */
const INSETS: ReadonlySet<string> = new Set(['txbxContent', 'content', 'footnote', 'endnote'])

interface Visitor {
  readonly open?: (name: string, attributes: Readonly<Record<string, string>>) => void
  readonly text?: (text: string, parents: readonly string[]) => void
  readonly close?: (name: string) => void
}

/** Visits elements by their local names, since writers choose the prefixes. */
function walk(xml: string, { open, text, close }: Visitor): void {
  const parents: string[] = []
  let skipped = 0
  new Parser(
    {
      onopentag(tag, attributes) {
        const name = tag.slice(tag.indexOf(':') + 1)
        parents.push(name)
        if (SKIPPED.has(name)) skipped++
        if (skipped === 0) open?.(name, attributes)
      },
      ontext(content) {
        if (skipped === 0) text?.(content, parents)
      },
      onclosetag() {
        const name = parents.pop() ?? ''
        if (skipped === 0) close?.(name)
        if (SKIPPED.has(name)) skipped--
      },
    },
    { xmlMode: true },
  ).end(xml)
}

/** A chart stores the names of its series and categories as values, like its numbers. */
function isChartLabel(parents: readonly string[]): boolean {
  return parents.at(-1) === 'v' && !parents.slice(-3).some((name) => name === 'numCache' || name === 'numLit')
}

/** The text of a part of a Word, PowerPoint or Excel file. */
export function officeText(xml: string): string {
  let all = ''
  walk(xml, {
    open: (name, attributes) => {
      if (INSETS.has(name)) all += '\n'
      all += name === 'sheet' ? `${attributes['name'] ?? ''}\n` : (CHARACTERS.get(name) ?? '')
    },
    text: (text, parents) =>
      (all += parents.at(-1) === 't' || parents.at(-1) === 'text' || isChartLabel(parents) ? text : ''),
    close: (name) => (all += name === 'p' || name === 'text' || name === 'v' ? '\n' : ''),
  })
  return all
}

/** Sheet names, cell values row by row, comments and text boxes. Numbers and dates appear as stored, not as formatted. */
function workbookText(parts: Parts): readonly string[] {
  const shared: string[] = []
  let [cells, value, isShared] = ['', '', false]
  const visitor: Visitor = {
    open: (name, { t }) => {
      if (name === 'c' || name === 'si') [value, isShared] = ['', t === 's']
    },
    text: (text, parents) => (value += parents.at(-1) === 't' || parents.at(-1) === 'v' ? text : ''),
    close: (name) => {
      if (name === 'si') shared.push(value.replaceAll(/_x000[9AD]_/g, ' '))
      else if (name === 'row') cells += '\n'
      // Limit the output, because many cells may refer to one long shared string.
      else if (name === 'c' && value !== '' && cells.length <= MAX_TEXT_BYTES)
        cells += `${isShared ? (shared[Number(value)] ?? '') : value}\t`
    },
  }
  for (const xml of [...parts(/^xl\/sharedStrings\.xml$/i), ...required(parts(/^xl\/worksheets\/[^/]+\.xml$/))])
    walk(xml, visitor)
  return [cells, ...parts(/^xl\/(?:workbook|comments[\w/]*|drawings\/[^/]+|charts\/chart\d*)\.xml$/).map(officeText)]
}

function openDocumentText(parts: Parts): readonly string[] {
  if (parts(/^META-INF\/manifest\.xml$/).some((xml) => xml.includes('encryption-data')))
    throw new Unreadable('encrypted')
  return [...required(parts(/^content\.xml$/)), ...parts(/^styles\.xml$/)].map(openDocumentPartText)
}

/** The text of a part of an OpenDocument file, or of a whole one in the flat format. */
export function openDocumentPartText(xml: string): string {
  const isBlock = (name: string): boolean => name === 'p' || name === 'h'
  let all = ''
  walk(xml, {
    open: (name) =>
      (all += isBlock(name) || name === 'note' || name === 'annotation' ? ' ' : (CHARACTERS.get(name) ?? '')),
    text: (text, parents) => (all += parents.some(isBlock) ? text : ''),
    close: (name) => (all += isBlock(name) ? '\n' : ''),
  })
  return all
}

/** The names of the pages, the comments, and the text of the shapes, which may come from their masters. */
function visioText(parts: Parts): readonly string[] {
  const isText = (name: string): boolean => name === 'Text' || name === 'CommentEntry'
  return required(parts(/^visio\/(?:pages\/[^/]+|masters\/master\d+|comments)\.xml$/)).map((xml) => {
    let all = ''
    walk(xml, {
      open: (name, { Name = '' }) => (all += name === 'Page' ? `${Name}\n` : ''),
      text: (text, parents) => (all += parents.some(isText) ? text : ''),
      close: (name) => (all += isText(name) ? '\n' : ''),
    })
    return all
  })
}

/** An XPS page places runs of letters. Two runs on one line may be two words, or the halves of one. */
function fixedPagesText(parts: Parts): readonly string[] {
  const pages = parts(/\.fpage$/i).map((xml) => {
    let all = ''
    let lastRun = ''
    let lastY: string | undefined
    walk(xml, {
      open: (name, { UnicodeString = '', OriginY }) => {
        if (name !== 'Glyphs') return
        // A run that starts with a brace is escaped with `{}`.
        const run = UnicodeString.replace(/^\{\}/, '')
        const mayJoin = /\S$/.test(lastRun) && /^\S/.test(run)
        if (OriginY !== lastY) all += '\n'
        else if (mayJoin) all += SOFT_HYPHEN
        all += run
        lastRun = run
        lastY = OriginY
      },
    })
    return all
  })
  // Some printer drivers store each page in pieces.
  if (pages.length === 0) throw new Unreadable('unsupported')
  if (pages.join('').trim() === '') throw new Unreadable('no-text')
  return pages
}

function epubText(parts: Parts): readonly string[] {
  // Look only for encrypted HTML. encryption.xml also lists obfuscated fonts, which do not affect the text.
  if (parts(/^META-INF\/encryption\.xml$/).some((xml) => /URI="[^"]*\.x?html?"/i.test(xml)))
    throw new Unreadable('encrypted')
  return required(parts(/^(?!META-INF\/).*\.(?:x?html?|xml)$/i)).map(textOfHtml)
}
